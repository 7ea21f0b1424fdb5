package io.sampo.storage.scheduling;

import io.sampo.storage.scheduling.ReadTask.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which tasks of a pool run. It has no threads and no clock, and is not thread-safe.
 *
 * <ol>
 *   <li>A task starts at once if a <em>slot</em> is free. So no task waits beside a free slot.
 *   <li>A slot that becomes free goes to the collection that has used least, and so on down the
 *       tree of {@link Share}s. Time counts only while some task waits.
 *   <li>A running task offers its slot after each slice. It pauses if another tenant is next.
 *   <li>A paused task may hold a lock or memory for which all running tasks wait. If none of them
 *       has ended a slice for {@link #STALL_NANOS}, it therefore resumes without a slot.
 *   <li>A pool whose tasks have long steps without a pause also {@linkplain #startIfStalled starts}
 *       tasks without a slot.
 * </ol>
 */
final class ReadScheduler {
  static final long SLICE_NANOS = 1_000_000;
  static final long STALL_NANOS = 100_000_000;

  private final int slots;
  private final int maxPaused;
  private final int maxQueued;
  private final Share node = new Share(null, "node");
  private final NavigableSet<Turn> expiring = new TreeSet<>(Turn.EXPIRY_ORDER);
  private long nextOrder;
  private long progressNanos;
  private int running;

  /**
   * Creates an idle scheduler.
   *
   * @param maxPaused the limit on paused tasks, at which the running ones yield only to those
   * @param maxQueued the limit on the waiting tasks of a sole tenant
   */
  ReadScheduler(int slots, int maxPaused, int maxQueued) {
    this.slots = slots;
    this.maxPaused = maxPaused;
    this.maxQueued = maxQueued;
  }

  /** Returns the turn of a task, which must be passed to {@link #admit}. */
  Turn open(ReadTask task, long nowNanos) {
    return new Turn(task, nextOrder++, nowNanos, openShare(task.ticket()));
  }

  /** Starts or queues a task, and returns {@code null}; or returns why it is rejected. */
  @Nullable Refusal admit(Turn turn) {
    if (running < slots) {
      start(turn, turn.submittedNanos);
      return null;
    }
    if (turn.task.mayBeRejected()) {
      var refusal = check(turn);
      if (refusal != null) {
        turn.tenant.close();
        return refusal;
      }
      turn.tenant.backlog.add(turn.submittedNanos);
      expiring.add(turn);
    }
    enqueue(turn);
    return null;
  }

  private @Nullable Refusal check(Turn turn) {
    long leftNanos = turn.task.expiresAtNanos() - turn.submittedNanos;
    if (leftNanos <= 0) {
      return Refusal.EXPIRED;
    }
    if (turn.tenant.pressure() >= maxQueued) {
      return Refusal.FULL;
    }
    // A read that started at the end of its timeout would only waste its work.
    boolean isLate = turn.tenant.backlog.expectedWaitNanos(turn.submittedNanos) > leftNanos / 4 * 3;
    return isLate && isNew(turn.task) ? Refusal.LATE : null;
  }

  private static boolean isNew(ReadTask task) {
    return task.kind() == ReadTask.Kind.READ && !task.ticket().hasStarted;
  }

  /** Ends a task. Returns the task that takes its slot, if any. */
  @Nullable Turn finish(Turn turn, long usedNanos, long nowNanos) {
    charge(turn, usedNanos, nowNanos);
    turn.tenant.close();
    running--;
    return startNext(nowNanos);
  }

  /**
   * Ends a slice of a running task. Returns the task that runs next: this one, or else it is
   * paused. Returns {@code null} if it had no slot to pass on.
   */
  @Nullable Turn offer(Turn turn, long usedNanos, long nowNanos) {
    charge(turn, usedNanos, nowNanos);
    // A task without a slot has none to pass on, so only this check limits such pauses.
    if (node.waiting() == 0 || (running > slots && node.paused() >= maxPaused)) {
      return turn;
    }
    turn.state = Turn.State.PAUSED;
    turn.tenant.addPaused(1);
    running--;
    enqueue(turn);
    return startNext(nowNanos);
  }

  /** Resumes a paused task if the running ones have stalled, and returns whether it did. */
  boolean resumeIfStalled(Turn turn, long nowNanos) {
    if (turn.state != Turn.State.PAUSED || nowNanos - progressNanos < STALL_NANOS) {
      return false;
    }
    dequeue(turn);
    start(turn, nowNanos);
    return true;
  }

  /**
   * Starts a task without a slot, if no running task has ended a slice for {@code stallNanos}. It
   * is the next one of a tenant that has none running. At most twice as many tasks as slots run so.
   */
  @Nullable Turn startIfStalled(long stallNanos, long nowNanos) {
    if (node.waiting() == 0 || running >= 2 * slots || nowNanos - progressNanos < stallNanos) {
      return null;
    }
    var turn = node.findOfIdleTenant();
    return turn == null ? null : take(turn, nowNanos);
  }

  /** Charges a running task to another ticket from now on, unless it would overtake any task. */
  boolean tryReassign(Turn turn, ReadTicket ticket) {
    if (node.waiting() > 0) {
      return false;
    }
    turn.tenant.close();
    turn.tenant = openShare(ticket);
    return true;
  }

  /** A task that was removed from the queue. */
  record Dropped(ReadTask task, Refusal refusal) {}

  /** Removes the queued tasks whose deadlines have passed. */
  List<Dropped> expire(long nowNanos) {
    var dropped = new ArrayList<Dropped>();
    while (!expiring.isEmpty() && nowNanos - expiring.first().task.expiresAtNanos() > 0) {
      var turn = expiring.removeFirst();
      dequeue(turn);
      turn.tenant.backlog.drop();
      turn.tenant.close();
      // A peer's task may have waited only for other parts of its own request.
      boolean isLate = isNew(turn.task) && turn.task.ticket().origin == ReadTicket.Origin.CLIENT;
      dropped.add(new Dropped(turn.task, isLate ? Refusal.LATE : Refusal.EXPIRED));
    }
    return dropped;
  }

  int running() {
    return running;
  }

  /** Returns the number of queued and paused tasks. */
  int waiting() {
    return node.waiting();
  }

  /** Returns the number of collections for which the scheduler holds any state. */
  int collections() {
    return node.children();
  }

  private Share openShare(ReadTicket ticket) {
    return node.open(ticket.collection).open(ticket.tenant.keys()).open(ticket.tenant.values());
  }

  private void charge(Turn turn, long usedNanos, long nowNanos) {
    progressNanos = nowNanos;
    if (node.waiting() > 0) {
      turn.tenant.charge(usedNanos);
    }
  }

  private @Nullable Turn startNext(long nowNanos) {
    return running >= slots || node.waiting() == 0 ? null : take(node.next(maxPaused), nowNanos);
  }

  private Turn take(Turn turn, long nowNanos) {
    dequeue(turn);
    if (expiring.remove(turn)) {
      turn.tenant.backlog.start(nowNanos);
    }
    start(turn, nowNanos);
    return turn;
  }

  private void start(Turn turn, long nowNanos) {
    if (turn.state == Turn.State.PAUSED) {
      turn.tenant.addPaused(-1);
    }
    turn.state = Turn.State.RUNNING;
    turn.task.ticket().hasStarted = true;
    progressNanos = nowNanos;
    running++;
  }

  private static void enqueue(Turn turn) {
    turn.tenant.turns.add(turn);
    turn.tenant.addWaiting(1);
  }

  private static void dequeue(Turn turn) {
    turn.tenant.turns.remove(turn);
    turn.tenant.addWaiting(-1);
  }
}
