package io.sampo.cluster.control.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.start.StartFacts.Bootstrap;
import io.sampo.cluster.control.start.StartFacts.OwnCluster;
import io.sampo.cluster.control.start.StartFacts.Rival;
import io.sampo.cluster.control.start.StartFacts.Volume;
import io.sampo.cluster.control.start.StartRule.Action;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the invariants of a start for every combination of inputs, and the manual's rows. */
class StartRulesTest {
  private static final int BOOLEANS = 7;
  private static final List<StartFacts> ALL = enumerate();

  private static List<StartFacts> enumerate() {
    var all = new ArrayList<StartFacts>();
    for (var volume : Volume.values()) {
      for (var own : OwnCluster.values()) {
        for (var rival : Rival.values()) {
          for (var bootstrap : Bootstrap.values()) {
            for (int bits = 0; bits < 1 << BOOLEANS; bits++) {
              all.add(
                  new StartFacts(
                      volume,
                      (bits & 1) != 0,
                      (bits & 2) != 0,
                      (bits & 4) != 0,
                      (bits & 8) != 0,
                      (bits & 16) != 0,
                      own,
                      rival,
                      bootstrap,
                      (bits & 32) != 0,
                      (bits & 64) != 0));
            }
          }
        }
      }
    }
    return all;
  }

  /** Asserts that some inputs match, and that each leads to one of these actions. */
  private static void assertActions(Predicate<StartFacts> given, Action... allowed) {
    var actions = List.of(allowed);
    assertThat(ALL.stream().anyMatch(given)).isTrue();
    assertThat(
            ALL.stream()
                .filter(given)
                .filter(facts -> !actions.contains(StartRules.decide(facts).action()))
                .map(facts -> StartRules.decide(facts) + " for " + facts)
                .findFirst())
        .isEmpty();
  }

  private static Action[] allBut(Action first, Action... more) {
    return EnumSet.complementOf(EnumSet.of(first, more)).toArray(Action[]::new);
  }

  private static boolean hasMetadata(StartFacts facts) {
    return !EnumSet.of(Volume.EMPTY, Volume.ORPHAN, Volume.LOST).contains(facts.volume());
  }

  @Test
  void aMemberThatHasLostItsMetadataNeverRunsAgain() {
    assertActions(facts -> facts.volume() == Volume.LOST && facts.isClustered(), Action.REFILL);
    assertActions(facts -> facts.volume() == Volume.LOST && !facts.isClustered(), Action.REFUSE);
  }

  @Test
  void waitingEnds() {
    assertActions(StartFacts::hasWaited, allBut(Action.WAIT));
  }

  @Test
  void onlyAnEmptyVolumeWithoutBootstrapFoundsACluster() {
    assertActions(
        facts -> facts.volume() != Volume.EMPTY || (facts.isClustered() && facts.hasBootstrap()),
        allBut(Action.FOUND));
  }

  @Test
  void aStandaloneNodeJoinsNobody() {
    assertActions(
        facts -> !facts.isClustered(),
        Action.FOUND,
        Action.RESUME,
        Action.DETACH,
        Action.WAIT,
        Action.REFUSE);
  }

  @Test
  void aMemberNeverPartsFromAClusterThatHasAMajorityWithIt() {
    assertActions(
        facts -> facts.volume().isMember() && facts.own().hasMajority(),
        allBut(Action.REINIT, Action.DETACH, Action.STAY_DETACHED));
    assertActions(
        facts ->
            facts.volume().isMember()
                && facts.own().hasMajority()
                && (facts.rival() == Rival.SUCCESSOR || facts.rival() == Rival.OLDER_SUCCESSOR),
        allBut(Action.FOLLOW));
  }

  @Test
  void noSecondProcessRunsAsAMemberThatIsHeard() {
    assertActions(
        facts ->
            facts.isClustered()
                && (facts.own() == OwnCluster.TWIN || facts.own() == OwnCluster.HEARS_TWIN),
        allBut(Action.RESUME, Action.FOLLOW));
  }

  @Test
  void newerMetadataAreGivenUpOnlyOnRequest() {
    Predicate<StartFacts> keeps = facts -> hasMetadata(facts) && !facts.discardsMetadata();
    assertActions(
        keeps.and(
            facts -> facts.rival() == Rival.OLDER_SENIOR || facts.rival() == Rival.OLDER_SUCCESSOR),
        allBut(Action.FOLLOW));
    assertActions(
        keeps.and(facts ->
            facts.isNewerThanBootstrap()
                && (facts.bootstrap() == Bootstrap.RELATED
                    || (facts.bootstrap() == Bootstrap.OWN && !facts.isRemoved()))),
        allBut(Action.JOIN));
    assertActions(
        keeps.and(facts ->
            facts.bootstrap() == Bootstrap.FOREIGN
                && !facts.isRemoved()
                && facts.volume() != Volume.BLANK
                && !(facts.volume() == Volume.SOLE && facts.reinit())),
        allBut(Action.JOIN));
    assertActions(
        keeps.and(facts -> facts.volume().isMember() && facts.own() == OwnCluster.NEWER_MINORITY),
        allBut(Action.REINIT));
  }

  @Test
  void aPeerWithMetadataJoinsOnlyWhomItHasHeard() {
    assertActions(
        facts ->
            hasMetadata(facts)
                && (facts.bootstrap() == Bootstrap.NONE || facts.bootstrap() == Bootstrap.SILENT),
        allBut(Action.JOIN));
    assertActions(facts -> facts.rival() == Rival.NONE, allBut(Action.FOLLOW));
  }

  @Test
  void silenceNeverStopsOrDelaysAnOrdinaryRestart() {
    var restarts = EnumSet.of(Volume.SOLE, Volume.LAST, Volume.MEMBER, Volume.DETACHED);
    assertActions(
        facts ->
            restarts.contains(facts.volume())
                && !facts.reinit()
                && facts.own() == OwnCluster.SILENT
                && facts.rival() == Rival.NONE
                && (facts.bootstrap() == Bootstrap.NONE || facts.bootstrap() == Bootstrap.SILENT),
        Action.RESUME,
        Action.DETACH,
        Action.STAY_DETACHED);
  }

  @Test
  void aRemovedPeerNeverResumes() {
    assertActions(facts -> facts.isRemoved() && facts.isClustered(), allBut(Action.RESUME));
  }

  @ParameterizedTest
  @CsvSource({
    "EMPTY,    '',                SILENT,         NONE,            NONE,    FOUND",
    "EMPTY,    '',                SILENT,         NONE,            SILENT,  JOIN",
    "ORPHAN,   '',                SILENT,         NONE,            NONE,    NO_METADATA",
    "BLANK,    '',                SILENT,         NONE,            FOREIGN, JOIN",
    "BLANK,    '',                SILENT,         NONE,            SILENT,  WAIT",
    "BLANK,    waited,            SILENT,         NONE,            SILENT,  NO_CLUSTER",
    "BLANK,    '',                TWIN,           NONE,            OWN,     TWIN",
    "SOLE,     '',                SILENT,         NONE,            FOREIGN, DATA_AND_BOOTSTRAP",
    "SOLE,     reinit,            SILENT,         NONE,            FOREIGN, JOIN",
    "SOLE,     '',                WORKING,        NONE,            OWN,     JOIN",
    "SOLE,     moved,             TWIN,           NONE,            NONE,    REINIT",
    "SOLE,     moved,             TWIN,           NONE,            OWN,     TWIN",
    "LAST,     moved,             TWIN,           NONE,            NONE,    REINIT",
    "LAST,     '',                SILENT,         NONE,            FOREIGN, IGNORED_BOOTSTRAP",
    "LAST,     '',                SILENT,         SENIOR,          NONE,    FOLLOW",
    "LAST,     reinit,            SILENT,         OLDER_SENIOR,    NONE,    NEWER_THAN_RIVAL",
    "MEMBER,   standalone,        WORKING,        NONE,            NONE,    CLUSTER_DISABLED",
    "MEMBER,   standalone,        SILENT,         NONE,            NONE,    DETACH",
    "MEMBER,   standalone,        SILENT,         SUCCESSOR,       NONE,    DETACH",
    "MEMBER,   standalone,        TWIN,           NONE,            NONE,    DETACH",
    "MEMBER,   moved,             TWIN,           NONE,            OWN,     TWIN",
    "MEMBER,   moved,             SILENT,         NONE,            SILENT,  RESUME",
    "MEMBER,   '',                REMOVED,        NONE,            OWN,     JOIN",
    "MEMBER,   '',                REMOVED,        NONE,            NONE,    STAY_REMOVED",
    "MEMBER,   reinit,            REMOVED,        NONE,            NONE,    STAY_REMOVED",
    "MEMBER,   '',                MINORITY,       SUCCESSOR,       NONE,    FOLLOW",
    "MEMBER,   '',                SILENT,         OLDER_SUCCESSOR, NONE,    NEWER_THAN_RIVAL",
    "MEMBER,   discard,           SILENT,         OLDER_SUCCESSOR, NONE,    FOLLOW",
    "MEMBER,   reinit,            NEEDS_VOTE,     NONE,            NONE,    NEEDLESS_REINIT",
    "MEMBER,   reinit,            CLAIMS_LEADER,  NONE,            NONE,    WAIT",
    "MEMBER,   reinit,            MINORITY,       NONE,            NONE,    REINIT",
    "MEMBER,   reinit successor,  SILENT,         NONE,            NONE,    WAIT",
    "MEMBER,   reinit,            NEWER_MINORITY, NONE,            NONE,    NEWER_SURVIVOR",
    "MEMBER,   reinit moved,      WORKING,        NONE,            NONE,    AMBIGUOUS_REINIT",
    "MEMBER,   reinit moved,      TWIN,           NONE,            NONE,    REINIT",
    "MEMBER,   reinit moved,      TWIN,           SUCCESSOR,       RELATED, JOIN",
    "MEMBER,   reinit,            WORKING,        NONE,            OWN,     JOIN",
    "MEMBER,   reinit,            NEEDS_VOTE,     NONE,            OWN,     NEEDLESS_REINIT",
    "MEMBER,   reinit newer,      SILENT,         OLDER_SUCCESSOR, RELATED, NEWER_THAN_BOOTSTRAP",
    "MEMBER,   reinit,            WORKING,        NONE,            FOREIGN, IGNORED_BOOTSTRAP",
    "MEMBER,   reinit discard,    WORKING,        NONE,            FOREIGN, JOIN",
    "DETACHED, '',                SILENT,         NONE,            NONE,    RESUME",
    "DETACHED, moved,             SILENT,         NONE,            NONE,    STAY_DETACHED",
    "DIVERGED, newer,             SILENT,         OLDER_SENIOR,    RELATED, NEWER_THAN_BOOTSTRAP",
    "REMOVED,  reinit,            SILENT,         NONE,            NONE,    REINIT"
  })
  void decidesWhatOperatorsExpect(
      Volume volume,
      String words,
      OwnCluster own,
      Rival rival,
      Bootstrap bootstrap,
      StartRule expected) {
    var facts =
        new StartFacts(
            volume,
            !words.contains("standalone"),
            words.contains("reinit"),
            words.contains("discard"),
            words.contains("moved"),
            words.contains("successor"),
            own,
            rival,
            bootstrap,
            words.contains("newer"),
            words.contains("waited"));

    assertThat(StartRules.decide(facts)).isEqualTo(expected);
  }

  @Test
  void everyRuleCanApplyAndIsInTheManual() throws IOException {
    var manual = Files.readAllLines(Path.of("../../docs/operations/starting.md"));

    assertThat(ALL.stream().map(StartRules::decide).distinct())
        .containsExactlyInAnyOrder(StartRule.values());
    for (var rule : EnumSet.complementOf(EnumSet.of(StartRule.WAIT))) {
      assertThat(manual)
          .filteredOn(line -> line.contains("<!-- " + rule + " -->"))
          .as("the rows of %s", rule)
          .isNotEmpty()
          .allMatch(row -> row.contains("**Refused") == (rule.action() == Action.REFUSE));
    }
  }
}
