package io.sampo.storage.segment;

import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Tracks which rows of a segment are hidden from clients until indexed, and which superseded rows
 * stay visible in their place. Writer thread only.
 */
public final class UnindexedRowVisibility {
  private long[] maxBytes = {};
  private int bound = Integer.MAX_VALUE;
  private int deferred;
  private final RoaringBitmap former = new RoaringBitmap();

  /**
   * A cached copy, for readers, of the superseded rows that are still visible. Cleared on every
   * change.
   */
  private @Nullable RoaringBitmap published;

  /** Number of superseded rows that are still visible, published to other threads. */
  private volatile int formerCount;

  /** Sets a size limit for each vector field. Rows written beyond it are hidden until indexed. */
  public void limit(long[] bytes) {
    maxBytes = bytes.clone();
  }

  /**
   * Starts hiding new rows from clients if the latest batch took the segment's unindexed vectors
   * over their size limit. {@code rows} is the number of rows in that batch.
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

  /** Returns the first row that is hidden until indexed, or {@code Integer.MAX_VALUE}. */
  public int bound() {
    return bound;
  }

  /** Returns the number of live rows that are hidden from clients until indexed. */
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

  /** Hides a superseded row from clients again. */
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

  /** Makes all rows that were hidden until indexed visible, and stops hiding new ones. */
  void release() {
    maxBytes = new long[0];
    bound = Integer.MAX_VALUE;
    deferred = 0;
  }
}
