package io.sampo.cluster.control.metadata;

import static io.sampo.cluster.control.metadata.MetadataFixtures.after;
import static io.sampo.cluster.control.metadata.MetadataFixtures.change;
import static io.sampo.cluster.control.metadata.MetadataFixtures.id;
import static io.sampo.cluster.control.metadata.MetadataFixtures.keySet;
import static io.sampo.cluster.control.metadata.MetadataFixtures.member;
import static io.sampo.cluster.control.metadata.MetadataFixtures.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.metadata.RaftLogOperation.Acquire;
import io.sampo.cluster.control.metadata.RaftLogOperation.Announce;
import io.sampo.cluster.control.metadata.RaftLogOperation.Append;
import io.sampo.cluster.control.metadata.RaftLogOperation.Deregister;
import io.sampo.cluster.control.metadata.RaftLogOperation.Form;
import io.sampo.cluster.control.metadata.RaftLogOperation.Lost;
import io.sampo.storage.model.PeerId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClusterStateTransitionsTest {
  private static final RaftApplyResult DONE = new RaftApplyResult.Done();

  /** A state in which the first caller has acquired the journal and appended two changes. */
  private final ClusterState taken =
      after(
          ClusterState.EMPTY,
          new Acquire(null, id(1)),
          new Append(1, id(11), 0, List.of(keySet(1), keySet(2))));

  @Test
  void anAcquireReturnsTheNextTokenAndTheSequenceNumber() {
    var step = ClusterStateTransitions.apply(taken, new Acquire(null, id(2)));

    assertThat(step.response()).isEqualTo(new RaftApplyResult.Acquired(2, 2));
    assertThat(step.state().journal().holder()).isEqualTo(id(2));
  }

  @Test
  void aRestartGoesOnWithTheTokenItHolds() {
    assertThat(ClusterStateTransitions.apply(taken, new Acquire(1L, id(1))).response())
        .isEqualTo(new RaftApplyResult.Acquired(2, 2));
  }

  @Test
  void aRestartThatWasReplacedIsFencedAndChangesNothing() {
    var replaced = after(taken, new Acquire(null, id(2)));

    var step = ClusterStateTransitions.apply(replaced, new Acquire(1L, id(1)));

    assertThat(step.response()).isEqualTo(new RaftApplyResult.Fenced(2));
    assertThat(step.state()).isSameAs(replaced);
  }

  @Test
  void anAcquisitionWhoseAnswerWasLostDoesNotShutItsOwnCallerOut() {
    var pending = after(taken, new Acquire(1L, id(1)));

    assertThat(ClusterStateTransitions.apply(pending, new Acquire(1L, id(1))).response())
        .isEqualTo(new RaftApplyResult.Acquired(3, 2));
  }

  @Test
  void aStaleTokenWritesNothing() {
    var replaced = after(taken, new Acquire(null, id(2)));

    var step =
        ClusterStateTransitions.apply(replaced, new Append(1, id(11), 2, List.of(keySet(3))));

    assertThat(step.response()).isEqualTo(new RaftApplyResult.Fenced(2));
    assertThat(step.state()).isSameAs(replaced);
  }

  @Test
  void aTokenThatIsNotYetGivenWritesNothing() {
    assertThat(
            ClusterStateTransitions.apply(taken, new Append(2, id(11), 2, List.of(keySet(3))))
                .response())
        .isEqualTo(new RaftApplyResult.Fenced(1));
  }

  @Test
  void anotherSequenceNumberIsAConflictAndWritesNothing() {
    for (long previous : new long[] {0, 1, 3}) {
      var step =
          ClusterStateTransitions.apply(taken, new Append(1, id(12), previous, List.of(keySet(3))));

      assertThat(step.response()).isEqualTo(new RaftApplyResult.Conflict(2));
      assertThat(step.state()).isSameAs(taken);
    }
  }

  @Test
  void theSameAppendAgainIsDoneAndIsNotAppliedTwice() {
    var step =
        ClusterStateTransitions.apply(
            taken, new Append(1, id(11), 0, List.of(keySet(1), keySet(2))));

    assertThat(step.response()).isEqualTo(DONE);
    assertThat(step.state()).isSameAs(taken);
  }

  @Test
  void anOlderAppendOfTheSameWriterIsAConflict() {
    var further = after(taken, new Append(1, id(11), 2, List.of(keySet(3))));

    assertThat(
            ClusterStateTransitions.apply(further, new Append(1, id(11), 0, List.of(keySet(1))))
                .response())
        .isEqualTo(new RaftApplyResult.Conflict(3));
  }

  @Test
  void aChangeIsInTheCatalogWithItsOutcome() {
    assertThat(taken.catalog().keys()).containsOnlyKeys("key1", "key2");
    assertThat(taken.catalog().outcomes().of(id(2))).isPresent();
    assertThat(taken.journal().sequence()).isEqualTo(2);
  }

  @Test
  void aRejectionTakesASequenceNumberAndNothingElse() {
    var rejection = new io.sampo.cluster.control.catalog.CommandOutcome(false, null);
    var state =
        after(
            taken,
            new Append(
                1,
                id(11),
                2,
                List.of(
                    new io.sampo.cluster.control.catalog.CatalogChange(
                        id(3), List.of(), rejection))));

    assertThat(state.journal().sequence()).isEqualTo(3);
    assertThat(state.catalog().index()).isEqualTo(2);
    assertThat(state.catalog().outcomes().of(id(3))).contains(rejection);
  }

  @Test
  void aRemovedPeerLosesItsAddressButNotItsJoinNumber() {
    var announced = after(taken, new Announce(peer(5, 0)), new Announce(peer(6, 0)));

    var state =
        after(
            announced,
            new Append(1, id(11), 2, List.of(change(3, new CatalogEvent.PeerRemoved(3, 5)))));

    assertThat(state.peers().known()).containsOnlyKeys(6L);
    assertThat(state.peers().uriOf(member(5, 0))).isEmpty();
    assertThat(state.peers().nextJoinNumber(new PeerId(5))).isEqualTo(1);
  }

  /** Returns a state with peers 5 and 6, of which 5 is leaving. */
  private ClusterState leaving() {
    return after(
        taken,
        new Announce(peer(5, 0)),
        new Announce(peer(6, 0)),
        new Append(1, id(11), 2, List.of(change(3, new CatalogEvent.PeerRemovalStarted(3, 5)))));
  }

  @Test
  void onlyALeavingMemberIsDeregistered() {
    var state =
        after(
            leaving(), new Deregister(member(5, 0).value()), new Deregister(member(6, 0).value()));

    assertThat(state.peers().known()).containsOnlyKeys(6L);
    assertThat(state.peers().leaving()).isEmpty();
  }

  @Test
  void aDelayedAnnouncementDoesNotUndoARemoval() {
    var announced = after(leaving(), new Announce(peer(5, 0)));
    assertThat(announced.peers().isLeaving(new PeerId(5))).isTrue();

    var left = after(announced, new Deregister(member(5, 0).value()));
    assertThat(after(left, new Announce(peer(5, 0)))).isSameAs(left);
  }

  @Test
  void aPeerThatRejoinsDuringItsRemovalStays() {
    var state = after(leaving(), new Announce(peer(5, 1)), new Deregister(member(5, 0).value()));

    assertThat(state.peers().stays(new PeerId(5))).isTrue();
  }

  @Test
  void theLeavingPeersSurviveSerialization() {
    var peers = leaving().peers();

    assertThat(
            RaftLogEntryCodec.read(
                RaftLogEntryCodec.bytes(peers, PeerRegistry.class), PeerRegistry.class))
        .isEqualTo(peers);
  }

  @Test
  void anAnnouncementReplacesTheOneBefore() {
    var moved = new PeerRegistry.Peer(member(5, 0).value(), "http://elsewhere", "1.20.0", id(9));

    var state = after(taken, new Announce(peer(5, 0)), new Announce(moved));

    assertThat(state.peers().of(new PeerId(5))).contains(moved);
  }

  @Test
  void joinNumbersNeverDecrease() {
    var state = after(taken, new Announce(peer(5, 0)), new Announce(peer(5, 2)));

    var late = ClusterStateTransitions.apply(state, new Announce(peer(5, 1)));

    assertThat(late.response()).isEqualTo(new RaftApplyResult.Conflict(1));
    assertThat(late.state()).isSameAs(state);
    assertThat(state.peers().uriOf(member(5, 1))).isEmpty();
    assertThat(state.peers().uriOf(member(5, 2))).contains("http://p5");
    assertThat(state.peers().nextJoinNumber(new PeerId(5))).isEqualTo(3);
  }

  @Test
  void aReinitializedPeerIsKnownByItsNewMember() {
    var state = after(taken, new Announce(peer(5, 0)), new Announce(peer(6, 0)));

    var alone = state.peers().only(member(5, 1));

    assertThat(alone.known()).containsOnlyKeys(5L);
    assertThat(alone.uriOf(member(5, 1))).contains("http://p5");
    assertThat(alone.nextJoinNumber(new PeerId(5))).isEqualTo(2);
    assertThat(alone.nextJoinNumber(new PeerId(6))).isEqualTo(1);
    assertThat(state.peers().only(member(7, 0)).known()).isEmpty();
  }

  @Test
  void onlyTheNextFormationIsFormed() {
    assertThat(
            ClusterStateTransitions.apply(taken, new Form(new PekkoClusterGeneration(2, 5)))
                .response())
        .isEqualTo(new RaftApplyResult.Conflict(0));

    var first = ClusterStateTransitions.apply(taken, new Form(new PekkoClusterGeneration(1, 5)));
    assertThat(first.response()).isEqualTo(DONE);
    assertThat(first.state().formation()).isEqualTo(new PekkoClusterGeneration(1, 5));

    var rival =
        ClusterStateTransitions.apply(first.state(), new Form(new PekkoClusterGeneration(1, 6)));
    assertThat(rival.response()).isEqualTo(new RaftApplyResult.Conflict(1));
    assertThat(rival.state()).isSameAs(first.state());
  }

  @Test
  void aLossChangesNothing() {
    var step = ClusterStateTransitions.apply(taken, new Lost(member(5, 0).value()));

    assertThat(step.response()).isEqualTo(DONE);
    assertThat(step.state()).isSameAs(taken);
  }
}
