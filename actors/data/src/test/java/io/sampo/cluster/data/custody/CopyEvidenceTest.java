package io.sampo.cluster.data.custody;

import static io.sampo.cluster.control.catalog.CatalogFixtures.committed;
import static io.sampo.cluster.control.catalog.CatalogFixtures.entry;
import static io.sampo.cluster.control.catalog.CatalogFixtures.resharded;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyEvidence.Health;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Peer 1 judges its copies of collection {@code c} by catalogs that real commands have made. */
class CopyEvidenceTest {
  private static final PeerId SELF = new PeerId(1);
  private static final Lineage LINEAGE = Lineage.of(new UUID(1, 1));
  private static final ShardFolders FOLDERS = new ShardFolders(Path.of("storage"));
  private static final CatalogState KEYED = ShardKeyFixtures.withTenants(0);
  private static final CatalogCommand DELETE = new CatalogCommand.DeleteCollection("c");

  private static CatalogState withKey(CatalogState state, String key) {
    return committed(
        state,
        ShardKeyFixtures.key(new ShardKey.Name(key), ReplicaState.ACTIVE, List.of(List.of(1))));
  }

  private static CatalogState withoutKey(CatalogState state, String key) {
    return committed(state, new CatalogCommand.DropShardKey("c", new ShardKey.Name(key)));
  }

  private static Copy copyIn(CatalogState state, int number) {
    var shard = new ShardId(number);
    return new Copy(
        FOLDERS.of(entry(state), shard),
        Place.COLLECTIONS,
        CopyRecord.of(LINEAGE.cluster(), entry(state), shard));
  }

  private static CopyEvidence evidence(CatalogState state, long caughtUpAt) {
    return new CopyEvidence(state, caughtUpAt, SELF, LINEAGE, FOLDERS);
  }

  private static CopyFacts factsOf(Copy copy, CatalogState state) {
    return evidence(state, state.index()).of(copy, Health.SOUND, null);
  }

  @Test
  void aCopyIsNotTheShardOfAnotherKeyWithItsNumber() {
    var ann = copyIn(withKey(KEYED, "ann"), 1);
    var bob = withKey(KEYED, "bob");

    var facts = evidence(bob, bob.index()).of(ann, Health.SOUND, ann.known().id());

    assertThat(facts.role()).isEqualTo(Role.DISPLACED);
    assertThat(CopyRules.decide(facts)).isEqualTo(CopyRule.UNCLAIMED);
    assertThat(CopyRules.decide(factsOf(copyIn(bob, 1), bob))).isEqualTo(CopyRule.SERVE);
  }

  @Test
  void theDeletionOfAKeySparesOneWithTheSameHashCode() {
    var deleted = withoutKey(withKey(KEYED, "BB"), "BB");

    assertThat(factsOf(copyIn(withKey(KEYED, "Aa"), 1), deleted).shard()).isEqualTo(Shard.ABSENT);
    assertThat(factsOf(copyIn(withKey(KEYED, "BB"), 1), deleted).shard()).isEqualTo(Shard.DELETED);
  }

  @Test
  void aNumberThatAReshardingAddsAgainIsAnotherShard() {
    var first = CatalogFixtures.withShards(2);
    var again = resharded(resharded(first, 1), 2);

    assertThat(factsOf(copyIn(first, 1), again).shard()).isEqualTo(Shard.RESHARDED);
    assertThat(factsOf(copyIn(again, 1), again).shard()).isEqualTo(Shard.EXISTS);
    assertThat(evidence(again, 0).heirsOf(copyIn(first, 1)))
        .extracting(id -> id.shard().value())
        .containsExactly(0, 1);
  }

  @Test
  void onlyAReshardingThatThePeerHasFollowedNeedsNoConfirmation() {
    var before = CatalogFixtures.withShards(2);
    var after = resharded(before, 1);
    var copy = copyIn(before, 1);

    assertThat(evidence(after, before.index()).of(copy, Health.SOUND, null).answer())
        .isEqualTo(Answer.COVERED);
    assertThat(factsOf(copy, after).answer()).isEqualTo(Answer.UNKNOWN);
  }

  @Test
  void anAbortedReshardingHasConfirmedNoHeir() {
    var started =
        committed(resharded(CatalogFixtures.withShards(1), 2), CatalogFixtures.resize(2, 3, true));
    var aborted =
        committed(
            started,
            new CatalogCommand.AbortResharding(CatalogFixtures.COLLECTION_ID, 0, "requested"));

    var facts = evidence(aborted, started.index()).of(copyIn(started, 2), Health.SOUND, null);

    assertThat(CopyRules.decide(facts)).isEqualTo(CopyRule.UNCONFIRMED);
  }

  @Test
  void theHeirsOfACopyIncludeTheShardsThatAreStillGivingItsPointsBack() {
    var one = CatalogFixtures.withShards(1);
    var record = copyIn(one, 0).known().withContent(ShardContent.of(entry(one), new ShardId(0)));
    var returning = committed(resharded(one, 2), CatalogFixtures.resize(2, 1, true));

    assertThat(evidence(returning, 0).heirsOf(new Copy(Path.of("kept"), Place.RESHARDED, record)))
        .extracting(id -> id.shard().value())
        .containsExactly(0, 1);
  }

  @Test
  void aKeysDeletionIncludesTheShardsThatAReshardingHasRemoved() {
    var key = new ShardKey.Name("ann");
    var one = withKey(KEYED, "ann");
    var id = entry(one).uuid();
    var two = committed(one, CatalogFixtures.reshard(id, new UUID(2, 2), true, key, List.of(SELF)));
    var aborted = committed(two, new CatalogCommand.AbortResharding(id, 0, "requested"));

    assertThat(factsOf(copyIn(two, 2), aborted).shard()).isEqualTo(Shard.RESHARDED);
    assertThat(factsOf(copyIn(two, 2), withoutKey(aborted, "ann")).shard())
        .isEqualTo(Shard.DELETED);
  }

  @Test
  void anUnrecordedDeletionIsNoEvidence() {
    var state = CatalogFixtures.withShards(1);

    assertThat(factsOf(copyIn(state, 0), CatalogFixtures.after(state, DELETE)).shard())
        .isEqualTo(Shard.ABSENT);
    assertThat(factsOf(copyIn(state, 0), committed(state, DELETE)).shard())
        .isEqualTo(Shard.DELETED);
  }

  @Test
  void aDeletionSparesTheFormerFolderOfAnotherCluster() {
    var state = CatalogFixtures.withShards(1);
    Function<UUID, Shard> shardOfCopyFrom =
        cluster -> {
          var record = CopyRecord.of(cluster, entry(state), new ShardId(0));
          return factsOf(
                  new Copy(Path.of("former"), Place.FORMER, record), committed(state, DELETE))
              .shard();
        };

    assertThat(shardOfCopyFrom.apply(new UUID(9, 9))).isEqualTo(Shard.ABSENT);
    assertThat(shardOfCopyFrom.apply(LINEAGE.cluster())).isEqualTo(Shard.DELETED);
  }

  @Test
  void aCatalogThatMayBeBehindProvesNeitherAbsenceNorDivergence() {
    var old = CatalogFixtures.withShards(2);
    var behind = evidence(old, CopyEvidence.NOT_CAUGHT_UP);
    var added = copyIn(resharded(old, 3), 2);
    var addedAgain = copyIn(resharded(resharded(old, 1), 2), 1);

    assertThat(behind.of(added, Health.SOUND, null).shard()).isEqualTo(Shard.UNKNOWN);
    assertThat(factsOf(added, old).shard()).isEqualTo(Shard.ABSENT);
    assertThat(behind.of(addedAgain, Health.SOUND, null).fit()).isEqualTo(Fit.UNKNOWN);
    assertThat(factsOf(addedAgain, old).fit()).isEqualTo(Fit.DIVERGED);
  }

  @Test
  void aDamagedReplicaOfAnUnfinishedForkKeepsItsFiles() {
    var fork =
        new CatalogCommand.StartFork(
            "b", new UUID(8, 8), CatalogFixtures.COLLECTION_ID, null, 5, new UUID(7, 7), SELF);
    var state = committed(CatalogFixtures.withShards(1), fork);
    var entry = state.require("b");
    var shard = new ShardId(0);
    var record = CopyRecord.of(LINEAGE.cluster(), entry, shard);
    var copy = new Copy(FOLDERS.of(entry, shard), Place.COLLECTIONS, record);

    var facts = evidence(state, 0).of(copy, Health.DAMAGED, record.id());

    assertThat(entry.stateAt(SELF, shard)).contains(ReplicaState.PARTIAL);
    assertThat(CopyRules.decide(facts)).isEqualTo(CopyRule.UNFIT);
  }

  @Test
  void aBlockedReplicaIsNotDamaged() {
    var state = CatalogFixtures.withShards(1);

    assertThat(evidence(state, 0).of(copyIn(state, 0), Health.BLOCKED, null).fit())
        .isEqualTo(Fit.UNKNOWN);
  }
}
