package io.sampo.cluster.api.cluster;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The cluster management operations for operators. Thread-safe. Stages fail with a {@code
 * RejectedException}, and a standalone node rejects operations that need a cluster. Timeouts
 * default to ten seconds.
 */
public interface ClusterApi {
  /** Returns the cluster status as this peer sees it, or empty on a standalone node. */
  Optional<ClusterStatus> status();

  /** Triggers a Raft snapshot of the metadata. */
  CompletionStage<Boolean> recover();

  /** Removes a peer permanently; with {@code force}, even if it hosts replicas. */
  CompletionStage<Boolean> removePeer(PeerId peer, boolean force, @Nullable Duration timeout);

  /**
   * Moves all replicas off a peer and then removes it. Idempotent.
   *
   * @return true if the peer was removed within the timeout; otherwise draining continues
   */
  CompletionStage<Boolean> drainPeer(PeerId peer, @Nullable Duration timeout);

  /** Cancels draining a peer, which retains its remaining replicas. */
  CompletionStage<Boolean> cancelDrain(PeerId peer);

  /** Returns the balancer's status and its planned repair and rebalancing steps. */
  CompletionStage<BalanceReport> plan();

  /** Sets the cluster-wide balancing mode; {@code null} restores each peer's configured mode. */
  CompletionStage<Boolean> balance(@Nullable BalanceMode auto);

  /** Returns the sorted keys of the free-form cluster metadata. */
  List<String> metadataKeys();

  /** Returns the value of a metadata key as JSON text. */
  Optional<String> metadata(String key);

  /**
   * Sets or removes a metadata key.
   *
   * @param json the value as JSON text; a Java or JSON {@code null} removes the key
   * @param wait true to respond only after this peer has applied the change
   */
  CompletionStage<Boolean> putMetadata(
      String key, @Nullable String json, boolean wait, @Nullable Duration timeout);

  /** Collects the telemetry of all peers. A peer that times out is listed as unresponsive. */
  CompletionStage<ClusterTelemetry> telemetry(int detailsLevel, @Nullable Duration timeout);

  /** Returns this peer's view of a collection's replicas and transfers. Works standalone too. */
  CompletionStage<CollectionClusterInfo> collection(String collection);

  /** Returns a hash of the points of each local shard, by shard id, for comparing replicas. */
  CompletionStage<Map<Integer, Digest>> digests(String collection);

  /** Waits up to the given time for this peer to become ready, and returns whether it is. */
  CompletionStage<Boolean> ready(Duration longest);
}
