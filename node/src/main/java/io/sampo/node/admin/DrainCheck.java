package io.sampo.node.admin;

import io.sampo.node.admin.CollectionLayout.Replica;
import java.util.List;
import java.util.function.Predicate;

/** Predicts the consequences of draining a peer. Has no side effects. */
public record DrainCheck(ClusterReport cluster, ClusterReport.Peer peer) {
  /** Returns the peers that remain when this and all running drains have finished. */
  public List<ClusterReport.Peer> remaining() {
    return cluster.peers().stream()
        .filter(other -> other.id() != peer.id() && !other.draining())
        .toList();
  }

  /** Returns true if a majority of the voters is up, both before and after the removal. */
  public boolean keepsQuorum() {
    return HealthRules.hasQuorum(cluster.peers()) && HealthRules.hasQuorum(remaining());
  }

  /**
   * Returns the collections that cannot be moved off this peer, because the peer is down and no
   * other peer has a readable replica of one of its shards.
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
        .filter(collection -> HealthRules.shards(collection.layout()).anyMatch(matches))
        .map(ClusterReport.CollectionReport::name)
        .toList();
  }

  private boolean isOnPeer(Replica replica) {
    return replica.peerId() == peer.id();
  }
}
