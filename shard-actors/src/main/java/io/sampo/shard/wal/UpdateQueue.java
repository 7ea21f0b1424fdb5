package io.sampo.shard.wal;

import io.sampo.storage.model.Rejection;
import java.util.ArrayDeque;
import java.util.List;

/**
 * A bounded FIFO queue of updates waiting to be written to the WAL. Any thread may add updates. The
 * replica's actor removes them in batches, so all updates that arrive during one WAL write share
 * the next write. If the queue is full, a new update fails immediately.
 */
public final class UpdateQueue {
  /**
   * The maximum number of queued updates. Clients that wait for their responses stay far below this
   * limit.
   */
  static final int MAX_UPDATES = 10_000;

  /** Queue capacity in bytes: room for eight requests of the default maximum size. */
  public static final long MAX_BYTES = 256L << 20;

  /** Size limit of one group commit, well below the journal's maximum write size. */
  public static final long MAX_GROUP_BYTES = 16L << 20;

  static final int MAX_GROUP_UPDATES = 512;

  private final ArrayDeque<PendingUpdate> waiting = new ArrayDeque<>();
  private long bytes;
  private boolean signalled;
  private boolean suspended;
  private long vectorVersion;

  /**
   * Enqueues the update, or fails it if the queue is full. Returns true if the caller must wake the
   * replica's actor.
   */
  public synchronized boolean offer(PendingUpdate update) {
    if (update.bytes() > MAX_BYTES) {
      update.fail(
          new Rejection.BadRequest(
              "this update takes about %d MiB for one shard, more than %d: send it in parts"
                  .formatted(update.bytes() >> 20, MAX_BYTES >> 20)));
      return false;
    }
    if (waiting.size() >= MAX_UPDATES || bytes + update.bytes() > MAX_BYTES) {
      update.fail(
          new Rejection.ShardUnavailable(
              "too many updates wait to be written (limit: %d, or %d MiB)"
                  .formatted(MAX_UPDATES, MAX_BYTES >> 20)));
      return false;
    }
    waiting.addLast(update);
    bytes += update.bytes();
    boolean first = !signalled;
    signalled = true;
    return first;
  }

  /** Removes the next {@linkplain UpdateGroup group} of updates for one WAL write. */
  public synchronized List<PendingUpdate> takeGroup() {
    var group = new UpdateGroup();
    while (hasNext() && group.add(waiting.getFirst())) {
      bytes -= waiting.removeFirst().bytes();
    }
    signalled = !waiting.isEmpty();
    return group.updates();
  }

  /**
   * Returns true if updates are still queued. In that case the actor must poll again, because it
   * will get no further notification.
   */
  public synchronized boolean hasMore() {
    signalled = !waiting.isEmpty();
    return hasNext();
  }

  private boolean hasNext() {
    return !suspended
        && !waiting.isEmpty()
        && waiting.getFirst().terms().tag().vectorVersion() <= vectorVersion;
  }

  /** Sets the replica's version of the vectors. An update of a later one blocks the queue. */
  public synchronized void admitUpTo(long version) {
    vectorVersion = version;
  }

  /** Removes an update that is still queued and has too late a version, and returns true if so. */
  public synchronized boolean removeIfEarly(PendingUpdate update) {
    boolean isEarly =
        update.terms().tag().vectorVersion() > vectorVersion && waiting.remove(update);
    if (isEarly) {
      bytes -= update.bytes();
    }
    return isEarly;
  }

  /** While the queue is suspended, updates wait for the replica's next actor. */
  public synchronized void setSuspended(boolean suspended) {
    this.suspended = suspended;
  }

  public synchronized int size() {
    return waiting.size();
  }

  /** Fails all queued updates. */
  public void failAll(Rejection rejection) {
    List<PendingUpdate> all;
    synchronized (this) {
      all = List.copyOf(waiting);
      waiting.clear();
      bytes = 0;
      signalled = false;
    }
    all.forEach(update -> update.fail(rejection));
  }
}
