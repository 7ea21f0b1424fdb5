package io.sampo.node.cli.admin;

import io.sampo.node.cli.admin.CollectionReplicaPlacement.Replica;
import java.util.List;
import java.util.function.Predicate;

/** Predicts the consequences of draining a peer. Has no side effects. */
public record PeerDrainPreflightCheck(ClusterReport cluster, ClusterReport.Peer peer) {
  /**
   * Returns the peers that will remain after this peer and all peers already being drained are
   * removed.
   */
  public List<ClusterReport.Peer> remaining() {
    return cluster.peers().stream()
        .filter(other -> other.id() != peer.id() && !other.draining())
        .toList();
  }

  /** Returns true if a majority of the voters is up, both before and after the removal. */
  public boolean keepsQuorum() {
    return ClusterHealthRules.hasQuorum(cluster.peers())
        && ClusterHealthRules.hasQuorum(remaining());
  }

  /**
   * Returns the collections whose data cannot be moved off the peer to be drained. This happens if
   * the peer is down and holds the only readable replica of a shard.
   */
  public List<String> stranded() {
    return peer.up()
        ? List.of()
        : collectionsWith(
            shard -> shard.stream().filter(Replica::servesReads).allMatch(this::isOnPeer));
  }

  /**
   * Returns the collections that would lose a replica, because too few peers would remain to hold
   * all replicas of a shard.
   */
  public List<String> losingReplicas() {
    int peers = remaining().size();
    return collectionsWith(shard -> shard.size() > peers);
  }

  private List<String> collectionsWith(Predicate<List<Replica>> condition) {
    var matches = condition.and(shard -> shard.stream().anyMatch(this::isOnPeer));
    return cluster.collections().stream()
        .filter(collection -> ClusterHealthRules.shards(collection.layout()).anyMatch(matches))
        .map(ClusterReport.CollectionReport::name)
        .toList();
  }

  private boolean isOnPeer(Replica replica) {
    return replica.peerId() == peer.id();
  }
}
