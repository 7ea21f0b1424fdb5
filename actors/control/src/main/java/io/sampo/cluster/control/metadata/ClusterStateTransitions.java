package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.metadata.RaftLogOperation.Acquire;
import io.sampo.cluster.control.metadata.RaftLogOperation.Announce;
import io.sampo.cluster.control.metadata.RaftLogOperation.Append;
import io.sampo.cluster.control.metadata.RaftLogOperation.Deregister;
import io.sampo.cluster.control.metadata.RaftLogOperation.Form;
import io.sampo.cluster.control.metadata.RaftLogOperation.Lost;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerProtocolVersions;

/** The deterministic transition function of the metadata state machine. */
public final class ClusterStateTransitions {
  private ClusterStateTransitions() {}

  /** The state after an operation, and the operation's result. */
  public record Step(ClusterState state, RaftApplyResult response) {}

  public static Step apply(ClusterState state, RaftLogOperation operation) {
    return switch (operation) {
      case Acquire acquire -> acquire(state, acquire);
      case Append append -> append(state, append);
      case Announce(var peer) when isOutdated(state, peer.memberId()) ->
          new Step(state, new RaftApplyResult.Conflict(peer.memberId().joinNumber()));
      case Announce(var peer) ->
          new Step(state.with(state.peers().with(peer)), new RaftApplyResult.Done());
      case Deregister(var member) ->
          new Step(
              state.with(state.peers().deregister(new MemberId(member))),
              new RaftApplyResult.Done());
      case Form(var formation) when formation.number() == state.formation().number() + 1 ->
          new Step(state.with(formation), new RaftApplyResult.Done());
      case Form _ -> new Step(state, new RaftApplyResult.Conflict(state.formation().number()));
      case Lost _ -> new Step(state, new RaftApplyResult.Done());
    };
  }

  /**
   * Returns true if a delayed announcement would revive the member. Until a log has an entry of
   * 0.5.0, it revives a removed one, as 0.4.0 did: all releases must replay a log to the same
   * state.
   */
  private static boolean isOutdated(ClusterState state, MemberId member) {
    return state.journal().protocol() >= PeerProtocolVersions.RELEASE_0_5
        ? state.peers().wasRemoved(member)
        : state.peers().isSuperseded(member);
  }

  private static Step acquire(ClusterState state, Acquire acquire) {
    var head = state.journal();
    var held = acquire.held();
    if (held != null && held != head.fencingToken() && !acquire.by().equals(head.holder())) {
      return new Step(state, new RaftApplyResult.Fenced(head.fencingToken()));
    }
    var acquired = head.acquired(acquire.by());
    return new Step(
        state.with(acquired),
        new RaftApplyResult.Acquired(acquired.fencingToken(), acquired.sequence()));
  }

  private static Step append(ClusterState state, Append append) {
    var head = state.journal();
    if (append.fencingToken() != head.fencingToken()) {
      return new Step(state, new RaftApplyResult.Fenced(head.fencingToken()));
    }
    if (append.previous() != head.sequence()) {
      boolean repeated =
          append.writer().equals(head.writer())
              && append.previous() == head.previous()
              && append.previous() + append.changes().size() == head.sequence();
      return new Step(
          state,
          repeated ? new RaftApplyResult.Done() : new RaftApplyResult.Conflict(head.sequence()));
    }
    var catalog = state.catalog();
    var peers = state.peers();
    for (var change : append.changes()) {
      catalog = CatalogStateMachine.evolve(catalog, change);
      for (var event : change.events()) {
        if (event instanceof CatalogEvent.PeerRemovalStarted(_, var peer)) {
          peers = peers.withLeaving(peer);
        } else if (event instanceof CatalogEvent.PeerRemoved(_, var peer)) {
          peers = peers.without(peer);
        } else if (event instanceof CatalogEvent.PeerReplaced(_, var peer, var successor)) {
          peers = peers.withLeaving(peer).with(PeerRegistry.Peer.of(successor));
        }
      }
    }
    var next =
        new ClusterState(
            catalog, peers, state.formation(), head.appended(append.writer(), append.changes()));
    return new Step(next, new RaftApplyResult.Done());
  }
}
