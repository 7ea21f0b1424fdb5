package io.sampo.storage.filter;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.shard.Deadline;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/** The row under test by a filter. Its payload is loaded lazily, at most once. Not thread-safe. */
final class FilterRowCursor {
  /** Payload bytes that a filter scans between two timeout checks: a few milliseconds of work. */
  private static final long WORK_PER_CHECK = 1 << 18;

  private final FilterableSegment rows;
  private final Deadline deadline;
  private long work;
  private long tests;
  private final IntFunction<Payload> payloads;
  private int number = -1;
  private byte @Nullable [] payload;

  FilterRowCursor(FilterableSegment rows, IntFunction<Payload> payloads, Deadline deadline) {
    this.rows = rows;
    this.deadline = deadline;
    this.payloads = payloads;
  }

  void moveTo(int row) {
    if (row != number) {
      number = row;
      payload = null;
    }
  }

  /** Counts payload bytes about to be scanned, and checks the read's deadline every 256 KiB. */
  void addWork(long amount) {
    work += amount;
    if (work >= WORK_PER_CHECK) {
      work = 0;
      deadline.check();
    }
  }

  Deadline deadline() {
    return deadline;
  }

  boolean isIn(RoaringBitmap bitmap) {
    tests++;
    return bitmap.contains(number);
  }

  /** Returns how often a clause has looked for a row in a bitmap, or at its payload. */
  long tests() {
    return tests;
  }

  PointId id() {
    return rows.id(number);
  }

  boolean hasVector(String name) {
    return rows.hasVector(number, name);
  }

  byte[] payload() {
    tests++;
    byte[] fetched = payload;
    if (fetched == null) {
      fetched = payloads.apply(number).cbor();
      payload = fetched;
    }
    return fetched;
  }
}
