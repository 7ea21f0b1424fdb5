package io.sampo.shard.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.hosting.ModelledDisk;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.Stamp;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Reads missing operations from a WAL that has been truncated past its last checkpoint. */
class ShortWalDeltaTest {
  private static final ReplicaId ID = new ReplicaId(new UUID(1, 1), new ShardId(0));
  private static final int LOGGED = 30;
  private static final int KEPT = 5;

  @Test
  void findsOperationsThatAreRetained() {
    assertThat(missingAfter(LOGGED - KEPT))
        .isInstanceOfSatisfying(
            WalDelta.Operations.class, delta -> assertThat(delta.operations()).hasSize(KEPT));
  }

  @Test
  void reportsAnOperationThatIsNotRetained() {
    assertThat(missingAfter(LOGGED - KEPT - 1)).isInstanceOf(WalDelta.Truncated.class);
  }

  private static WalDelta missingAfter(int lastKnown) {
    var disk = new ModelledDisk(KEPT);
    var known = VersionVector.NONE;
    for (int number = 1; number <= LOGGED; number++) {
      var stamp = new Stamp(new PeerId(1), 1, number, number);
      disk.log(ID)
          .append(new OperationLogged(number, stamp, ReplicaWriteRequest.NO_OP, WriteTag.NONE));
      known = number <= lastKnown ? known.with(stamp) : known;
    }
    return new WalDeltaReader(disk)
        .missing(ID.persistenceId(), disk.log(ID).state(), known, Long.MAX_VALUE);
  }
}
