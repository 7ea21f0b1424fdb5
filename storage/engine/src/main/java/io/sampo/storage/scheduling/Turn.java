package io.sampo.storage.scheduling;

import java.util.Comparator;

/** A task's place in the {@link ReadScheduler}, from its submission until it ends. */
final class Turn {
  /** The order of a tenant's tasks. Paused ones go first, because they hold memory and locks. */
  static final Comparator<Turn> QUEUE_ORDER =
      Comparator.<Turn, Boolean>comparing(turn -> turn.state != State.PAUSED)
          .thenComparing(turn -> turn.task.kind() != ReadTask.Kind.CONTENT)
          .thenComparingLong(turn -> turn.order);

  static final Comparator<Turn> EXPIRY_ORDER =
      (one, other) ->
          one.task.expiresAtNanos() == other.task.expiresAtNanos()
              ? Long.compare(one.order, other.order)
              : Long.signum(one.task.expiresAtNanos() - other.task.expiresAtNanos());

  enum State {
    QUEUED,
    RUNNING,
    PAUSED
  }

  final ReadTask task;
  final long order;
  final long submittedNanos;
  Share tenant;
  State state = State.QUEUED;

  Turn(ReadTask task, long order, long submittedNanos, Share tenant) {
    this.task = task;
    this.order = order;
    this.submittedNanos = submittedNanos;
    this.tenant = tenant;
  }
}
