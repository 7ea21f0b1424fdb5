package io.sampo.cluster.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.StandbyKey;
import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.Promotion;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.cluster.standby.remote.Definition;
import io.sampo.cluster.standby.remote.Listing;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.ShardingMethod;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Compares the catalogs of a primary, east, and its standby, west. */
class SiteComparisonTest {
  private static final StandbyLink ALL =
      new StandbyLink(new UUID(5, 5), "east", List.of(), 1, null, null);

  private final Cluster east = new Cluster();
  private final Cluster west = new Cluster().apply(StandbyKey.LINK.set(ALL));
  private long lastId;

  private final class Cluster {
    CatalogState state = CatalogState.EMPTY;

    Cluster apply(CatalogCommand... commands) {
      state =
          CatalogFixtures.after(
              state,
              new CatalogCommand.ChangeStandby(
                  StandbyKey.LINK.get(state).orElse(null), null, 0, List.of(commands)));
      return this;
    }

    Cluster create(String name) {
      var config = ShardKeyFixtures.collection(name, ShardingMethod.CUSTOM).config();
      return apply(
          new CatalogCommand.CreateCollection(
              name, new UUID(1, ++lastId), config, Map.of(), ReplicaState.ACTIVE));
    }

    Cluster delete(String name) {
      return apply(new CatalogCommand.DeleteCollection(name));
    }

    Cluster alias(String alias, String target) {
      return apply(
          new CatalogCommand.ChangeAliases(List.of(new AliasAction.Create(target, alias))));
    }

    CollectionEntry entry(String name) {
      return state.resolve(name).orElseThrow();
    }

    StandbyLink link() {
      return StandbyKey.LINK.get(state).orElseThrow();
    }

    Listing listing() {
      return Listing.of(state, -1);
    }
  }

  /** Creates a collection on east, and a copy that has none of its points yet. */
  private void copy(String name) {
    east.create(name);
    west.create(name);
    setRole(name, StandbyRole.State.FOLLOWING);
  }

  private void setRole(String name, StandbyRole.State state) {
    west.apply(
        StandbyKey.role(west.entry(name).uuid())
            .set(new StandbyRole(ALL.id(), east.entry(name).uuid(), state, 1)));
  }

  private void select(String... names) {
    store(new FollowedNames(ALL, List.of(names)));
  }

  private void store(FollowedNames followed) {
    west.apply(followed.resolve(east.listing()).store().toArray(CatalogCommand[]::new));
  }

  private void mirror() {
    store(FollowedNames.of(west.state, west.link()));
    new AliasMirror(west.state, west.link(), east.listing()).commands().forEach(west::apply);
  }

  private SiteComparison compare(int peers) {
    return new SiteComparison(west.state, west.link(), east.listing(), peers);
  }

  private List<String> differences() {
    return compare(2).differences().stream()
        .map(one -> one.description() + ". " + one.remedy())
        .toList();
  }

  @Test
  void anAliasThatCanBeCopiedAndOwnCollectionsAreNoDifference() {
    copy("c");
    east.alias("a", "c");
    west.create("own").alias("mine", "own");

    assertThat(differences()).isEmpty();
    assertThat(compare(1).ownCollections()).containsExactly("own");
    mirror();
    assertThat(west.state.aliases()).isEqualTo(Map.of("a", "c", "mine", "own"));
  }

  @Test
  void aDeletedCollectionDiffersBeforeItsFollowerHasStopped() {
    copy("c d");
    copy("restored");
    east.delete("c d").alias("c d", "restored");

    assertThat(differences())
        .satisfiesExactly(
            one -> assertThat(one).contains("exists here, but not", "DELETE /collections/c%20d"),
            one -> assertThat(one).contains("Alias `c d`", "a collection has its name"));
    assertThatThrownBy(() -> Difference.checkSwitchover(compare(1).differences()))
        .hasMessageContaining("DELETE /collections/c%20d");
  }

  @Test
  void sitesThatFollowEachOtherDifferExceptInASwitchover() {
    copy("c");
    var back = new StandbyLink(new UUID(6, 6), "west", List.of(), 1, null, null);
    var role = new StandbyRole(back.id(), west.entry("c").uuid(), StandbyRole.State.FOLLOWING, 1);
    east.apply(StandbyKey.LINK.set(back), StandbyKey.role(east.entry("c").uuid()).set(role));

    assertThat(differences()).singleElement().asString().contains("both sites", "sampo promote");

    var fence = new StandbyLink.Fence(new UUID(7, 7), ALL.id(), 1);
    east.apply(StandbyKey.LINK.set(new StandbyLink(back.id(), "west", List.of(), 1, null, fence)));
    assertThat(differences()).isEmpty();
  }

  @Test
  void ownNamesThatTheSourceUsesDiffer() {
    copy("c");
    east.alias("live", "c").alias("mine", "c").create("taken").create("both");
    west.create("live").alias("mine", "live").alias("taken", "live").create("both");
    mirror();

    assertThat(differences())
        .satisfiesExactly(
            one -> assertThat(one).contains("`both` is not the one", "--export DIR --overwrite"),
            one -> assertThat(one).contains("`taken` of `east` is an alias", "Delete or rename"),
            one -> assertThat(one).contains("Alias `live`", "DELETE /collections/live"),
            one -> assertThat(one).contains("Alias `mine`", "at `live` here", "Delete or rename"));
  }

  @Test
  void aFollowedAliasMovesOnceItsNewCollectionIsCopied() {
    copy("v1");
    east.alias("p", "v1").create("other");
    select("p");
    mirror();
    assertThat(west.link().collections()).containsExactly("v1");

    copy("v2");
    east.alias("p", "v2");
    mirror();
    assertThat(west.link().collections()).containsExactly("v1", "v2");
    assertThat(differences()).singleElement().asString().contains("but at `v1` here");

    west.apply(
        StandbyKey.checkpoint(west.entry("v2").uuid())
            .set(Checkpoint.initial(0).withComparison(null)));
    east.delete("v1");
    west.delete("v1");
    mirror();
    assertThat(west.entry("p").name()).isEqualTo("v2");
    assertThat(west.link().collections()).containsExactly("v2");
    assertThat(differences()).isEmpty();
  }

  @Test
  void aLinkThatAnEarlierReleaseHasReplacedIgnoresTheSelection() {
    east.create("v1").alias("p", "v1");
    select("p");
    west.apply(StandbyKey.LINK.set(ALL));

    assertThat(FollowedNames.of(west.state, west.link()).names()).isEmpty();
  }

  @Test
  void aRemedyRepeatsTheFollowedNamesAsShellWords() {
    copy("it's");
    copy("dropped");
    setRole("it's", StandbyRole.State.DIVERGED);
    select("it's");

    assertThat(differences())
        .satisfiesExactly(
            one -> assertThat(one).contains("no longer followed", "east 'it'\\''s' dropped`"),
            one -> assertThat(one).contains("`sampo follow east 'it'\\''s' --export DIR`"));
  }

  @Test
  void aKeyLacksReplicasOnlyIfTheStandbyHasPeersForThem() {
    copy("c");
    east.apply(
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2, 3))));
    west.apply(
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2))));

    assertThat(compare(2).differences()).isEmpty();
    var differences = compare(3).differences();
    assertThat(differences)
        .extracting(Difference::description)
        .containsExactly(
            "Shard key \"a\" of collection `c` has 3 replicas on its source, but 2 here");
    Difference.checkSwitchover(differences);
  }

  private Optional<CatalogCommand> addReplicas(int peers) {
    return new ReplicaMirror(west.entry("c"), east.listing().collections().getFirst(), peers)
        .command(west.state);
  }

  @Test
  void theBalancerIsToldOnceToAddTheReplicasThatAKeyLacks() {
    copy("c");
    var all = List.of(1, 2, 3, 4);
    east.apply(ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(all, all)));
    west.apply(
        ShardKeyFixtures.key(
            ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2), List.of(1, 2, 3))));
    assertThat(addReplicas(2)).isEmpty();

    west.apply(addReplicas(3).orElseThrow());

    var entry = west.entry("c");
    assertThat(BalancerState.of(west.state.keys()).orders().values())
        .containsExactly(Map.of(entry.replica(entry.shardIds().getFirst()), 3));
    assertThat(addReplicas(3)).isEmpty();
  }

  @Test
  void aKeyThatGrowsToTheSourcesFactorGetsTheStandbysFactor() {
    copy("c");
    var one = ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1)));
    var two = ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2)));
    east.apply(factor(3), two);
    west.apply(factor(3), one);
    assertThat(addReplicas(3)).as("below the source's factor").isEmpty();

    east.apply(factor(2));
    west.apply(addReplicas(3).orElseThrow());

    var entry = west.entry("c");
    assertThat(BalancerState.of(west.state.keys()).orders().values())
        .contains(Map.of(entry.replica(entry.shardIds().getFirst()), 3));
  }

  private static CatalogCommand factor(int replicas) {
    return new CatalogCommand.UpdateCollection("c", CollectionDiff.ofReplicationFactor(replicas));
  }

  @Test
  void anOrderForMoreReplicasThanPeersIsWithdrawn() {
    copy("c");
    east.apply(
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2, 3))));
    west.apply(
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2))));
    west.apply(addReplicas(3).orElseThrow());

    west.apply(addReplicas(2).orElseThrow());

    assertThat(BalancerState.of(west.state.keys()).orders()).isEmpty();
    assertThat(addReplicas(2)).isEmpty();
  }

  @Test
  void aReplicaThatReplacesALostOneIsNotCopied() {
    copy("c");
    east.apply(
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2, 3))));
    west.apply(
        ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1, 2))));
    var entry = east.entry("c");

    east.apply(BalancerState.order("1", Map.of(entry.replica(entry.shardIds().getFirst()), 2)));

    assertThat(addReplicas(3)).isEmpty();
  }

  @Test
  void definitionsDifferInKeysButNotInTheirShards() {
    copy("c");
    east.apply(
        ShardKeyFixtures.key(
            ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1), List.of(2))),
        ShardKeyFixtures.tenant(1, ReplicaState.PARTIAL));
    west.apply(ShardKeyFixtures.key(ShardKeyFixtures.A, ReplicaState.ACTIVE, List.of(List.of(1))));
    var source = Definition.of(0, east.entry("c"));
    assertThat(DefinitionComparison.compare(west.entry("c"), source)).isEmpty();

    west.apply(ShardKeyFixtures.tenant(7, ReplicaState.ACTIVE));
    assertThat(DefinitionComparison.compare(west.entry("c"), source).map(Difference::description))
        .hasValue("Collection `c` differs from the remote's in shard key 7");
  }

  @Test
  void onlyAFormerPrimaryHasLeftovers() {
    copy("kept");
    copy("recreated");
    east.delete("recreated").create("recreated").create("late");
    var all = new FollowedNames(ALL, List.of());
    west.apply(StandbyKey.PROMOTION.set(new Promotion(ALL.id(), null)), StandbyKey.LINK.remove());

    assertThat(new Failback(east.state, west.listing()).leftovers(all))
        .extracting(CollectionEntry::name)
        .containsExactlyInAnyOrder("recreated", "late");
    assertThat(new Failback(new Cluster().create("own").state, west.listing()).leftovers(all))
        .isEmpty();
  }
}
