package io.sampo.shard.replication;

import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.WalDelta;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Client for the replicas on other peers. Thread-safe and non-blocking. */
public interface ReplicaClient {
  /**
   * Sends operations to each of the peers.
   *
   * @param await whether progress is reported until they are applied, or only until they are logged
   * @return for each operation, its progress at each peer; a stage fails with a {@code
   *     RejectedException} if the replica rejected it, and with another exception if the outcome is
   *     unknown
   */
  List<List<RemoteWriteCompletionFutures>> send(
      List<PeerId> peers,
      ReplicaId replica,
      List<OperationLogged> operations,
      boolean await,
      Duration limit);

  /**
   * The response to a catch-up request.
   *
   * @param yours the state of the requesting peer's replica as the responding peer sees it
   * @param index the metadata index that the responding peer had applied
   */
  record DeltaResponse(WalDelta missing, Optional<ReplicaState> yours, long index) {}

  /** Requests the operations of that peer's replica that are not in {@code known}. */
  CompletionStage<DeltaResponse> missing(
      PeerId peer, ReplicaId replica, VersionVector known, long maxBytes, Duration limit);

  /**
   * A replica's version vector and latest timestamp. Any later read of that replica includes all
   * operations in the vector.
   *
   * @param index the metadata index that its peer had applied afterwards
   */
  record ReplicaVersion(VersionVector versionVector, long latestHlt, long index) {}

  /** Requests the replica's version vector. */
  CompletionStage<ReplicaVersion> version(PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Requests the replica's version vector once its peer has applied the metadata up to {@code
   * index}. The replica then logs no further operation that those metadata forbid.
   */
  CompletionStage<ReplicaVersion> fence(PeerId peer, ReplicaId replica, long index, Duration limit);

  /** Completes when that peer's replica serves no more reads. Its disk need not respond. */
  CompletionStage<Void> withdraw(PeerId peer, ReplicaId replica, Duration limit);

  /** Requests the replica's receipts. */
  CompletionStage<Receipts> receipts(PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Makes that peer's replica catch up from this peer's WAL.
   *
   * @return whether the WAL held all missing operations
   */
  CompletionStage<Boolean> requestCatchUp(PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Asks the in-sync replica on {@code peer} to fetch the next points from the local replica and
   * merge them by last-write-wins. The caller repeats the request until the result is true.
   *
   * @param number an id that is the same in all calls of one merge and larger in the next merge
   */
  CompletionStage<Boolean> join(PeerId peer, ReplicaId replica, long number, Duration limit);

  /**
   * Asks {@code peer} to delete the points that the shard no longer owns after a resharding. The
   * deletions apply to all replicas.
   *
   * @return true if no such points remain
   */
  CompletionStage<Boolean> clean(PeerId peer, ReplicaId replica, Duration limit);

  /**
   * Requests up to {@code most} points of that peer's replica, in id order. An empty page is the
   * last.
   *
   * @param after the last id of the previous page, or {@code null} for the first
   */
  CompletionStage<List<ReplicatedPoint>> page(
      PeerId peer, ReplicaId replica, @Nullable PointId after, int most, Duration limit);
}
