package io.sampo.storage.scheduling;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The thread time that the node, a collection or a tenant has used. Shares form a tree of these
 * three levels, and one exists only while it has tasks.
 *
 * <p>The child that has used least goes next. Its use is measured against the parent's
 * <em>clock</em>, which follows the children that keep the threads busy, as in start-time fair
 * queueing (Goyal, Vin and Cheng, 1996). A child is never far behind the clock, so idle time earns
 * nothing.
 */
final class Share {
  /** How far a child may be behind the clock, and so how long a newcomer runs without a pause. */
  static final long CREDIT_NANOS = 3_000_000;

  private static final Comparator<Share> LEAST_USED =
      Comparator.<Share>comparingLong(share -> share.usedNanos)
          .thenComparingLong(share -> share.order);

  /** The waiting tasks of a tenant. */
  final NavigableSet<Turn> turns = new TreeSet<>(Turn.QUEUE_ORDER);

  final Backlog backlog = new Backlog();

  private final @Nullable Share parent;
  private final Object key;
  private final long order;
  private final Map<Object, Share> children = new HashMap<>();
  private final NavigableSet<Share> waitingChildren = new TreeSet<>(LEAST_USED);
  private long nextOrder;
  private long usedNanos = -CREDIT_NANOS;
  private long clockNanos;
  private int tasks;
  private int waiting;

  Share(@Nullable Share parent, Object key) {
    this.parent = parent;
    this.key = key;
    order = parent == null ? 0 : parent.nextOrder++;
  }

  /** Adds a task to a child, which exists until all its tasks are {@linkplain #close closed}. */
  Share open(Object childKey) {
    var child = children.computeIfAbsent(childKey, _ -> new Share(this, childKey));
    child.tasks++;
    return child;
  }

  void close() {
    if (parent != null) {
      if (--tasks == 0) {
        parent.children.remove(key);
      }
      parent.close();
    }
  }

  /** Counts a task that begins (1) or ceases (-1) to wait. */
  void addWaiting(int change) {
    waiting += change;
    if (parent == null) {
      return;
    }
    if (waiting == 0) {
      parent.waitingChildren.remove(this);
    } else if (waiting == change) {
      catchUp();
      parent.waitingChildren.add(this);
    }
    parent.addWaiting(change);
  }

  void charge(long nanos) {
    if (parent == null) {
      return;
    }
    parent.waitingChildren.remove(this);
    catchUp();
    usedNanos += nanos;
    if (waiting > 0) {
      parent.waitingChildren.add(this);
    }
    // The clock also moves by a little less than the children's mean use. Otherwise a stream of
    // newcomers would stop it, and starve a child that stays.
    parent.clockNanos += nanos / (parent.children.size() + 1);
    parent.charge(nanos);
  }

  /** Returns the child whose task goes next. One must be waiting. */
  Share next() {
    var child = waitingChildren.first();
    clockNanos = Math.max(clockNanos, child.usedNanos);
    return child;
  }

  int waiting() {
    return waiting;
  }

  /** Returns the sum of the waiting tasks of this share and of each share above it. */
  long pressure() {
    return waiting + (parent == null ? 0 : parent.pressure());
  }

  int children() {
    return children.size();
  }

  private void catchUp() {
    if (parent != null) {
      usedNanos = Math.max(usedNanos, parent.clockNanos - CREDIT_NANOS);
    }
  }
}
