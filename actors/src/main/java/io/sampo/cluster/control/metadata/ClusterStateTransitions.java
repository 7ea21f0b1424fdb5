package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.metadata.LogOperation.Acquire;
import io.sampo.cluster.control.metadata.LogOperation.Announce;
import io.sampo.cluster.control.metadata.LogOperation.Append;
import io.sampo.cluster.control.metadata.LogOperation.Form;
import io.sampo.cluster.control.metadata.LogOperation.Lost;

/** The deterministic transition function of the metadata state machine. */
public final class ClusterStateTransitions {
  private ClusterStateTransitions() {}

  /** The state after an operation, and the operation's result. */
  public record Step(ClusterState state, LogResult response) {}

  public static Step apply(ClusterState state, LogOperation operation) {
    return switch (operation) {
      case Acquire acquire -> acquire(state, acquire);
      case Append append -> append(state, append);
      case Announce(var peer) when state.peers().isSuperseded(peer.memberId()) ->
          new Step(state, new LogResult.Conflict(peer.memberId().incarnation()));
      case Announce(var peer) ->
          new Step(state.with(state.peers().with(peer)), new LogResult.Done());
      case Form(var formation) when formation.number() == state.formation().number() + 1 ->
          new Step(state.with(formation), new LogResult.Done());
      case Form _ -> new Step(state, new LogResult.Conflict(state.formation().number()));
      case Lost _ -> new Step(state, new LogResult.Done());
    };
  }

  private static Step acquire(ClusterState state, Acquire acquire) {
    var head = state.journal();
    var held = acquire.held();
    if (held != null && held != head.epoch() && !acquire.by().equals(head.holder())) {
      return new Step(state, new LogResult.Fenced(head.epoch()));
    }
    var acquired = head.acquired(acquire.by());
    return new Step(
        state.with(acquired), new LogResult.Acquired(acquired.epoch(), acquired.sequence()));
  }

  private static Step append(ClusterState state, Append append) {
    var head = state.journal();
    if (append.epoch() != head.epoch()) {
      return new Step(state, new LogResult.Fenced(head.epoch()));
    }
    if (append.previous() != head.sequence()) {
      boolean repeated =
          append.writer().equals(head.writer())
              && append.previous() == head.previous()
              && append.previous() + append.changes().size() == head.sequence();
      return new Step(
          state, repeated ? new LogResult.Done() : new LogResult.Conflict(head.sequence()));
    }
    var catalog = state.catalog();
    var peers = state.peers();
    for (var change : append.changes()) {
      catalog = CatalogStateMachine.evolve(catalog, change);
      for (var event : change.events()) {
        if (event instanceof CatalogEvent.PeerRemoved(_, var peer)) {
          peers = peers.without(peer);
        }
      }
    }
    var next =
        new ClusterState(
            catalog,
            peers,
            state.formation(),
            head.appended(append.writer(), append.changes().size()));
    return new Step(next, new LogResult.Done());
  }
}
