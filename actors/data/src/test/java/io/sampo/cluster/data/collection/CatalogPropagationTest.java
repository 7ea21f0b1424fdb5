package io.sampo.cluster.data.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CatalogPropagationTest {
  private final CompletableFuture<Void> applied = new CompletableFuture<>();
  private final List<Object> limits = new ArrayList<>();
  private final CatalogPropagation propagation =
      new CatalogPropagation(
          new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE),
          (ClusterMembershipView)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {ClusterMembershipView.class},
                  (_, _, arguments) -> {
                    limits.add(arguments[1]);
                    return applied;
                  }));

  @Test
  void aLaggingPeerDelaysTheResponseButDoesNotFailIt() {
    var response = propagation.after(CompletableFuture.completedFuture(true), null);
    assertThat(response).isNotDone();

    applied.completeExceptionally(new TimeoutException());

    assertThat(response).isCompletedWithValue(true);
  }

  @Test
  void theWaitIsBoundedByTheTimeoutAndItsOwnLimit() {
    propagation.await(Duration.ofSeconds(1));
    propagation.await(Duration.ofHours(1));

    assertThat(limits).containsExactly(Duration.ofSeconds(1), CatalogPropagation.MAX_WAIT);
  }

  @Test
  void anErrorIsNotDelayed() {
    assertThat(propagation.after(CompletableFuture.failedFuture(new IllegalStateException()), null))
        .isCompletedExceptionally();
  }
}
