package io.sampo.storage.shard;

import io.sampo.storage.io.Hold;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.ReplicatedPoint;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A point-in-time view of a shard on this node. Reads never block writers. */
public interface LocalShardReader extends ShardReader {

  /**
   * Runs a read synchronously and throws on error. Call it on a read thread, or from an update that
   * depends on the result.
   */
  <A> A readSync(ShardReadRequest.SingleThreaded<A> request, Deadline deadline);

  /**
   * Returns a view that includes the points that {@code prevent_unoptimized} hides from clients.
   * Updates use this view.
   */
  default LocalShardReader stored() {
    return this;
  }

  /**
   * Returns a view in which expired points do not exist, except for the reads that replicas copy
   * and compare: {@code ReadPointStates} and {@code ComputeDigest}. Cheap.
   */
  default LocalShardReader withoutExpired(ExpiryCutoff cutoff) {
    return this;
  }

  /** Returns the payload field by which this view hides expired points, if it does. */
  default Optional<JsonPath> expiryField() {
    return Optional.empty();
  }

  /**
   * Returns tombstones for up to {@code limit} stored points that have expired. Each overrides the
   * version in this view, and no write that follows it.
   */
  default List<ReplicatedPoint> tombstonesOfExpired(
      ExpiryCutoff cutoff, int limit, Deadline deadline) {
    return List.of();
  }

  /** Returns the means to repeat searches of this vector, or empty if it has none. */
  default Optional<RecallProbe> recallProbe(String vector) {
    return Optional.empty();
  }

  /** Returns how far client reads lag behind applied operations. Cheap and thread-safe. */
  default WriteVisibilityWatermark visibility() {
    return WriteVisibilityWatermark.ALL;
  }

  /**
   * Holds the files of an engine's view for one read, or returns {@code null} if they are gone. The
   * readers that a replica gives out do this themselves.
   */
  default @Nullable Hold tryEnter() {
    return Hold.NONE;
  }

  /** Like {@link #tryEnter}, to keep the view between reads. Delays no file of a later view. */
  default @Nullable Hold tryKeep() {
    return Hold.NONE;
  }
}
