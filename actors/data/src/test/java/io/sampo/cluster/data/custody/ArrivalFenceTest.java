package io.sampo.cluster.data.custody;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static io.sampo.cluster.control.catalog.CatalogFixtures.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.ArrivalRequest;
import io.sampo.cluster.control.catalog.Arrivals;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.hosting.RegistryFixture;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Peer 1 starts from a volume on which a move to it is running, and learns that it has ended. */
class ArrivalFenceTest {
  private static final PeerId SELF = new PeerId(1);
  private static final ReplicaId ID = new ReplicaId(COLLECTION_ID, new ShardId(0));
  private static final CatalogState MOVING =
      with(
          List.of(Map.of(1L, PARTIAL, 2L, ACTIVE)),
          List.of(new TransferEntry(1, 0, 2, 1, false, TransferMethod.STREAM_RECORDS)));
  private static final CatalogState MOVED =
      committed(MOVING, new CatalogCommand.FinishTransfer(COLLECTION_ID, 1));
  private static final CatalogState REPORTED =
      committed(MOVED, Arrivals.report(MOVED, SELF, Map.of(ID, 2L)));

  @TempDir Path storage = Path.of(".");
  private long arrival;
  private ReplicaRegistry replicas = RegistryFixture.empty();

  @Test
  void onlyAReportTellsAPartialCopyFromACrash() {
    var fence = start(MOVING);

    fence.follow(MOVED);
    fence.check(ID, true);
    assertThat(replicas.isRolledBack(ID)).isFalse();

    fence.follow(REPORTED);
    assertThat(replicas.isRolledBack(ID)).isTrue();
  }

  @Test
  void missingFilesNeedNoReportAndStayKnownAfterARestart() {
    var fence = start(MOVING);
    fence.follow(MOVED);
    assertThat(fence.advance()).as("before the replica is open").isEmpty();

    fence.check(ID, false);
    assertThat(replicas.isRolledBack(ID)).isTrue();

    start(committed(MOVED, fence.advance().orElseThrow()));
    assertThat(replicas.isRolledBack(ID)).isTrue();
  }

  @Test
  void aReplicaWhoseRecordHasTheArrivalServes() {
    arrival = 2;

    start(REPORTED).check(ID, true);

    assertThat(replicas.isRolledBack(ID)).isFalse();
  }

  @Test
  void aRequestIsAnsweredOnlyByALaterReport() {
    var request = new ArrivalRequest(COLLECTION_ID, List.of(ID.shard()), REPORTED.index());
    var requested = committed(REPORTED, request.toCommand());
    var fence = start(REPORTED);

    fence.follow(requested);

    assertThat(fence.isPending(ID)).isTrue();
    assertThat(request.isAnsweredIn(requested)).isFalse();
    var report = Arrivals.report(requested, SELF, Map.of(ID, requested.index()));
    assertThat(request.isAnsweredIn(committed(requested, report))).isTrue();
  }

  private ArrivalFence start(CatalogState stored) {
    replicas = RegistryFixture.empty();
    var folders = new ShardFolders(storage);
    var records = new CopyRecords(LocalDisk.INSTANCE, folders, () -> stored, _ -> {});
    var entry = stored.require(ID);
    new CopyStore(records, this)
        .create(
            folders.of(entry, ID.shard()),
            CopyRecord.of(null, entry, ID.shard()).withArrival(arrival));
    return new ArrivalFence(records, SELF, replicas, stored, () -> false, () -> {});
  }
}
