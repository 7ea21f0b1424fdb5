package io.sampo.cluster.node;

import static io.sampo.cluster.catalog.SpreadCollections.with;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.catalog.Catalog;
import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.cluster.recovery.Recoveries;
import io.sampo.shard.replication.PeerView;
import io.sampo.storage.model.PeerId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EarlierCoordinatorTest {
  private long nanos = 5;
  private int asked;

  /** How often a recovery is asked for by that peer, of three, of which some are of this build. */
  private int asks(long self, Set<Long> ofThisBuild) {
    asked = 0;
    var all = LongStream.rangeClosed(1, 3).mapToObj(PeerId::new).toList();
    var peers =
        (PeerView)
            Proxy.newProxyInstance(
                PeerView.class.getClassLoader(),
                new Class<?>[] {PeerView.class},
                (_, method, arguments) ->
                    method.getName().equals("alive")
                        ? all
                        : ofThisBuild.contains(((PeerId) arguments[0]).value()));
    var recoveries =
        new Recoveries(
            new Recoveries.Dependencies(
                () -> TransferPolicy.DEFAULT,
                _ -> Optional.of(Duration.ZERO),
                _ -> {
                  asked++;
                  return new CompletableFuture<>();
                },
                () -> nanos++));
    var catalog = new Catalog(with(List.of(Map.of(1L, ACTIVE, 2L, DEAD)), List.of()));
    var coordinator = new EarlierCoordinator(new PeerId(self), peers, catalog, recoveries);
    coordinator.look();
    coordinator.look();
    return asked;
  }

  @Test
  void theFirstPeerOfThisBuildActsWhileThereIsAnEarlierOne() {
    assertThat(asks(2, Set.of(2L, 3L))).isEqualTo(1);
    assertThat(asks(3, Set.of(2L, 3L))).isZero();
    assertThat(asks(1, Set.of(2L, 3L))).isZero();
  }

  @Test
  void nobodyActsWhereAllAreOfThisBuild() {
    assertThat(asks(1, Set.of(1L, 2L, 3L))).isZero();
  }
}
