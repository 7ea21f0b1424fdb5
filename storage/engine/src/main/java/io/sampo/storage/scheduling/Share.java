package io.sampo.storage.scheduling;

import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The thread time that the node, a collection, a set of its shard keys or a {@link Tenant} has
 * used. Shares form a tree of these four levels, and one exists only while it has tasks.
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
  private final Set<Share> pausedChildren = new HashSet<>();
  private long nextOrder;
  private long usedNanos = -CREDIT_NANOS;
  private long clockNanos;
  private int tasks;
  private int waiting;
  private int paused;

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

  /** Counts a waiting task that begins (1) or ceases (-1) to be paused. */
  void addPaused(int change) {
    paused += change;
    if (parent == null) {
      return;
    }
    if (paused == 0) {
      parent.pausedChildren.remove(this);
    } else {
      parent.pausedChildren.add(this);
    }
    parent.addPaused(change);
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

  /**
   * Returns the task below this share that goes next. One must be waiting.
   *
   * <p>Each paused task counts against {@code maxPaused} once at every level. A share that is over
   * this limit resumes a task instead of starting one. So a share with many children leaves room
   * for its siblings, and the total stays within the limit.
   */
  Turn next(int maxPaused) {
    if (children.isEmpty()) {
      return turns.first();
    }
    var child =
        paused > Math.max(0, maxPaused)
            ? Collections.min(pausedChildren, LEAST_USED)
            : waitingChildren.first();
    clockNanos = Math.max(clockNanos, child.usedNanos);
    return child.next(maxPaused - paused);
  }

  /** Returns the first waiting task below this share whose tenant has none running. */
  @Nullable Turn findOfIdleTenant() {
    if (children.isEmpty()) {
      return tasks == waiting ? turns.first() : null;
    }
    for (var child : waitingChildren) {
      var turn = child.findOfIdleTenant();
      if (turn != null) {
        return turn;
      }
    }
    return null;
  }

  int paused() {
    return paused;
  }

  int waiting() {
    return waiting;
  }

  /**
   * Returns a weighted mean of the waiting tasks of this tenant and of the shares above it. A
   * tenant that is at a limit on this mean leaves its siblings below it, and so does any share
   * above.
   */
  long pressure() {
    var keys = Objects.requireNonNull(parent);
    var collection = Objects.requireNonNull(keys.parent);
    var node = Objects.requireNonNull(collection.parent);
    return (waiting + keys.waiting + 2L * (collection.waiting + node.waiting)) / 6;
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
