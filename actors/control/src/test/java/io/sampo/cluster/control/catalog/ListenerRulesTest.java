package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.ShardKeyFixtures.A;
import static io.sampo.cluster.control.catalog.ShardKeyFixtures.SEVEN;
import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.INITIALIZING;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.ShardingMethod;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peers 1 and 2 are normal, peer 8 is a listener, and peer 9 is a listener that is draining. */
class ListenerRulesTest {
  private CatalogState state = CatalogState.EMPTY;

  @BeforeEach
  void publishListeners() {
    for (var peer : peers(8, 9)) {
      execute(BalancerState.set(peer, new BalancerState.PeerAttributes("", true)));
    }
    execute(BalancerState.drain(new PeerId(9), true));
  }

  @Test
  void theListenersFollowThePublishedAttributes() {
    execute(BalancerState.set(new PeerId(9), new BalancerState.PeerAttributes("far", false)));
    execute(new CatalogCommand.SetKey("sampo/peer/x", "{\"listener\":true}"));

    assertThat(state.listeners()).containsExactly(new PeerId(8));
    var bytes = CatalogCodec.write(state, CatalogState.class);
    assertThat(CatalogCodec.read(bytes, CatalogState.class).listeners())
        .containsExactly(new PeerId(8));
  }

  @Test
  void aNewCollectionGetsAListenerBesidesItsReplicas() {
    create(ShardingMethod.AUTO, Map.of(new ShardId(0), peers(1, 2), new ShardId(1), peers(8)));

    assertThat(replicas(0)).isEqualTo(Map.of(1L, INITIALIZING, 2L, INITIALIZING, 8L, LISTENER));
    assertThat(replicas(1)).as("the only replica serves").isEqualTo(Map.of(8L, INITIALIZING));
  }

  @Test
  void aKeyWithAPlacementGetsOnlyTheListedListeners() {
    create(ShardingMethod.CUSTOM, Map.of());
    createKey(A, ACTIVE, peers(1));
    createKey(SEVEN, ACTIVE, peers(1, 8));
    createKey(new ShardKey.Num(1), ACTIVE, null);

    assertThat(replicas(1)).containsOnlyKeys(1L);
    assertThat(replicas(2)).isEqualTo(Map.of(1L, ACTIVE, 8L, LISTENER));
    assertThat(replicas(3)).isEqualTo(replicas(2));
  }

  @Test
  void aPartialKeyGetsItsListenerOnceItIsFilled() {
    create(ShardingMethod.CUSTOM, Map.of());
    createKey(A, ACTIVE, null);
    createKey(SEVEN, PARTIAL, null);
    assertThat(replicas(2)).isEqualTo(Map.of(1L, PARTIAL));

    var uuid = entry(state).uuid();
    var peer = new PeerId(1);
    execute(new CatalogCommand.CopyPoints(uuid, new ShardId(1), peer, new ShardId(2), peer, ""));
    execute(new CatalogCommand.FinishTransfer(uuid, state.index()));

    assertThat(replicas(2)).isEqualTo(Map.of(1L, ACTIVE, 8L, DEAD));
  }

  @Test
  void reshardingAddsTheListenersOfItsSources() {
    for (int shards = 2; shards <= 3; shards++) {
      state = CatalogFixtures.with(List.of(Map.of(1L, ACTIVE, 8L, LISTENER)), List.of());
      publishListeners();
      execute(BalancerState.set(new PeerId(7), new BalancerState.PeerAttributes("", true)));
      execute(CatalogFixtures.resize(1, shards));

      assertThat(replicas(shards - 1)).isEqualTo(Map.of(1L, PARTIAL, 8L, PARTIAL));
    }
  }

  @Test
  void aListenerLacksTheFilledShardsThatItsPlacementsAllow() {
    state = CatalogState.EMPTY;
    create(ShardingMethod.CUSTOM, Map.of());
    createKey(new ShardKey.Num(1), ACTIVE, null);
    publishListeners();
    createKey(new ShardKey.Num(2), ACTIVE, null);
    createKey(new ShardKey.Num(3), ACTIVE, null);
    createKey(SEVEN, PARTIAL, null);
    createKey(A, ACTIVE, peers(1));
    var uuid = entry(state).uuid();
    var listener = new PeerId(8);
    execute(new CatalogCommand.SetKey(ShardKeyPlacement.name(uuid, A), "{\"peers\":[1]}"));
    execute(
        new CatalogCommand.SetReplicaStates(
            uuid, List.of(new ShardId(3)), listener, LISTENER, DEAD));

    assertThat(ListenerRules.missingShards(state, entry(state), listener))
        .containsExactly(new ShardId(1), new ShardId(3));
    assertThat(ListenerRules.missingShards(state, entry(state), new PeerId(9))).isEmpty();
  }

  private void create(ShardingMethod method, Map<ShardId, List<PeerId>> placement) {
    var config = ShardKeyFixtures.collection("c", method).config();
    execute(
        new CatalogCommand.CreateCollection("c", new UUID(1, 1), config, placement, INITIALIZING));
  }

  private void createKey(ShardKey key, ReplicaState initial, @Nullable List<PeerId> listed) {
    execute(
        new CatalogCommand.CreateShardKey(
            "c", key, List.of(peers(1)), initial, false, listed, null));
  }

  private Map<Long, ReplicaState> replicas(int shard) {
    return entry(state).replicas(new ShardId(shard));
  }

  private void execute(CatalogCommand command) {
    var decision = CatalogStateMachine.decide(state, command, Long.MAX_VALUE);
    assertThat(decision.rejection()).isEmpty();
    for (var event : ListenerRules.addReplicas(state, command, decision, _ -> true).events()) {
      state = CatalogStateMachine.evolve(state, event);
    }
  }

  private static List<PeerId> peers(long... ids) {
    return Arrays.stream(ids).mapToObj(PeerId::new).toList();
  }
}
