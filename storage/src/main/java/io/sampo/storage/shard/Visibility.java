package io.sampo.storage.shard;

/**
 * How far clients can read a replica's data; {@code prevent_unoptimized} hides points until they
 * are indexed. The operation numbers are comparable only within one replica.
 *
 * @param applied the last applied operation
 * @param visible the last operation up to which no point is deferred
 */
public record Visibility(long applied, long visible) {
  /** Nothing is deferred. */
  public static final Visibility ALL = new Visibility(0, 0);

  /** Some points are deferred, and it is not known since when. */
  public static final Visibility UNKNOWN = new Visibility(Long.MAX_VALUE, 0);

  /** Whether everything that the replica had applied at that earlier moment can be read now. */
  public boolean covers(Visibility earlier) {
    return visible >= Math.min(applied, earlier.applied);
  }
}
