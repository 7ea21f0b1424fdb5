package io.sampo.cluster.data.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.data.read.ReadRetrier;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.schema.ShardingMethod;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Reads on a peer that is paused during every attempt, and catches up just after it. */
class ReadAfterPauseTest {
  private final Catalog catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
  private final AtomicBoolean isInDoubt = new AtomicBoolean();

  @BeforeEach
  void createCollection() {
    apply(ShardKeyFixtures.collection("c", ShardingMethod.CUSTOM));
    apply(ShardKeyFixtures.tenant(0, ReplicaState.ACTIVE));
  }

  @Test
  void succeedsAtOnceIfNoTenantHasMoved() {
    assertThat(countAttempts(_ -> {})).isOne();
    assertThat(countAttempts(n -> apply(ShardKeyFixtures.tenant(n, ReplicaState.PARTIAL)))).isOne();
  }

  @Test
  void isRepeatedIfAKeyHasBegunToServeReads() {
    int attempts =
        countAttempts(attempt -> {
          if (attempt == 1) {
            apply(ShardKeyFixtures.tenant(1, ReplicaState.ACTIVE));
          }
        });

    assertThat(attempts).isEqualTo(2);
  }

  private int countAttempts(IntConsumer meanwhile) {
    var peers =
        (ClusterMembershipView)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterMembershipView.class},
                (_, _, _) -> isInDoubt.getAndSet(false));
    var attempts = new AtomicInteger();
    return new ReadRetrier(CollectionRoutingTest.table(catalog), peers, SystemScheduler.INSTANCE)
        .read(
            "c",
            () -> {
              meanwhile.accept(attempts.incrementAndGet());
              isInDoubt.set(true);
              return CompletableFuture.completedStage(attempts.get());
            })
        .toCompletableFuture()
        .join();
  }

  private void apply(CatalogCommand command) {
    catalog.publish(ShardKeyFixtures.evolve(catalog.state(), command));
  }
}
