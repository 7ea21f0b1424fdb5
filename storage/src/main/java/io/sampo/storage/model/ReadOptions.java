package io.sampo.storage.model;

import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Which replicas a read asks, and how long it may take ({@code null} = the server's limit).
 *
 * @param affinity reads with the same text ask the same replica of a shard while they can
 * @param readable collections that the client may read, {@code null} = all
 * @param usage is told what it takes; {@code null} = nobody asks
 * @param memory the reservation of the request, for scratch space and the response
 */
public record ReadOptions(
    @Nullable Consistency consistency,
    @Nullable Duration timeout,
    @Nullable String affinity,
    @Nullable Set<String> readable,
    @Nullable UsageAccount usage,
    Reservation memory) {
  /** Header of both protocols that has the affinity. */
  public static final String AFFINITY_HEADER = "x-qdrant-route-affinity";

  public static final ReadOptions DEFAULT = new ReadOptions(null, null);

  /** For whoever may read everything, without affinity. */
  public ReadOptions(@Nullable Consistency consistency, @Nullable Duration timeout) {
    this(consistency, timeout, null, null);
  }

  /** Without an account. */
  public ReadOptions(
      @Nullable Consistency consistency,
      @Nullable Duration timeout,
      @Nullable String affinity,
      @Nullable Set<String> readable) {
    this(consistency, timeout, affinity, readable, null, Reservation.UNLIMITED);
  }

  /** The same, of which that account is told, if there is one. */
  public ReadOptions chargedTo(@Nullable UsageAccount account) {
    return account == null
        ? this
        : new ReadOptions(consistency, timeout, affinity, readable, account.open(), memory);
  }

  /** The same options for a read that reserves its memory from {@code reservation}. */
  public ReadOptions reserving(Reservation reservation) {
    return new ReadOptions(consistency, timeout, affinity, readable, usage, reservation);
  }

  /** Refuses what names another collection that the client may not read. */
  public void checkLookup(String collection) {
    if (readable != null && !readable.contains(collection)) {
      throw new RefusedException(
          new Refusal.Forbidden("Access to collection " + collection + " is required"));
    }
  }

  /** How many replicas must agree. */
  public sealed interface Consistency {
    /** That many. */
    record Factor(long replicas) implements Consistency {}

    /** A named level. */
    record Level(Name name) implements Consistency {}

    /** Levels by name. */
    enum Name {
      MAJORITY,
      QUORUM,
      ALL
    }
  }
}
