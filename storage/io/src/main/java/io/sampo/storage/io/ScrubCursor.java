package io.sampo.storage.io;

/**
 * The progress and the rate limit of one pass over a {@link ScrubTarget}. A target numbers its
 * parts with <em>places</em>, which are not negative and stay the same across restarts, and
 * verifies them in ascending order. A small target needs no places. Not thread-safe.
 */
public final class ScrubCursor {
  /** Follows a pass and limits its rate. */
  public interface Pacer {
    /** Receives the next place and the bytes just verified. May sleep; returns false to stop. */
    boolean proceed(long place, long bytes);
  }

  private final long start;
  private final Pacer pacer;
  private long place;
  private boolean isStopped;

  /** Creates a cursor that continues a pass at the place {@code start}. */
  public ScrubCursor(long start, Pacer pacer) {
    this.start = start;
    this.place = start;
    this.pacer = pacer;
  }

  /** Returns a cursor for a whole pass at full speed. */
  public static ScrubCursor unpaced() {
    return new ScrubCursor(0, (_, _) -> true);
  }

  /** Returns the place of a part of a file or segment. Neither number may be negative. */
  public static long placeOf(int file, int part) {
    return (long) file << (Integer.SIZE - 1) | part;
  }

  /** Returns true if an earlier run of this pass has verified the place. */
  public boolean skips(long candidate) {
    return candidate < start;
  }

  /** Records that a place is verified, and then does what {@link #pace} does. */
  public boolean advance(long verified, long bytes) {
    place = verified + 1;
    return pace(bytes);
  }

  /** Waits as long as the rate limit requires for these bytes. Returns false to stop the pass. */
  public boolean pace(long bytes) {
    isStopped = isStopped || !pacer.proceed(place, bytes);
    return !isStopped;
  }

  public boolean isStopped() {
    return isStopped;
  }

  /** Returns the first place that is not verified yet. */
  public long place() {
    return place;
  }
}
