package io.sampo.cluster.data.read;

import static io.sampo.cluster.control.catalog.ThreeReplicas.SELF;
import static io.sampo.cluster.control.catalog.ThreeReplicas.SHARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.cluster.data.routing.ShardRouter;
import io.sampo.cluster.data.routing.StubReplication;
import io.sampo.cluster.data.routing.replica.RemoteShardClient;
import io.sampo.cluster.data.routing.write.ReshardingWriteFence;
import io.sampo.cluster.data.routing.write.RouterDependencies;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class ScatterGatherTest {
  private static final Deadline DEADLINE = Deadline.in("test", Duration.ofDays(1));
  private static final ShardReadRequest.Count ALL = new ShardReadRequest.Count(Filter.ALL, true);

  private final List<View> asked = new ArrayList<>();

  /** A shard view whose reads are completed by the test. */
  private final class View implements ShardReader {
    final CompletableFuture<Object> found = new CompletableFuture<>();
    private final boolean remote;

    View(boolean remote) {
      this.remote = remote;
    }

    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      assertThat(deadline).isSameAs(DEADLINE);
      asked.add(this);
      return found.thenApply(request::respond);
    }

    @Override
    public boolean isRemote() {
      return remote;
    }
  }

  /** Returns a placeholder router that the test never routes through. */
  static ShardRouter router() {
    var catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);

    var peers = ClusterMembershipView.alone(SELF);
    var replication = StubReplication.of(catalog, SELF, peers);
    return new ShardRouter(
        SHARD,
        new RouterDependencies(
            _ -> Optional.empty(),
            RemoteShardClient.none(),
            replication.sets(),
            peers,
            _ -> false,
            replication.writeLeader(),
            replication.verifier(),
            replication.deactivation(),
            new ReshardingWriteFence(catalog),
            _ -> {},
            SystemScheduler.INSTANCE));
  }

  private static ScatterGather over(View... views) {
    var sources = new ArrayList<ScatterGather.Source>();
    for (var view : views) {
      var shard = new ShardId(sources.size());
      sources.add(new ScatterGather.Source(new ShardReadTarget(null, shard, router(), null), view));
    }
    return new ScatterGather(sources);
  }

  @Test
  void allShardsAreAskedBeforeAnyHasAnsweredThoseOfOtherPeersFirst() {
    var here = new View(false);
    var there = new View(true);
    var farther = new View(true);

    var counts = over(here, there, farther).ask(_ -> ALL, (_, count) -> count, DEADLINE);

    assertThat(asked).containsExactly(there, farther, here);
    farther.found.complete(3L);
    here.found.complete(1L);
    assertThat(counts.toCompletableFuture()).isNotDone();
    there.found.complete(2L);
    assertThat(counts.toCompletableFuture()).isCompletedWithValue(List.of(1L, 2L, 3L));
  }
}
