package io.sampo.shard.core;

import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaCommand.Adopt;
import io.sampo.shard.model.ReplicaCommand.Append;
import io.sampo.shard.model.ReplicaCommand.SetState;
import io.sampo.shard.model.ReplicaCommandResult;
import io.sampo.shard.model.ReplicaCommandResult.Accepted;
import io.sampo.shard.model.ReplicaCommandResult.Ignored;
import io.sampo.shard.model.ReplicaCommandResult.Rejected;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.Adopted;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaEvent.RestartedEmpty;
import io.sampo.shard.model.ReplicaEvent.StateChanged;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import java.util.List;

/**
 * The pure state machine of one replica. State transitions are committed through Raft (see {@link
 * ReplicaTransitions}); the replica decides which operations it accepts in each state.
 *
 * <table>
 *  <caption>States and operations</caption> <tr><th>state</th><th>accepts</th></tr> <tr><td>Active, Initializing, Partial, Listener, Resharding, ReshardingScaleDown, ActiveRead</td><td>every new operation</td></tr> <tr><td>Dead, ManualRecovery, Recovery, PartialSnapshot</td><td>forced operations</td></tr> <tr><td>any</td><td>no duplicates</td></tr>
 * </table>
 */
public final class ReplicaStateMachine {

  /** The error for an operation that must be logged in order and has overtaken its predecessor. */
  public static final Rejection OUT_OF_ORDER =
      new Rejection.Precondition("the replica lacks the previous operation");

  private ReplicaStateMachine() {}

  public static ReplicaCommandResult decide(ReplicaFsmState replica, ReplicaCommand command) {
    return switch (command) {
      case Append take -> take(replica, take);
      case SetState(var state) when state == replica.state() ->
          new Ignored("it is " + state.label() + " already");
      case SetState(var state) ->
          new Accepted(new StateChanged(replica.lastOperation() + 1, replica.state(), state));
      case Adopt(var versionVector, var latestHlt) ->
          new Accepted(new Adopted(replica.lastOperation() + 1, versionVector, latestHlt));
    };
  }

  private static ReplicaCommandResult take(ReplicaFsmState replica, Append take) {
    if (take.admission() == ReplicaCommand.Admission.NORMAL && !replica.state().getsWrites()) {
      return new Rejected(new Rejection.Precondition("the replica is " + replica.state().label()));
    }
    if (replica.versionVector().has(take.stamp())) {
      return new Ignored("it has the operation");
    }
    if (take.admission() == ReplicaCommand.Admission.IN_ORDER
        && replica.state().mayLeadWrites()
        && !replica.versionVector().hasPredecessor(take.stamp())) {
      return new Rejected(OUT_OF_ORDER);
    }
    return new Accepted(
        new OperationLogged(replica.lastOperation() + 1, take.stamp(), take.update(), take.tag()));
  }

  /** Returns the physical part of a hybrid logical timestamp. */
  public static long millis(long hlt) {
    return hlt >> Stamp.COUNTER_BITS;
  }

  /**
   * Returns the stamp for an operation that originates at this replica. The stamp holds the
   * writer's next sequence number and a hybrid logical timestamp (Kulkarni et al. 2014). The
   * timestamp is later than any that the replica has seen, even if the wall clock was set back.
   */
  public static Stamp stamp(ReplicaFsmState replica, Clock clock, long nowMillis) {
    return new Stamp(
        clock.peer(),
        clock.number(),
        replica.versionVector().of(clock).last() + 1,
        Math.max(nowMillis << Stamp.COUNTER_BITS, replica.latestHlt() + 1));
  }

  /** Returns the stamp for an unreplicated operation, such as a merge or a schema repair. */
  public static Stamp localStamp(ReplicaFsmState replica, Clock clock, long nowMillis) {
    var fresh = stamp(replica, clock, nowMillis);
    return new Stamp(fresh.peer(), fresh.clock(), 0, fresh.hlt());
  }

  /**
   * Returns the largest hybrid logical timestamp in an operation's stamp and its copied points. The
   * points count too, because they come from another replica whose clock may be ahead.
   */
  private static long latestHlt(Stamp stamp, List<ReplicatedPoint> points) {
    return points.stream()
        .mapToLong(point -> point.stamps().latest().hlt())
        .reduce(stamp.hlt(), Math::max);
  }

  /**
   * Returns the replica's state after an event. An event is ignored if the state already includes
   * it, which happens during WAL replay.
   */
  public static ReplicaFsmState evolve(ReplicaFsmState replica, ReplicaEvent event) {
    if (event.operation() <= replica.lastOperation()) {
      return replica;
    }
    if (event instanceof RestartedEmpty(var operation) && replica.lastOperation() == 0) {
      return ReplicaFsmState.NEW.after(
          operation, VersionVector.NONE, 0, VersionToWalOffsetIndex.NONE.emptied(operation));
    }
    if (event.operation() != replica.lastOperation() + 1) {
      throw new IllegalStateException(
          "operation " + event.operation() + " cannot follow " + replica.lastOperation());
    }
    return switch (event) {
      case OperationLogged(var operation, var stamp, UpdateOperation.Reset _, _) ->
          replica
              .after(
                  operation, VersionVector.NONE, stamp.hlt(), replica.coverage().emptied(operation))
              .with(Receipts.NONE);
      case OperationLogged logged -> {
        var stamp = logged.stamp();
        long hlt =
            logged.update() instanceof UpdateOperation.MergePoints(var points)
                ? latestHlt(stamp, points)
                : stamp.hlt();
        var receipts = replica.receipts().with(logged.tag().receipts());
        yield replica
            .after(logged.operation(), replica.versionVector().with(stamp), hlt, replica.coverage())
            .with(logged.isCondition() ? receipts.withConditions(List.of(stamp)) : receipts);
      }
      case StateChanged(var operation, var from, var to) -> {
        if (from != replica.state()) {
          throw new IllegalStateException(
              "cannot leave %s while %s".formatted(from.label(), replica.state().label()));
        }
        yield replica.after(operation, to);
      }
      case RestartedEmpty(var operation) ->
          throw new IllegalStateException("operation " + operation + " must be the first");
      case Adopted(var operation, var versionVector, var latestHlt) ->
          replica.after(
              operation,
              replica.versionVector().with(versionVector),
              latestHlt,
              replica.coverage().merged(versionVector));
    };
  }
}
