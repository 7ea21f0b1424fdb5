package io.sampo.cluster.replication;

import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A client's update of one point, with everything that became of it. */
final class ClientWrite {
  static final long NEVER = Long.MAX_VALUE;

  /**
   * An operation that a leader made of the update. There should be at most one.
   *
   * @param index the catalog index that the leader had applied
   * @param alone whether the leader was cut off from the majority, in a shard that allows that
   */
  record Run(ReplicaId shard, Stamp stamp, long index, boolean alone, long nanos) {}

  final PointId point;
  final UpdateRequest request;
  final UpdateOptions options;
  final long begunNanos;
  final List<Run> runs = new ArrayList<>();

  /** Completes with the first success: false if a condition failed or the point was missing. */
  final CompletableFuture<Boolean> outcome = new CompletableFuture<>();

  long acknowledgedNanos = NEVER;

  /** The time of the latest response, or {@link #NEVER} while a request has none. */
  long endedNanos = NEVER;

  /** True if it was acknowledged by a peer without a majority, which other replicas may lack. */
  boolean alone;

  /** Called at the first success. */
  Runnable listener = () -> {};

  /** Creates the write; {@code point} must be the instance in the request, and in no other. */
  ClientWrite(PointId point, UpdateRequest request, UpdateOptions options, long begunNanos) {
    this.point = point;
    this.request = request;
    this.options = options;
    this.begunNanos = begunNanos;
  }

  boolean isDelete() {
    return request instanceof UpdateRequest.Delete;
  }

  boolean isAcknowledged() {
    return acknowledgedNanos != NEVER;
  }

  /** Returns the run that an acknowledgement stands for: the latest with most in-sync copies. */
  Run acknowledgedRun(SimulatedCluster cluster) {
    return runs.reversed().stream()
        .max(
            Comparator.comparingLong(run ->
                cluster.peers().stream()
                    .filter(peer -> peer.has(run.shard(), run.stamp()))
                    .flatMap(peer ->
                        cluster
                            .consensus()
                            .collection()
                            .stateAt(peer.id(), run.shard().shard())
                            .stream())
                    .filter(ReplicaState::mayLeadWrites)
                    .count()))
        .orElseThrow(() -> new AssertionError("nobody stamped the " + this));
  }

  /** Returns true if the replica has logged one of the runs. */
  boolean isOn(SimulatedPeer peer) {
    return runs.stream().anyMatch(run -> peer.has(run.shard(), run.stamp()));
  }

  /** Returns true if the peer has logged one of the runs, even in a replica that is gone. */
  boolean hasReached(SimulatedPeer peer) {
    return isOn(peer) || runs.stream().anyMatch(run -> peer.disk().hasEverLogged(run.stamp()));
  }

  /**
   * Returns true if the operation was made of this update. Forwarded writes are not serialized
   * here, so it has the same instance of the payload or id.
   */
  @SuppressWarnings("ReferenceEquality") // equal ids belong to different writes
  boolean isSourceOf(UpdateOperation operation) {
    if (request instanceof UpdateRequest.Upsert upsert) {
      return operation instanceof UpdateOperation.Upsert(var points)
          && points.getFirst() == upsert.points().getFirst();
    }
    if (request instanceof UpdateRequest.SetPayload set) {
      return operation instanceof UpdateOperation.PutPayloadKeys(var edits)
          ? edits.getFirst().id() == point && set.key() != null
          : operation instanceof UpdateOperation.SetPayload logged
              && logged.payload() == set.payload();
    }
    return operation instanceof UpdateOperation.DeletePoints(var ids)
        && (ids.getFirst() == point || request.hasCondition());
  }

  @Override
  public String toString() {
    return "%s%s of %s begun at %d ms (%s%s%s), stamped %s"
        .formatted(
            request.hasCondition() ? "conditional " : "",
            request.getClass().getSimpleName(),
            point,
            begunNanos / 1_000_000,
            options.write().ordering(),
            options.write().await() ? "" : ", no wait",
            options.idempotencyKey() == null ? "" : ", with a key",
            runs.stream()
                .map(run -> "by %s at %d ms".formatted(run.stamp().peer(), run.nanos() / 1_000_000))
                .toList());
  }
}
