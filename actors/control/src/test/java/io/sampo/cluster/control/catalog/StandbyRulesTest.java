package io.sampo.cluster.control.catalog;

import static io.sampo.cluster.control.catalog.CatalogFixtures.COLLECTION_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.StandbyLink;
import io.sampo.cluster.control.catalog.model.StandbyRole;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.CollectionDiff;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StandbyRulesTest {
  private static final StandbyLink LINK =
      new StandbyLink(new UUID(5, 5), "east", List.of(), 1, null, null);
  private static final StandbyRole ROLE =
      new StandbyRole(LINK.id(), new UUID(6, 6), StandbyRole.State.FOLLOWING, 1);

  private final CatalogState primary = CatalogFixtures.withShards(1);
  private final CatalogState standby =
      CatalogFixtures.after(
          primary,
          change(null, StandbyKey.LINK.set(LINK), StandbyKey.role(COLLECTION_ID).set(ROLE)));

  private static CatalogCommand change(@Nullable StandbyLink expected, CatalogCommand... commands) {
    return new CatalogCommand.ChangeStandby(expected, null, 0, List.of(commands));
  }

  private static boolean accepts(CatalogState state, CatalogCommand command) {
    return CatalogStateMachine.decide(state, command, Long.MAX_VALUE).rejection().isEmpty();
  }

  private static OptionalLong retainedFrom(CatalogState state) {
    return new CatalogReplicaMetadataView(new Catalog(state, SystemScheduler.INSTANCE))
        .retainedFrom(COLLECTION_ID);
  }

  @Test
  void aDeposedFollowerCannotCommit() {
    long term = StandbyRules.writerTerm(standby, COLLECTION_ID);
    var save = List.of(StandbyKey.checkpoint(COLLECTION_ID).set(Checkpoint.initial(0)));
    var claimed =
        CatalogFixtures.after(standby, change(LINK, StandbyKey.LINK.set(LINK.withTerm(2))));
    var reassigned =
        CatalogFixtures.after(
            standby,
            change(
                LINK,
                StandbyKey.role(COLLECTION_ID)
                    .set(new StandbyRole(LINK.id(), ROLE.source(), ROLE.state(), 2))));

    assertThat(accepts(standby, new CatalogCommand.ChangeStandby(LINK, COLLECTION_ID, term, save)))
        .isTrue();
    assertThat(
            accepts(
                claimed,
                new CatalogCommand.ChangeStandby(LINK.withTerm(2), COLLECTION_ID, term, save)))
        .isFalse();
    assertThat(
            accepts(reassigned, new CatalogCommand.ChangeStandby(LINK, COLLECTION_ID, term, save)))
        .isFalse();
  }

  @Test
  void aFencedPrimaryCreatesNoCollectionThatItsSuccessorWouldLack() {
    var fence = new StandbyLink.Fence(new UUID(7, 7), new UUID(8, 8), 1);
    var link = new StandbyLink(LINK.id(), "west", List.of("c", "new"), 1, null, fence);
    var fenced = CatalogFixtures.after(primary, change(null, StandbyKey.LINK.set(link)));

    assertThat(accepts(fenced, creation("new"))).isFalse();
    assertThat(accepts(fenced, creation("unselected"))).isTrue();
    assertThat(accepts(standby, creation("new"))).isTrue();
  }

  private CatalogCommand creation(String name) {
    return new CatalogCommand.CreateCollection(
        name,
        new UUID(9, 9),
        CatalogFixtures.entry(primary).config(),
        Map.of(new ShardId(0), List.of(new PeerId(1))),
        ReplicaState.ACTIVE);
  }

  @Test
  void aStandbysDefaultRetentionNeverReplacesAClients() {
    var byDefault = change(null, retention(Duration.ofDays(1)));
    var set = CatalogFixtures.after(primary, retention(Duration.ofDays(7)));

    assertThat(retentionIn(CatalogFixtures.after(primary, byDefault))).contains(Duration.ofDays(1));
    assertThat(retentionIn(CatalogFixtures.after(set, byDefault))).contains(Duration.ofDays(7));
  }

  private static CatalogCommand retention(Duration time) {
    var metadata = new HashMap<String, @Nullable Object>();
    metadata.put("sampo_changes", Map.of("retain_sec", time.toSeconds()));
    return new CatalogCommand.UpdateCollection("c", CollectionDiff.ofMetadata(metadata));
  }

  private static Optional<Duration> retentionIn(CatalogState state) {
    return CatalogFixtures.entry(state).config().settings().changeRetention();
  }

  @Test
  void anAbortedSwitchoverCannotPromote() {
    var switching = LINK.withTakeover(new UUID(7, 7));

    assertThat(accepts(standby, change(switching, StandbyKey.LINK.remove()))).isFalse();
  }

  @Test
  void tombstonesAreRetainedFromTheCheckpointUntilThePromotion() {
    var saved =
        CatalogFixtures.after(
            standby,
            change(
                LINK,
                StandbyKey.checkpoint(COLLECTION_ID)
                    .set(Checkpoint.initial(0).withPurgeBefore(9))));
    var promoted = CatalogFixtures.after(saved, change(LINK, StandbyKey.LINK.remove()));

    assertThat(retainedFrom(primary)).isEmpty();
    assertThat(retainedFrom(standby)).hasValue(Long.MIN_VALUE);
    assertThat(retainedFrom(saved)).hasValue(9);
    assertThat(retainedFrom(promoted)).isEmpty();
    assertThat(CatalogFixtures.after(promoted, new CatalogCommand.DeleteCollection("c")).keys())
        .isEmpty();
  }

  @Test
  void aSmallStandbyNeedsNoMoreReplicasThanItHas() {
    var params = new CollectionDiff.ParamsDiff(3, 2, null, null, null, null, null);
    var metadata = new HashMap<String, @Nullable Object>();
    metadata.put("sampo_min_in_sync", 2L);
    var diff = new CollectionDiff(null, null, null, null, params, null, null, metadata, null);
    var large =
        CatalogFixtures.entry(
                CatalogFixtures.after(primary, new CatalogCommand.UpdateCollection("c", diff)))
            .config();

    var small = StandbyConfigs.initial(large, 1);

    assertThat(
            List.of(
                small.params().replicationFactor(),
                small.params().writeConsistencyFactor(),
                small.settings().minInSync()))
        .containsOnly(1);
    assertThat(StandbyConfigs.mirrored(large, small)).isEqualTo(small);
    assertThat(StandbyConfigs.mirrored(small, large)).isEqualTo(large);
  }
}
