package io.sampo.shard.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOutcome;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class WritesInFlightTest {
  private static final ReplicaId SHARD = new ReplicaId(new UUID(0, 1), new ShardId(0));
  private static final PeerId TARGET = new PeerId(2);
  private static final List<WriteOutcome> LOGGED =
      List.of(
          new WriteOutcome.Done(TARGET, new UpdateResult(1L, UpdateResult.Status.ACKNOWLEDGED)));
  private static final List<WriteOutcome> LOST =
      List.of(new WriteOutcome.Failed(TARGET, new Rejection.Internal("lost")));

  private final WritesInFlight writes = new WritesInFlight();

  @Test
  void aWriteFailsWhereAnEarlierOneIsLost() {
    var earlier = writes.begin(SHARD);
    var outcomes = logLater();
    assertThat(outcomes).isNotDone();

    earlier.logged.complete(LOST);

    assertThat(outcomes).isCompletedWithValue(LOST);
  }

  @Test
  void aWriteThatWasNeverStampedFailsNoOther() {
    var earlier = writes.begin(SHARD);
    var outcomes = logLater();

    writes.end(earlier);

    assertThat(outcomes).isCompletedWithValue(LOGGED);
  }

  @Test
  void writesOfOtherShardsAreIndependent() {
    var _ = writes.begin(new ReplicaId(SHARD.collection(), new ShardId(1)));

    assertThat(logLater()).isCompletedWithValue(LOGGED);
  }

  private CompletableFuture<List<WriteOutcome>> logLater() {
    return writes
        .merge(writes.begin(SHARD), CompletableFuture.completedFuture(LOGGED))
        .toCompletableFuture();
  }
}
