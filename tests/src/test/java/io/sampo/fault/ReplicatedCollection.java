package io.sampo.fault;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** A test collection with replicas on several peers of a cluster. */
record ReplicatedCollection(LocalCluster cluster, String name, int shards, int copies) {
  private static final Duration CREATE_LIMIT = Duration.ofSeconds(30);
  private static final Duration ACTIVE_LIMIT = Duration.ofMinutes(3);
  private static final Duration EQUAL_LIMIT = Duration.ofSeconds(60);
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(30);

  /** Creates a collection and waits until all of its replicas are Active. */
  static ReplicatedCollection create(LocalCluster cluster, int shards, int copies, int factor) {
    return create(cluster, shards, copies, factor, "null");
  }

  /** Creates the collection with the settings in {@code metadata}, which is JSON. */
  static ReplicatedCollection create(
      LocalCluster cluster, int shards, int copies, int factor, String metadata) {
    var collection = new ReplicatedCollection(cluster, cluster.newName(), shards, copies);
    awaitCreation(cluster, peer -> collection.ask(peer, factor, metadata, CREATE_LIMIT));
    collection.awaitActive();
    return collection;
  }

  /** Creates a collection that names nothing but its vectors. */
  static ReplicatedCollection createUnset(LocalCluster cluster) {
    var name = cluster.newName();
    var path = "/collections/" + name;
    var body =
        "{\"vectors\": {\"size\": %d, \"distance\": \"Euclid\"}}".formatted(PointReads.DIMENSION);
    awaitCreation(cluster, peer -> peer.send("PUT", path, Optional.of(body), CREATE_LIMIT));
    var params =
        cluster.await(
            "parameters",
            ACTIVE_LIMIT,
            () ->
                cluster.running().getFirst().get(path) instanceof RequestOutcome.Responded given
                        && given.isOk()
                    ? Optional.of(given.result().at("/config/params"))
                    : Optional.empty());
    var collection =
        new ReplicatedCollection(
            cluster,
            name,
            params.path("shard_number").asInt(),
            params.path("replication_factor").asInt());
    collection.awaitActive();
    return collection;
  }

  private static void awaitCreation(LocalCluster cluster, Function<Peer, RequestOutcome> create) {
    cluster.awaitTrue(
        "collection",
        HistoryRound.HANG_LIMIT,
        () -> {
          var response = create.apply(cluster.running().getFirst());
          int status = response instanceof RequestOutcome.Responded given ? given.status() : 0;
          if (status == 400 || status == 422) {
            throw new AssertionError(response);
          }
          return status == 200 || status == 409;
        });
  }

  /** Configures peers, before they start, to retain no WAL history for other replicas. */
  static void forgetLogs(LocalCluster cluster) {
    for (var peer : cluster.peers()) {
      peer.set("storage.wal.history_mb", "0");
      peer.set("storage.optimizers.flush_interval_sec", "1");
    }
  }

  /**
   * Returns whether a replica needed a full copy because the other replicas' WALs no longer covered
   * its gap.
   */
  boolean wasCopied() {
    return cluster.peers().stream()
        .anyMatch(peer ->
            peer.logs("Starting snapshot transfer")
                || peer.logs("Starting stream_records transfer"));
  }

  /** Sends one create request to a peer, without retries. */
  RequestOutcome ask(Peer peer, int factor, Duration limit) {
    return ask(peer, factor, "null", limit);
  }

  private RequestOutcome ask(Peer peer, int factor, String metadata, Duration limit) {
    return peer.send(
        "PUT",
        "/collections/" + name + "?timeout=" + limit.toSeconds(),
        Optional.of(
            "{\"vectors\": {\"size\": %d, \"distance\": \"Euclid\"}, \"shard_number\": %d, \"replication_factor\": %d, \"write_consistency_factor\": %d, \"metadata\": %s}"
                .formatted(PointReads.DIMENSION, shards, copies, factor, metadata)),
        limit);
  }

  void drop() {
    cluster.running().getFirst().drop(name, CREATE_LIMIT);
  }

  /** Drops the peer's replica of shard 0. */
  void dropReplica(Peer peer) {
    var drop =
        "{\"drop_replica\": {\"shard_id\": 0, \"peer_id\": %d}}"
            .formatted(peer.view().orElseThrow().peerId());
    peer.call("POST", "/collections/" + name + "/cluster", drop, CREATE_LIMIT);
  }

  RequestOutcome upsert(Peer peer, long point, long number, String ordering) {
    return RequestOutcome.to(
        peer.process().url(),
        "PUT",
        "/collections/%s/points?wait=true&ordering=%s".formatted(name, ordering),
        Optional.of(
            "{\"points\": [{\"id\": %d, \"vector\": %s, \"payload\": {\"n\": %d}}]}"
                .formatted(point, PointReads.vector(number), number)),
        RESPONSE_LIMIT);
  }

  /** Returns a point's value, 0 if the point does not exist, or empty if the request fails. */
  Optional<Long> number(Peer peer, long point) {
    return PointReads.in(retrieve(peer, point))
        .map(found -> PointField.N.in(Optional.ofNullable(found.get(point))));
  }

  RequestOutcome retrieve(Peer peer, long point) {
    return PointReads.retrieve(peer.process().url(), name, List.of(point), RESPONSE_LIMIT);
  }

  RequestOutcome count(Peer peer) {
    return RequestOutcome.to(
        peer.process().url(),
        "POST",
        "/collections/" + name + "/points/count",
        Optional.of("{\"exact\": true}"),
        RESPONSE_LIMIT);
  }

  Optional<ReplicaStates> states(Peer peer) {
    return ReplicaStates.of(peer, name);
  }

  /** Returns the running peers that hold at least one replica. */
  List<Peer> holders() {
    return cluster.running().stream()
        .filter(peer -> states(peer).filter(states -> !states.local().isEmpty()).isPresent())
        .toList();
  }

  void awaitActive() {
    cluster.awaitTrue(
        "active replicas of " + name,
        ACTIVE_LIMIT,
        () -> cluster.running().stream().allMatch(this::seesAllActive));
  }

  boolean seesAllActive(Peer peer) {
    return states(peer)
        .filter(states -> states.areActive() && states.replicas() == shards * copies)
        .isPresent();
  }

  /** Waits until all replicas of each shard have the same content. */
  void awaitEqual() {
    cluster.awaitTrue(
        "equal replicas of " + name, EQUAL_LIMIT, () -> areEqual(digests(), shards, copies));
  }

  Map<Integer, Map<String, String>> digests() {
    return ReplicaStates.digests(cluster.running(), name);
  }

  /**
   * Returns whether all replicas exist and those of each shard have equal digests.
   *
   * @param digests by shard and peer
   */
  static boolean areEqual(Map<Integer, Map<String, String>> digests, int shards, int copies) {
    return digests.size() == shards
        && digests.values().stream()
            .allMatch(
                ofShard -> ofShard.size() == copies && Set.copyOf(ofShard.values()).size() == 1);
  }
}
