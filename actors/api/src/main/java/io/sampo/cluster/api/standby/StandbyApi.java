package io.sampo.cluster.api.standby;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Follows another cluster, and serves those that follow this one. Stages fail with a {@link
 * RejectedException}.
 */
public interface StandbyApi {
  /** One collection's content on both sides, with summaries of its digests. */
  record Comparison(
      boolean equal,
      long pointsCount,
      String digest,
      long sourcePointsCount,
      String sourceDigest) {}

  CompletionStage<StandbyStatus> status();

  /**
   * Starts following a remote's collections or aliases, all if none is named, or changes what is
   * followed.
   */
  CompletionStage<Boolean> follow(String remote, List<String> collections);

  /** Makes a local collection a copy of the remote's of that name, whatever points it has. */
  CompletionStage<Boolean> overwrite(String collection);

  /** Swaps roles with the remote. Completes when this cluster accepts writes. */
  CompletionStage<Boolean> switchOver();

  /** Makes all collections writable, without the remote. */
  CompletionStage<Boolean> promote();

  /** Reads all points of a followed collection on both sides. */
  CompletionStage<Comparison> compare(String collection);

  /**
   * Responds to a standby's request with JSON.
   *
   * @param mayChange whether the caller has full access
   */
  CompletionStage<byte[]> serve(byte[] request, boolean mayChange, Reservation memory);
}
