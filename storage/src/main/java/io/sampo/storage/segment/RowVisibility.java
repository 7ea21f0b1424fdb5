package io.sampo.storage.segment;

import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Tracks which rows of a segment are visible to clients; see {@link DeferredPoints}. Writer thread
 * only.
 */
public final class RowVisibility {
  private long[] maxBytes = {};
  private int bound = Integer.MAX_VALUE;
  private int deferred;
  private final RoaringBitmap former = new RoaringBitmap();

  /** Cached copy for views, cleared on every change. */
  private @Nullable RoaringBitmap published;

  /** Number of superseded rows that are still visible, published to other threads. */
  private volatile int formerCount;

  /** Sets, per slot, the vector bytes above which new rows are deferred. */
  public void limit(long[] bytes) {
    maxBytes = bytes.clone();
  }

  /**
   * Starts deferring if a batch of {@code rows} exceeds a limit. Its vectors are already written.
   */
  void adding(Segment segment, int rows) {
    if (bound < Integer.MAX_VALUE) {
      return;
    }
    for (int slot = 0; slot < maxBytes.length; slot++) {
      var vectors = segment.vectors(slot);
      long beyond = (vectors.bytes() - maxBytes[slot]) / vectors.averageBytes();
      if (beyond > 0) {
        bound = Math.min(bound, segment.rowCount() + (int) Math.max(0, rows - beyond));
      }
    }
  }

  /** Returns the first deferred row. */
  public int bound() {
    return bound;
  }

  /** Returns the number of live deferred rows. */
  public int deferred() {
    return deferred;
  }

  void countDeferred(int more) {
    deferred += more;
  }

  /** Makes a superseded row visible to clients. */
  void show(int row) {
    former.add(row);
    formerChanged();
  }

  /** Reverts {@link #show}. */
  void hide(int row) {
    former.remove(row);
    formerChanged();
  }

  private void formerChanged() {
    published = null;
    formerCount = former.getCardinality();
  }

  /** Returns the superseded rows that are still visible, or {@code null} if there are none. */
  public @Nullable RoaringBitmap former() {
    if (published == null && !former.isEmpty()) {
      published = former.clone();
    }
    return published;
  }

  /** Returns the number of superseded rows that are still visible. Thread-safe. */
  public int formerCount() {
    return formerCount;
  }

  /** Stops deferring rows. */
  void release() {
    maxBytes = new long[0];
    bound = Integer.MAX_VALUE;
    deferred = 0;
  }
}
