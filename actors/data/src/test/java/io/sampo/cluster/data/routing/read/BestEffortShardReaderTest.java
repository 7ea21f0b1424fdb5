package io.sampo.cluster.data.routing.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.data.routing.VirtualScheduler;
import io.sampo.cluster.raft.EventScheduler;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class BestEffortShardReaderTest {
  private static final ShardId SHARD = new ShardId(4);
  private static final ShardReadRequest.Count COUNT = new ShardReadRequest.Count(Filter.ALL, true);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Deadline DEADLINE = new Deadline("Count", TIMEOUT, TIMEOUT.toNanos());

  private final EventScheduler time = new EventScheduler();
  private final Scheduler scheduler = new VirtualScheduler(time);
  private final MissingShards missing = new MissingShards();
  private final CompletableFuture<Long> response = new CompletableFuture<>();
  private final ShardReader view =
      BestEffortShardReader.open(SHARD, RemoteShard::new, missing, scheduler);

  private final class RemoteShard implements ShardReader {
    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      return response.thenApply(request::respond);
    }

    @Override
    public boolean isRemote() {
      return true;
    }
  }

  private CompletableFuture<Long> count() {
    var count = view.read(COUNT, DEADLINE).toCompletableFuture();
    time.run(TIMEOUT.toNanos(), count::isDone);
    return count;
  }

  @Test
  void aShardThatRespondsIsNotMissing() {
    response.complete(5L);

    assertThat(count()).isCompletedWithValue(5L);
    assertThat(missing.ids()).isEmpty();
  }

  @Test
  void anUnreachableShardAppearsEmpty() {
    response.completeExceptionally(new RejectedException(new Rejection.Internal("unreachable")));

    assertThat(count()).isCompletedWithValue(0L);
    assertThat(missing.ids()).containsExactly(4);
  }

  @Test
  void aSilentShardLeavesTimeForLaterStagesAndIsNotAskedAgain() {
    assertThat(count()).isCompletedWithValue(0L);
    response.complete(5L);

    assertThat(count()).isCompletedWithValue(0L);
    assertThat(Duration.ofNanos(time.nowNanos()).toMillis()).isEqualTo(8000);
    assertThat(missing.ids()).containsExactly(4);
  }

  @Test
  void anInvalidRequestStillFails() {
    response.completeExceptionally(new RejectedException(new Rejection.BadInput("no such index")));

    assertThat(count()).isCompletedExceptionally();
    assertThat(missing.ids()).isEmpty();
  }

  @Test
  void aReadForAnUpdateIsNeverPartial() {
    missing.add(SHARD);

    assertThatThrownBy(() -> view.read(new ShardReadRequest.MatchingIds(Filter.ALL), DEADLINE))
        .hasMessageContaining("never partial");
  }
}
