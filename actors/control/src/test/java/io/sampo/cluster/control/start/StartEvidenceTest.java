package io.sampo.cluster.control.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogFingerprint;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.metadata.ClusterState;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.control.start.PeerStanding.Phase;
import io.sampo.cluster.control.start.StartEvidence.Answer;
import io.sampo.cluster.raft.LogHistory;
import io.sampo.cluster.raft.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Peer 1 starts, and some of peers 2 to 5 answer. All five were voters of the old cluster. */
class StartEvidenceTest {
  private static final UUID RUN = new UUID(9, 1);
  private static final Lineage OLD = Lineage.of(new UUID(1, 1));
  private static final List<Long> VOTERS = LongStream.rangeClosed(1, 5).boxed().toList();

  private Lineage own = OLD;
  private List<Long> members = VOTERS;
  private String uri = uri(1);
  private boolean reinit;

  private static String uri(long peer) {
    return "http://p" + peer;
  }

  private static PeerRegistry.Peer entry(long peer) {
    return new PeerRegistry.Peer(peer, uri(peer), "1", RUN);
  }

  private static Lineage successor(long id, long index) {
    var uris = VOTERS.stream().map(StartEvidenceTest::uri).toList();
    var fingerprint = CatalogFingerprint.of(CatalogState.EMPTY);
    return new Lineage(
        new UUID(2, id), List.of(new Lineage.Ancestor(OLD.cluster(), index, fingerprint, uris)));
  }

  private static Answer answer(
      long peer, Lineage lineage, Phase phase, boolean hasLeader, @Nullable UUID askerRun) {
    var run = new UUID(8, peer);
    return new Answer(
        uri(peer),
        new PeerStanding(
            run, peer, lineage, 0, phase, hasLeader, VOTERS, entry(1), askerRun, false, List.of(),
            null));
  }

  private static Answer answer(long peer, Phase phase) {
    return answer(peer, OLD, phase, false, null);
  }

  private static Answer leader(long peer, Lineage lineage) {
    return answer(peer, lineage, Phase.RUNNING, true, null);
  }

  private StartEvidence evidence(Answer... answers) {
    var known = new TreeMap<Long, PeerRegistry.Peer>();
    var lives = new TreeMap<Long, Integer>();
    members.forEach(peer -> known.put(peer, entry(peer)));
    VOTERS.forEach(peer -> lives.put(peer, 0));
    var self =
        new StoredMembership(
            new MemberId(1), own, ClusterState.of(new PeerRegistry(known, lives)), history(1));
    var flags = new StartFlags(Optional.of(uri), Optional.empty(), reinit, false);
    return StartEvidence.of(StoredVolume.of(self).classify(), self, flags, RUN)
        .with(List.of(answers));
  }

  private StartRule decide(Answer... answers) {
    return StartRules.decide(evidence(answers).facts(false));
  }

  @Test
  void onlyItsOwnClusterOrASuccessorRefillsAPeer() {
    var follower = answer(2, Phase.RUNNING);
    var foreign = leader(3, Lineage.of(new UUID(7, 7)));
    var survivor = leader(4, successor(1, 0));

    assertThat(Refill.decide(evidence(follower, foreign), true)).isInstanceOf(Refill.Wait.class);
    assertThat(Refill.decide(evidence(follower, foreign, survivor), true))
        .isEqualTo(new Refill.Join(survivor));
    assertThat(Refill.decide(evidence(survivor, leader(5, OLD)), true))
        .isEqualTo(new Refill.Join(leader(5, OLD)));
  }

  private static LogHistory history(long tenure) {
    return new LogHistory(List.of(new LogHistory.Tenure(1, 1, tenure)), 5);
  }

  private static Answer follower(long peer, long tenure) {
    return new Answer(
        uri(peer),
        new PeerStanding(
            new UUID(8, peer),
            peer,
            OLD,
            0,
            Phase.RUNNING,
            true,
            VOTERS,
            entry(1),
            null,
            false,
            List.of(),
            history(tenure)));
  }

  @Test
  void onlyAMajorityWithAnotherHistoryReplacesAMember() {
    assertThat(evidence(follower(2, 7)).isConclusive()).isFalse();
    assertThat(decide(follower(2, 7), follower(3, 7), follower(4, 1), leader(5, OLD)))
        .isEqualTo(StartRule.RESUME);
    assertThat(decide(follower(2, 7), follower(3, 7), follower(4, 7))).isEqualTo(StartRule.FORKED);

    reinit = true;
    assertThat(decide(follower(2, 7), follower(3, 7), follower(4, 7))).isEqualTo(StartRule.FORKED);
  }

  @Test
  void aRemovedPeerIsNotRefilled() {
    var standing =
        new PeerStanding(
            new UUID(8, 2),
            2,
            OLD,
            0,
            Phase.RUNNING,
            true,
            VOTERS,
            null,
            null,
            true,
            List.of(),
            null);

    assertThat(Refill.decide(evidence(new Answer(uri(2), standing)), true))
        .isInstanceOf(Refill.Refuse.class);
  }

  @Test
  void peersThatAreStartingCountAgainstReinit() {
    reinit = true;

    assertThat(decide(answer(2, Phase.RESUMING), answer(3, Phase.RUNNING)))
        .isEqualTo(StartRule.NEEDLESS_REINIT);
    assertThat(decide(answer(2, Phase.OUT), answer(3, Phase.RUNNING))).isEqualTo(StartRule.REINIT);
  }

  @Test
  void lostPeersThatReturnTogetherDoNotOverruleTheSurvivors() {
    var survivor = leader(5, successor(1, 0));

    assertThat(decide(answer(2, Phase.RESUMING), answer(3, Phase.RESUMING), survivor))
        .isEqualTo(StartRule.FOLLOW);
    assertThat(decide(answer(2, Phase.RUNNING), answer(3, Phase.RUNNING), survivor))
        .isEqualTo(StartRule.RESUME);
  }

  @Test
  void anotherClustersPeerAtAMembersAddressCountsAsSilence() {
    reinit = true;

    assertThat(decide(leader(2, Lineage.of(new UUID(7, 7))))).isEqualTo(StartRule.REINIT);
  }

  @Test
  void aSuccessorYieldsToItsLivingAncestorUnlessItIsACopy() {
    own = successor(1, 0);
    members = List.of(1L);

    assertThat(decide(leader(2, OLD))).isEqualTo(StartRule.FOLLOW);
    assertThat(decide(answer(2, Phase.RUNNING))).as("no majority").isEqualTo(StartRule.RESUME);
    uri = "http://staging";
    assertThat(decide(leader(2, OLD))).isEqualTo(StartRule.RESUME);
  }

  @Test
  void ofTwoSuccessorsExactlyOneYields() {
    own = successor(5, 0);
    members = List.of(1L);

    assertThat(decide(leader(2, successor(2, 1)))).isEqualTo(StartRule.FOLLOW);
    assertThat(decide(leader(2, successor(2, 0)))).isEqualTo(StartRule.RESUME);
    assertThat(decide(leader(2, successor(9, 0)))).isEqualTo(StartRule.FOLLOW);
    own = successor(5, 1);
    assertThat(decide(leader(2, successor(9, 0)))).isEqualTo(StartRule.RESUME);
  }

  @Test
  void aRestartNeedsOneAnswerUnlessAnotherProcessIsHeard() {
    var hearsOther = answer(2, OLD, Phase.RUNNING, true, new UUID(9, 2));
    var hearsThis = answer(2, OLD, Phase.RUNNING, true, RUN);

    assertThat(evidence(hearsThis).isConclusive()).isTrue();
    assertThat(decide(hearsThis)).isEqualTo(StartRule.RESUME);
    assertThat(evidence(hearsOther).isConclusive()).isFalse();
    assertThat(decide(hearsOther)).isEqualTo(StartRule.WAIT);
  }
}
