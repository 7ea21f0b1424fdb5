package io.sampo.cluster.data.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.Test;

class ShardReadinessWaiterTest {
  @Test
  void waitsForTheOtherPeersAlthoughAReplicaFailsToOpen() {
    var applied = new CompletableFuture<Void>();
    var peers =
        (ClusterMembershipView)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterMembershipView.class},
                (_, _, _) -> applied);
    var host = TestInbox.<LocalReplicaManager.Command>create().getRef();
    var waiter =
        new ShardReadinessWaiter(
            new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE), peers, host, new PeerId(1));
    var failed = CompletableFuture.failedFuture(new IllegalStateException("not open"));

    var ready = waiter.propagatedAfter(failed, () -> Duration.ofMinutes(1)).toCompletableFuture();

    assertThat(ready).isNotDone();
    applied.complete(null);
    assertThat(ready.exceptionNow()).hasMessage("not open");
  }
}
