package io.sampo.cluster.backup.restore;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.VectorVersionRules;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.NewVector;
import java.lang.reflect.Proxy;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ForkStepRunnerTest {
  private static final CatalogCommand CREATE =
      new CatalogCommand.CreateVector(
          "c", "image", new NewVector.Dense(2, Distance.DOT, false, null));
  private static final CatalogCommand DELETE = new CatalogCommand.DropVector("c", "image");
  private static final CatalogCommand FORK =
      new CatalogCommand.StartFork(
          "b",
          new UUID(8, 8),
          CatalogFixtures.COLLECTION_ID,
          null,
          5,
          new UUID(7, 7),
          new PeerId(1));

  /** Ends a step at its first request to a peer. */
  private static final ClusterMembershipView NO_PEERS =
      (ClusterMembershipView)
          Proxy.newProxyInstance(
              ClusterMembershipView.class.getClassLoader(),
              new Class<?>[] {ClusterMembershipView.class},
              (_, _, _) -> {
                throw new IllegalStateException("the copying has begun");
              });

  @Test
  void failsIfAVectorOfTheSourceIsRecreatedMeanwhile() {
    assertThatThrownBy(stepAfter(CREATE, FORK, DELETE, CREATE)::next)
        .hasMessageContaining("the named vectors changed meanwhile");
  }

  @Test
  void copiesAVectorThatWasRecreatedBefore() {
    assertThatThrownBy(stepAfter(CREATE, DELETE, CREATE, FORK)::next)
        .hasMessage("the copying has begun");
  }

  private static ForkStepRunner stepAfter(CatalogCommand... commands) {
    var state = CatalogFixtures.withShards(1);
    for (var command : commands) {
      state = commit(state, command);
    }
    var fork = state.resolve("b").orElseThrow();
    return new ForkStepRunner(
        new Catalog(state, SystemScheduler.INSTANCE),
        new PeerTasks(PeerClient.alone(new PeerId(1)), NO_PEERS, SystemScheduler.INSTANCE),
        fork,
        fork.runningRestore().orElseThrow());
  }

  private static CatalogState commit(CatalogState state, CatalogCommand command) {
    var change =
        CatalogStateMachine.decide(state, command, Long.MAX_VALUE)
            .change(new UUID(0, state.index()));
    return CatalogStateMachine.evolve(state, VectorVersionRules.record(state, change));
  }
}
