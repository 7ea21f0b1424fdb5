package io.sampo.cluster.data.collection;

import static io.sampo.cluster.control.catalog.ShardKeyFixtures.A;
import static io.sampo.cluster.control.catalog.ShardKeyFixtures.SEVEN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.control.catalog.CatalogCommand.CreateShardKey;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.schema.ShardingMethod;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ShardKeyManagerTest {
  private static final List<PeerId> KNOWN = peers(1, 2, 3);
  private static final CollectionEntry CUSTOM =
      ShardKeyFixtures.after(
          ShardingMethod.CUSTOM,
          List.of(ShardKeyFixtures.key(SEVEN, ReplicaState.ACTIVE, List.of(List.of(1)))));

  @Test
  void omittedSettingsDefaultToTheCollections() {
    var command = plan(wanted(null, null, null, null), KNOWN);
    assertThat(command.placement()).hasSize(2).allSatisfy(peers -> assertThat(peers).hasSize(1));
    assertThat(command.initial()).isEqualTo(ReplicaState.INITIALIZING);
  }

  @Test
  void whatIsSaidCountsAndReplicasAreOnThePeersGivenOnly() {
    var command = plan(wanted(3, 5, peers(3, 2, 3), null), KNOWN);
    assertThat(command.placement())
        .hasSize(3)
        .allSatisfy(
            peers -> assertThat(peers).containsExactlyInAnyOrder(new PeerId(2), new PeerId(3)));
  }

  @Test
  void withAnInitialStateThereIsOneReplica() {
    var twice = ShardKeyFixtures.after(ShardingMethod.CUSTOM, List.of());
    var command =
        ShardKeyManager.command(
            twice, wanted(1, null, null, ReplicaState.PARTIAL), KNOWN, KNOWN, Set.of(), _ -> "", 1);
    assertThat(command.placement())
        .singleElement()
        .satisfies(peers -> assertThat(peers).hasSize(1));
    assertThat(command.initial()).isEqualTo(ReplicaState.PARTIAL);
  }

  @Test
  void deadPeersGetReplicasOnlyWhereTheLivingAreTooFew() {
    var spared = plan(wanted(9, 2, null, null), peers(1, 3));
    assertThat(new HashSet<>(spared.placement().stream().flatMap(List::stream).toList()))
        .containsExactlyInAnyOrder(new PeerId(1), new PeerId(3));
    var needed = plan(wanted(1, 3, null, null), peers(1, 3));
    assertThat(needed.placement().getFirst()).containsExactlyInAnyOrderElementsOf(KNOWN);
  }

  @Test
  void aListedListenerDoesNotCountTowardsTheFactor() {
    var command =
        ShardKeyManager.command(
            CUSTOM,
            wanted(4, 1, peers(1, 3), null),
            KNOWN,
            KNOWN,
            Set.copyOf(peers(3)),
            _ -> "",
            1);

    assertThat(command.placement()).containsOnly(peers(1));
    assertThat(command.listed()).isEqualTo(peers(1, 3));
  }

  @Test
  void aKeyOfTheOnlyPeerIsActiveAtOnce() {
    var alone = peers(1);
    var command =
        ShardKeyManager.command(
            CUSTOM, wanted(null, null, null, null), alone, alone, Set.of(), _ -> "", 1);
    assertThat(command.initial()).isEqualTo(ReplicaState.ACTIVE);
  }

  @Test
  void rejectionsComeInTheOrderOfQdrant() {
    var automatic = ShardKeyFixtures.after(ShardingMethod.AUTO, List.of());
    var bad = new NewShardKey(SEVEN, 1, 1, List.of(), ReplicaState.DEAD);
    rejected(automatic, bad, "Bad request: Shard Key cannot be created with Auto sharding method");
    rejected(CUSTOM, bad, "Bad request: Sharding key 7 already exists for collection c");
    rejected(
        CUSTOM,
        wanted(1, 1, List.of(), ReplicaState.LISTENER),
        "Bad request: Initial state cannot be Listener, only Active or Partial are allowed");
    rejected(
        CUSTOM,
        wanted(1, 1, List.of(), null),
        "Bad request: Sharding key \"a\" placement cannot be empty. If you want to use random"
            + " placement, do not specify placement");
    rejected(CUSTOM, wanted(1, 1, peers(1, 4), null), "Bad request: Peer 4 does not exist");
    rejected(
        CUSTOM,
        wanted(Integer.MAX_VALUE, 1, null, null),
        "Bad request: A shard key cannot have more than 10000 shards");
  }

  private static NewShardKey wanted(
      @Nullable Integer shards,
      @Nullable Integer replicas,
      @Nullable List<PeerId> placement,
      @Nullable ReplicaState initial) {
    return new NewShardKey(A, shards, replicas, placement, initial);
  }

  private static CreateShardKey plan(NewShardKey wanted, List<PeerId> alive) {
    return ShardKeyManager.command(CUSTOM, wanted, KNOWN, alive, Set.of(), _ -> "", 1);
  }

  private static void rejected(CollectionEntry entry, NewShardKey wanted, String text) {
    assertThatThrownBy(
            () -> ShardKeyManager.command(entry, wanted, KNOWN, KNOWN, Set.of(), _ -> "", 1))
        .isInstanceOfSatisfying(
            RejectedException.class, e -> assertThat(e.rejection().text()).isEqualTo(text));
  }

  private static List<PeerId> peers(long... ids) {
    return LongStream.of(ids).mapToObj(PeerId::new).toList();
  }
}
