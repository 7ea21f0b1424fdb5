package io.sampo.fault;

import io.sampo.harness.Json;
import io.sampo.harness.Layout;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** A test collection with replicas on several peers of a cluster. */
record ReplicatedCollection(LocalCluster cluster, String name, int shards, int copies) {
  private static final Duration CREATE_LIMIT = Duration.ofSeconds(30);
  private static final int BATCH = 2_000;
  private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(30);

  /** Scroll limit, larger than any test collection. */
  private static final int ALL = 10_000;

  /** Creates a collection and waits until all of its replicas are Active. */
  static ReplicatedCollection create(LocalCluster cluster, int shards, int copies, int factor) {
    return create(cluster, shards, copies, factor, "null");
  }

  /** Creates the collection with the settings in {@code metadata}, which is JSON. */
  static ReplicatedCollection create(
      LocalCluster cluster, int shards, int copies, int factor, String metadata) {
    var collection = new ReplicatedCollection(cluster, cluster.newName(), shards, copies);
    collection.awaitCreation(collection.creation(factor, metadata));
    collection.awaitActive();
    return collection;
  }

  /**
   * Creates a collection that names only its vectors, and its replication factor unless that is 0.
   */
  static ReplicatedCollection createUnset(LocalCluster cluster, int copies) {
    var unknown = new ReplicatedCollection(cluster, cluster.newName(), 0, 0);
    unknown.awaitCreation(
        unknown.creationWith(copies == 0 ? "" : ", 'replication_factor': " + copies));
    var params =
        cluster
            .awaitOk("parameters", () -> cluster.running().getFirst().get(unknown.path()))
            .at("/config/params");
    var collection =
        unknown.with(
            params.path("shard_number").asInt(), params.path("replication_factor").asInt());
    collection.awaitActive();
    return collection;
  }

  /** Returns the request that creates the collection. */
  Request creation(int factor, String metadata) {
    return creationWith(
        ", 'shard_number': %d, 'replication_factor': %d, 'write_consistency_factor': %d, 'metadata': %s"
            .formatted(shards, copies, factor, metadata));
  }

  private Request creationWith(String settings) {
    return Request.of(
        "PUT",
        path(),
        "{'vectors': {'size': %d, 'distance': 'Euclid'}%s}"
            .formatted(ExpectedPoint.DIMENSION, settings));
  }

  private void awaitCreation(Request request) {
    cluster
        .insist(cluster.running().getFirst(), Peer.timed(request, CREATE_LIMIT))
        .require(200, 409);
  }

  /** Returns the same collection after a change of its shards or replicas. */
  ReplicatedCollection with(int shardCount, int copyCount) {
    return new ReplicatedCollection(cluster, name, shardCount, copyCount);
  }

  String path() {
    return "/collections/" + name;
  }

  /** Configures peers, before they start, to retain no WAL history for other replicas. */
  static void forgetLogs(LocalCluster cluster) {
    cluster.set("storage.wal.history_mb", "0").set("storage.optimizers.flush_interval_sec", "1");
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

  void drop() {
    cluster.running().getFirst().drop(name, CREATE_LIMIT);
  }

  /** Sends an operation on the shards, such as {@code start_resharding}. */
  Response command(Rest asked, String operation, String members) {
    return asked.send(Layout.command(name, operation, Json.quoted(members)));
  }

  /** Asks for a transfer of shard 0, such as {@code move_shard}. */
  Response transfer(Rest asked, String operation, Peer from, Peer to) {
    return command(
        asked,
        operation,
        "{'shard_id': 0, 'from_peer_id': %d, 'to_peer_id': %d}".formatted(from.id(), to.id()));
  }

  Response dropReplica(Rest asked, Peer holder) {
    return command(asked, "drop_replica", "{'shard_id': 0, 'peer_id': %d}".formatted(holder.id()));
  }

  /** Returns a write that waits, and whose condition, if any, is that {@code n} is 0. */
  Request request(RecordedWrite.Kind kind, Set<Long> points, long value) {
    return new PointWrite(kind, points, value, 0).request(name, "wait=true");
  }

  Response upsert(Rest peer, long point, long number) {
    return upsert(peer, point, number, "weak");
  }

  Response upsert(Rest peer, long point, long number, String ordering) {
    var write = request(RecordedWrite.Kind.UPSERT, Set.of(point), number);
    return peer.within(RESPONSE_LIMIT).send(write.parameter("ordering", ordering));
  }

  /** Sends an upsert that must succeed. */
  void write(Rest peer, long point, long number) {
    upsert(peer, point, number).require(200);
  }

  /** Writes a number to the points from 1 to {@code points}, with a request for each. */
  void fill(Rest peer, int points, long number) {
    IntStream.rangeClosed(1, points).forEach(point -> write(peer, point, number));
  }

  /** Adds whole batches of points, whose ids no {@link Load} uses. */
  ReplicatedCollection withManyPoints(int points) {
    IntFunction<String> point =
        id -> "{'id': %d, 'vector': %s}".formatted(id, ExpectedPoint.vectorOf(id));
    for (int first = BATCH; first < points + BATCH; first += BATCH) {
      cluster.peer(0).upsert(path(), Json.points(first, first + BATCH, point));
    }
    return this;
  }

  /** Returns a point's value, 0 if the point does not exist, or empty if the request fails. */
  Optional<Long> number(Rest peer, long point) {
    return ExpectedPoint.in(retrieve(peer, point))
        .map(found -> PointField.N.in(Optional.ofNullable(found.get(point))));
  }

  Response retrieve(Rest peer, long point) {
    return retrieve(peer.within(RESPONSE_LIMIT), List.of(point));
  }

  Response retrieve(Rest peer, Collection<Long> points) {
    var body = "{'ids': %s, 'with_payload': true, 'with_vector': true}".formatted(points);
    return peer.post(path() + "/points", body);
  }

  /** Returns all points, or empty if the request fails. */
  Optional<Map<Long, ExpectedPoint>> scroll(Rest peer) {
    var body = "{'limit': %d, 'with_payload': true, 'with_vector': true}".formatted(ALL);
    return ExpectedPoint.in(peer.within(RESPONSE_LIMIT).post(path() + "/points/scroll", body));
  }

  /** Repeats a read of some points until it succeeds. */
  Map<Long, ExpectedPoint> awaitPoints(Rest peer, Collection<Long> points) {
    return cluster.await("points", () -> ExpectedPoint.in(retrieve(peer, points)));
  }

  /** Returns whether a peer scrolls through exactly so many points. */
  boolean has(Rest peer, int points) {
    return scroll(peer).filter(found -> found.size() == points).isPresent();
  }

  Response count(Rest peer) {
    return peer.within(RESPONSE_LIMIT).post(path() + "/points/count", "{'exact': true}");
  }

  /** Returns the result of a count that must succeed. */
  int size(Rest peer) {
    return count(peer).result().path("count").asInt(-1);
  }

  Optional<Layout> layout(Rest peer) {
    return Layout.read(peer, name);
  }

  /** Returns whether a peer responds with a layout that meets a condition. */
  boolean shows(Rest peer, Predicate<Layout> condition) {
    return layout(peer).filter(condition).isPresent();
  }

  /** Returns the replicas that a peer says it has, or none if it does not respond. */
  List<Layout.Replica> replicasOn(Peer peer) {
    return peer.view()
        .flatMap(view -> layout(peer).map(layout -> layout.on(view.peerId())))
        .orElse(List.of());
  }

  /** Returns the running peers that hold at least one replica. */
  List<Peer> holders() {
    return cluster.running().stream().filter(peer -> !replicasOn(peer).isEmpty()).toList();
  }

  /** Returns the peer that leads the ordered writes of a new shard. */
  Peer firstLeader() {
    return Collections.max(holders(), Comparator.comparingLong(Peer::id));
  }

  /** Waits until all running peers show a layout that meets a condition. */
  void awaitLayout(String what, Predicate<Layout> condition) {
    cluster.awaitAll(what + " of " + name, peer -> shows(peer, condition));
  }

  /** Repeats an upsert of a point with its id as its number, until it succeeds. */
  void awaitWrite(Peer peer, long point) {
    cluster.awaitOk("write at " + peer, () -> upsert(peer, point, point));
  }

  void awaitActive() {
    cluster.awaitAll("active replicas of " + name, this::seesAllActive);
  }

  boolean seesAllActive(Peer peer) {
    return shows(peer, layout -> layout.isActive() && layout.replicas().size() == shards * copies);
  }

  /** Waits until all replicas of each shard have the same content. */
  void awaitEqual() {
    cluster.await("equal replicas of " + name, this::digests, all -> areEqual(all, shards, copies));
  }

  /** Waits until all replicas are Active and equal. */
  void awaitRecovery() {
    awaitActive();
    awaitEqual();
  }

  /** Returns content digests by shard and peer, omitting peers that do not respond. */
  Map<Integer, Map<String, String>> digests() {
    var digests = new TreeMap<Integer, Map<String, String>>();
    for (var peer : cluster.running()) {
      var result = peer.get(path() + "/digest").ifOk().orElse(Json.object());
      for (var shard : result.path("shards")) {
        var content = shard.path("points_count") + " points " + shard.path("digest").asText();
        digests
            .computeIfAbsent(shard.path("shard_id").asInt(), _ -> new TreeMap<>())
            .put(peer.toString(), content);
      }
    }
    return digests;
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
