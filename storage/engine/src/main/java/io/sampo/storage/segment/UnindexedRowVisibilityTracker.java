package io.sampo.storage.segment;

import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * Tracks which rows of a segment are hidden from clients until indexed, and which superseded rows
 * stay visible in their place. Writer thread only.
 */
public final class UnindexedRowVisibilityTracker {
  private long[] maxBytes = {};
  private int bound = Integer.MAX_VALUE;
  private int deferred;
  private final RoaringBitmap former = new RoaringBitmap();

  /**
   * A read-only copy of the set of old row versions that clients still see. It is shared with
   * readers and discarded whenever the set changes.
   */
  private @Nullable RoaringBitmap published;

  /** Number of old row versions that clients see until their replacements are indexed. */
  private volatile int visibleSupersededCount;

  /** Sets a size limit for each vector field. Rows written beyond it are hidden until indexed. */
  public void limit(long[] bytes) {
    maxBytes = bytes.clone();
  }

  /**
   * Starts hiding new rows from clients if the latest batch took the segment's unindexed vectors
   * over their size limit. {@code rows} is the number of rows in that batch.
   */
  public void adding(Segment segment, int rows) {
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

  public void countDeferred(int more) {
    deferred += more;
  }

  /** Makes a superseded row visible to clients. */
  public void show(int row) {
    former.add(row);
    formerChanged();
  }

  /** Hides a superseded row from clients again. */
  public void hide(int row) {
    former.remove(row);
    formerChanged();
  }

  private void formerChanged() {
    published = null;
    visibleSupersededCount = former.getCardinality();
  }

  /**
   * Returns the rows that were overwritten but stay visible to clients until their new versions are
   * indexed ({@code prevent_unoptimized}). Returns {@code null} if there are none.
   */
  public @Nullable RoaringBitmap former() {
    if (published == null && !former.isEmpty()) {
      published = former.clone();
    }
    return published;
  }

  /**
   * Counts the old row versions that clients see until their replacements are indexed. Thread-safe.
   */
  public int visibleSupersededCount() {
    return visibleSupersededCount;
  }

  /** Makes all rows that were hidden until indexed visible. The limits still apply to new rows. */
  public void reveal() {
    bound = Integer.MAX_VALUE;
    deferred = 0;
  }
}
