package io.sampo.cluster.data.custody;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.custody.CopyRule.Action;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the invariants of the table for every combination of inputs, and the manual's rows. */
class CopyRulesTest {
  private static final List<CopyFacts> ALL = enumerate();

  /** The actions that destroy a copy, or make it replace other files. */
  private static final Set<Action> FINAL =
      EnumSet.of(Action.DELETE, Action.PROMOTE, Action.REINSTALL);

  private static List<CopyFacts> enumerate() {
    var all = new ArrayList<CopyFacts>();
    for (var place : Place.values()) {
      for (var shard : Shard.values()) {
        for (var role : Role.values()) {
          for (var fit : Fit.values()) {
            for (var answer : Answer.values()) {
              all.add(new CopyFacts(place, shard, role, fit, answer, false));
              all.add(new CopyFacts(place, shard, role, fit, answer, true));
            }
          }
        }
      }
    }
    return all;
  }

  private static Action actionOf(CopyFacts facts) {
    return CopyRules.decide(facts).action();
  }

  /** Asserts that some inputs match, and that each of them has a property. */
  private static void assertAll(Predicate<CopyFacts> given, Predicate<CopyFacts> property) {
    assertThat(ALL.stream().anyMatch(given)).isTrue();
    assertThat(
            ALL.stream()
                .filter(given.and(property.negate()))
                .map(facts -> CopyRules.decide(facts) + " for " + facts)
                .findFirst())
        .isEmpty();
  }

  private static Predicate<CopyFacts> leadsTo(Action first, Action... more) {
    var actions = EnumSet.of(first, more);
    return facts -> actions.contains(actionOf(facts));
  }

  private static boolean isOwn(CopyFacts facts) {
    return facts.shard() == Shard.EXISTS && facts.fit() != Fit.FOREIGN;
  }

  /** Only a replica's own folder is kept for an undo. */
  private static boolean isDeleted(CopyFacts facts) {
    return facts.shard() == Shard.DELETED
        || (facts.shard() == Shard.RESTORABLE
            && facts.place() != Place.COLLECTIONS
            && facts.place() != Place.DELETED);
  }

  private static boolean isReplica(CopyFacts facts) {
    return facts.place() == Place.COLLECTIONS
        && facts.shard() == Shard.EXISTS
        && facts.role() != Role.NONE;
  }

  @Test
  void everyRowIsReachable() {
    assertThat(ALL.stream().map(CopyRules::decide).distinct())
        .containsExactlyInAnyOrder(CopyRule.values());
  }

  @Test
  void aDeletionNamesEvidenceThatItHas() {
    Map<CopyRule, Predicate<CopyFacts>> evidence =
        Map.of(
            CopyRule.DELETED,
            CopyRulesTest::isDeleted,
            CopyRule.SUPERSEDED,
            facts -> isOwn(facts) && facts.fit() == Fit.SUPERSEDED,
            CopyRule.COVERED,
            facts -> isOwn(facts) && facts.answer() == Answer.COVERED,
            CopyRule.INHERITED,
            facts ->
                facts.answer() == Answer.COVERED
                    && facts.fit() != Fit.FOREIGN
                    && (facts.shard() == Shard.RESHARDED
                        || (isOwn(facts) && facts.place() == Place.RESHARDED)));

    assertAll(
        leadsTo(Action.DELETE),
        facts -> evidence.getOrDefault(CopyRules.decide(facts), _ -> false).test(facts));
  }

  @Test
  void everyCopyOfADeletedShardIsDeleted() {
    assertAll(CopyRulesTest::isDeleted, leadsTo(Action.DELETE));
  }

  @Test
  void aReplicaStaysOnTheDiskWhileItsDeletionCanBeUndone() {
    assertAll(
        facts -> facts.shard() == Shard.RESTORABLE && facts.place() == Place.COLLECTIONS,
        leadsTo(Action.TO_DELETED));
    assertAll(
        facts -> facts.shard() != Shard.DELETED && facts.place() == Place.DELETED,
        leadsTo(Action.KEEP, Action.WAIT));
  }

  @Test
  void onlyTheUserDeletesAnOrphanOrAFormerCopy() {
    assertAll(
        facts ->
            (facts.place() == Place.ORPHANS || facts.place() == Place.FORMER) && !isDeleted(facts),
        leadsTo(Action.KEEP));
  }

  @Test
  void aReplicaThatMustHaveItsPointsStaysInItsFolder() {
    assertAll(
        facts ->
            isReplica(facts) && (facts.role() == Role.SERVING || facts.role() == Role.REWINDING),
        facts -> !actionOf(facts).vacates());
  }

  @Test
  void aReplicaIsDeletedOnlyIfItIsSupersededAndBeingFilled() {
    assertAll(
        leadsTo(Action.DELETE).and(CopyRulesTest::isReplica),
        facts ->
            facts.fit() == Fit.SUPERSEDED
                && (facts.role() == Role.FILLED || facts.role() == Role.REFILLED));
  }

  @Test
  void theTargetOfATransferMakesWayOnlyForASourceThatResponds() {
    assertAll(
        facts -> isReplica(facts) && facts.role() == Role.FILLED && actionOf(facts).vacates(),
        facts -> facts.answer() == Answer.HELD || facts.answer() == Answer.COVERED);
  }

  @Test
  void aDroppedCopyIsDeletedOnlyIfAReplicaResponds() {
    assertAll(
        leadsTo(Action.DELETE).and(CopyFacts::isDropped),
        facts -> facts.answer() == Answer.HELD || facts.answer() == Answer.COVERED);
  }

  @Test
  void aRetainedCopyOutlastsItsConfirmation() {
    assertAll(
        facts ->
            facts.isRetained()
                && (facts.isDropped() || facts.place() == Place.RESHARDED)
                && actionOf(facts) == Action.DELETE,
        facts -> isDeleted(facts) || facts.fit() == Fit.SUPERSEDED);
  }

  @Test
  void anUnknownInputNeverLeadsToADeletionPromotionOrReinstallation() {
    assertAll(
        _ -> true,
        facts ->
            Stream.of(
                    new CopyFacts(
                        facts.place(),
                        Shard.UNKNOWN,
                        facts.role(),
                        facts.fit(),
                        facts.answer(),
                        facts.isRetained()),
                    new CopyFacts(
                        facts.place(),
                        facts.shard(),
                        facts.role(),
                        Fit.UNKNOWN,
                        facts.answer(),
                        facts.isRetained()),
                    facts.with(Answer.UNKNOWN),
                    facts.retained(true))
                .map(CopyRulesTest::actionOf)
                .allMatch(action -> !FINAL.contains(action) || action == actionOf(facts)));
  }

  @Test
  void aCopyOfAnExistingShardStaysWhileItsFilesAreHidden() {
    assertAll(
        facts -> facts.shard() == Shard.EXISTS && facts.fit() == Fit.UNKNOWN,
        leadsTo(Action.WAIT, Action.KEEP));
  }

  @Test
  void aCopyWithARecordStaysWhileTheCatalogMayBeBehind() {
    assertAll(
        facts -> facts.shard() == Shard.UNKNOWN && facts.fit() != Fit.FOREIGN,
        leadsTo(Action.WAIT, Action.KEEP));
  }

  @Test
  void onlyAFitReplicaOfTheVeryShardServes() {
    assertAll(
        leadsTo(Action.SERVE, Action.ANNOUNCE),
        facts ->
            isReplica(facts) && EnumSet.of(Fit.WHOLE, Fit.USABLE, Fit.LOSSY).contains(facts.fit()));
  }

  @Test
  void aReplicaThatHasLostPointsDoesNotServeInSilence() {
    assertAll(
        facts -> isReplica(facts) && facts.role() == Role.SERVING && facts.fit() == Fit.LOSSY,
        leadsTo(Action.ANNOUNCE));
  }

  @Test
  void onlyAWholeCopyThatAllPeersCallTheNewestIsPromoted() {
    assertAll(
        leadsTo(Action.PROMOTE),
        facts -> facts.isDropped() && facts.fit() == Fit.WHOLE && facts.answer() == Answer.NEWEST);
  }

  @Test
  void onlyAWholeCopyReplacesADivergedReplica() {
    assertAll(
        leadsTo(Action.REINSTALL),
        facts ->
            isOwn(facts)
                && facts.place() == Place.RESHARDED
                && facts.fit() == Fit.WHOLE
                && facts.role() == Role.REWINDING);
  }

  /** Otherwise a new replica could wait for heirs that include itself. */
  @Test
  void anotherShardsCopyMakesWayWithoutWaitingForAPeer() {
    assertAll(
        facts ->
            facts.place() == Place.COLLECTIONS
                && facts.role() == Role.DISPLACED
                && !isOwn(facts)
                && facts.fit() != Fit.UNKNOWN
                && (facts.shard() != Shard.UNKNOWN || facts.fit() == Fit.FOREIGN),
        facts -> actionOf(facts).vacates());
  }

  @Test
  void aCopyWaitsForThePeersOnlyIfSomeAnswerEndsTheWait() {
    assertAll(
        leadsTo(Action.ASK),
        facts ->
            Stream.of(Answer.values()).map(facts::with).anyMatch(leadsTo(Action.ASK).negate()));
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "a move has been confirmed, COLLECTIONS, EXISTS, NONE, WHOLE, COVERED, COVERED",
    "the target of a move is down, COLLECTIONS, EXISTS, NONE, WHOLE, UNKNOWN, UNCONFIRMED",
    "the source of a move back is down, COLLECTIONS, EXISTS, FILLED, UNUSABLE, UNKNOWN, UNCONFIRMED",
    "a peer may have a newer copy, COLLECTIONS, EXISTS, NONE, WHOLE, LOST, CONTESTED",
    "a source serves again, COLLECTIONS, EXISTS, NONE, WHOLE, NEWEST, LAST_COPY",
    "another tenant has got its number, COLLECTIONS, ABSENT, DISPLACED, USABLE, UNKNOWN, UNCLAIMED",
    "the metadata are from before a resharding, RESHARDED, EXISTS, REWINDING, WHOLE, UNKNOWN, REWIND",
    "an heir is from before a resharding, RESHARDED, RESHARDED, NONE, USABLE, LOST, HEIR_LOST",
    "a lost history has written to it, RESHARDED, EXISTS, NONE, WHOLE, HELD, UNMERGED",
    "a repair lacks writes, REPLACED, EXISTS, SERVING, USABLE, HELD, UNMATCHED"
  })
  void decidesTheDocumentedCases(
      String name, Place place, Shard shard, Role role, Fit fit, Answer answer, CopyRule rule) {
    assertThat(CopyRules.decide(new CopyFacts(place, shard, role, fit, answer, false)))
        .as(name)
        .isEqualTo(rule);
  }

  @Test
  void theHeirsAreConfirmedOnlyIfEachOfThemIs() {
    assertThat(Answer.ofHeirs(List.of(Answer.COVERED, Answer.COVERED))).isEqualTo(Answer.COVERED);
    assertThat(Answer.ofHeirs(List.of(Answer.COVERED, Answer.UNKNOWN))).isEqualTo(Answer.UNKNOWN);
    assertThat(Answer.ofHeirs(List.of(Answer.UNKNOWN, Answer.LOST))).isEqualTo(Answer.LOST);
    assertThat(Answer.ofHeirs(List.of())).isEqualTo(Answer.UNKNOWN);
  }
}
