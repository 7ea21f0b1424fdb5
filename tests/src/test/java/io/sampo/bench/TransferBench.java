package io.sampo.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Measures the time to transfer a shard, with its payloads and HNSW graph, between peers, and to
 * snapshot and restore it: {@code ./dev bench transfer --data DIR [PART …]}.
 */
final class TransferBench {
  private static final Duration LIMIT = Duration.ofMinutes(3);

  /** Poll interval. Each poll adds to the measured CPU time of all peers. */
  private static final Duration POLL = Duration.ofMillis(100);

  private static final int ROUNDS = 3;

  /**
   * Heap size per peer. With less, a graph of all points would be built without quantized codes.
   */
  static final int HEAP_MB = 512;

  /** One measurement, which prints its lines. */
  private interface Part {
    void run(LocalCluster cluster, BenchCollection collection, DataSet data);
  }

  /** Name of the benchmark part that needs its own network. */
  private static final String CUT = "cut";

  /** Name of the benchmark part that needs its own shard. */
  private static final String LARGE = "large";

  /** Name of the disk benchmark, which runs first and can run alone. */
  private static final String DISK = "disk";

  private static final Map<String, Part> PARTS =
      new TreeMap<>(
          Map.of(
              "files",
              (cluster, collection, _) -> copy(cluster, collection, "snapshot"),
              "records",
              (cluster, collection, _) -> copy(cluster, collection, "stream_records"),
              "move",
              TransferBench::move,
              "snapshot",
              (cluster, collection, _) -> snapshot(cluster, collection)));

  private TransferBench() {}

  /** Runs the named parts, or all parts if none is named. */
  static void run(DataSet data, Path folder, List<String> names) throws IOException {
    if (!names.stream()
        .allMatch(name -> PARTS.containsKey(name) || List.of(CUT, DISK, LARGE).contains(name))) {
      throw new IllegalArgumentException("parts are cut, disk, large and " + PARTS.keySet());
    }
    FsyncLatencyBench.run(folder);
    if (names.isEmpty() || names.contains(CUT)) {
      InterruptedTransferBench.run(data, Files.createDirectory(folder.resolve("cut")));
    }
    if (names.isEmpty() || names.contains(LARGE)) {
      LargeTransfer.run(Files.createDirectory(folder.resolve("large")));
    }
    if (!names.isEmpty() && names.stream().noneMatch(PARTS::containsKey)) {
      return;
    }
    try (var cluster = LocalCluster.direct(Files.createDirectory(folder.resolve("peers")), 3)) {
      cluster.peers().forEach(peer -> peer.heap(HEAP_MB));
      cluster.start();
      var collection = store(cluster, data);
      for (var part : PARTS.entrySet()) {
        if (names.isEmpty() || names.contains(part.getKey())) {
          part.getValue().run(cluster, collection, data);
        }
      }
    }
  }

  /** Creates, fills and indexes a collection with one shard and one replica. */
  private static BenchCollection store(LocalCluster cluster, DataSet data) {
    var collection = create(cluster, data);
    long start = System.nanoTime();
    collection.store(data, data.size());
    await(() -> isIndexed(holder(cluster, collection), collection));
    System.out.printf(
        "%,d points of %d dimensions stored and indexed in %.1f s%n",
        data.size(), data.vectors().columns(), seconds(start));
    return collection;
  }

  /** Creates an empty collection with one shard and one replica. */
  static BenchCollection create(LocalCluster cluster, DataSet data) {
    var collection = new BenchCollection(cluster, cluster.newName());
    require(
        cluster
            .peer(0)
            .send(
                "PUT",
                "/collections/" + collection.name(),
                Optional.of(
                    "{\"vectors\": {\"size\": %d, \"distance\": \"Cosine\"}, \"shard_number\": 1}"
                        .formatted(data.vectors().columns())),
                LIMIT));
    collection.awaitActive(LIMIT);
    return collection;
  }

  /** Requests replication of the shard from the source peer to the target peer. */
  static void replicate(BenchCollection collection, Peer source, Peer target, String method) {
    command(
        collection,
        source,
        "{\"replicate_shard\": {\"shard_id\": 0, \"from_peer_id\": %d, \"to_peer_id\": %d, \"method\": \"%s\"}}"
            .formatted(id(source), id(target), method));
  }

  /** Drops a peer's replica and waits until no later transfer can reuse its files. */
  static void drop(BenchCollection collection, Peer asked, Peer holder) {
    command(
        collection,
        asked,
        "{\"drop_replica\": {\"shard_id\": 0, \"peer_id\": %d}}".formatted(id(holder)));
    await(() -> !Files.exists(folder(holder, collection)) && collection.isActive());
  }

  /** Returns the shard's directory on a peer. */
  static Path folder(Peer peer, BenchCollection collection) {
    return peer.process().folder().resolve("storage/collections/" + collection.name() + "/0");
  }

  private static void copy(LocalCluster cluster, BenchCollection collection, String method) {
    for (int round = 0; round < ROUNDS; round++) {
      var source = holder(cluster, collection);
      var target = cluster.peer((source.number() + 1) % cluster.peers().size());
      await(() -> isIndexed(source, collection)); // after the writes of an earlier part
      var cpus = List.of(cpu(source), cpu(target));
      var before = cpus.stream().map(ServerCpu::total).toList();
      long start = System.nanoTime();
      replicate(collection, source, target, method);
      awaitCopy(target, collection);
      double active = seconds(start);
      double ofSource = cpus.get(0).secondsSince(before.get(0));
      double ofTarget = cpus.get(1).secondsSince(before.get(1));
      await(() -> isIndexed(target, collection));
      System.out.printf(
          "replicate by %s: Active after %.2f s, CPU %.2f s at the source and %.2f s at the target; indexed after %.2f s%n",
          method, active, ofSource, ofTarget, seconds(start));
      drop(collection, source, target);
    }
  }

  /** Moves the shard from peer to peer under two HNSW readers and a writer. */
  private static void move(LocalCluster cluster, BenchCollection collection, DataSet data) {
    System.out.println("the first searches and writes of each peer");
    move(cluster, collection, data, ROUNDS);
    System.out.println("later");
    move(cluster, collection, data, 3 * ROUNDS);
  }

  private static void move(
      LocalCluster cluster, BenchCollection collection, DataSet data, int rounds) {
    try (var load =
        ClusterLoad.start(
            collection, data, cluster.peers().subList(0, 2), GrpcProtocolClient::searchIndexed)) {
      for (int round = 0; round < rounds; round++) {
        var source = holder(cluster, collection);
        var target = cluster.peer((source.number() + 1) % cluster.peers().size());
        long start = System.nanoTime();
        command(
            collection,
            source,
            "{\"move_shard\": {\"shard_id\": 0, \"from_peer_id\": %d, \"to_peer_id\": %d}}"
                .formatted(id(source), id(target)));
        await(() -> !hasReplica(source, collection) && collection.isActive());
        System.out.printf("move under load: %.2f s%n", seconds(start));
      }
      System.out.println("  " + load.end());
    }
  }

  private static void snapshot(LocalCluster cluster, BenchCollection collection) {
    var peer = holder(cluster, collection);
    backUp(peer);
    snapshot(peer, collection, "as an archive");
    peer.kill();
    peer.set("storage.snapshots_config.snapshots_storage", "links");
    peer.launch();
    await(() -> peer.get("/readyz").isOk() && isIndexed(peer, collection));
    snapshot(peer, collection, "by links");
  }

  private static void snapshot(Peer peer, BenchCollection collection, String how) {
    var path = "/collections/" + collection.name() + "/snapshots";
    for (int round = 0; round < ROUNDS; round++) {
      long start = System.nanoTime();
      var made = require(peer.send("POST", path, Optional.empty(), LIMIT));
      double created = seconds(start);
      start = System.nanoTime();
      require(
          peer.send(
              "PUT",
              path + "/recover",
              Optional.of(
                  "{\"location\": \"%s%s/%s\"}"
                      .formatted(peer.process().url(), path, made.path("name").asText())),
              LIMIT));
      double restored = seconds(start);
      await(() -> isIndexed(peer, collection));
      System.out.printf(
          "snapshot of %,d MB, %s: created in %.2f s, restored in %.2f s, indexed after %.2f s%n",
          made.path("size").asLong() / 1_000_000, how, created, restored, seconds(start));
      require(
          peer.send("DELETE", path + "/" + made.path("name").asText(), Optional.empty(), LIMIT));
    }
  }

  /** Measures full backups: each one is the first, so it stores all files. */
  private static void backUp(Peer peer) {
    for (int round = 0; round < ROUNDS; round++) {
      long start = System.nanoTime();
      var made = require(peer.send("POST", "/backups", Optional.empty(), LIMIT));
      System.out.printf(
          "backup of %,d MB, by links: created in %.2f s%n",
          made.path("added").asLong() / 1_000_000, seconds(start));
      require(
          peer.send("DELETE", "/backups/" + made.path("name").asText(), Optional.empty(), LIMIT));
    }
  }

  static JsonNode require(RequestOutcome response) {
    if (!response.isOk()) {
      throw new IllegalStateException(response.toString());
    }
    return ((RequestOutcome.Responded) response).result();
  }

  private static JsonNode get(Peer peer, String path) {
    return peer.get(path) instanceof RequestOutcome.Responded given && given.status() == 200
        ? given.result()
        : MissingNode.getInstance();
  }

  private static void command(BenchCollection collection, Peer asked, String body) {
    require(
        asked.send(
            "POST", "/collections/" + collection.name() + "/cluster", Optional.of(body), LIMIT));
  }

  static boolean hasReplica(Peer peer, BenchCollection collection) {
    return !get(peer, "/collections/" + collection.name() + "/cluster")
        .path("local_shards")
        .isEmpty();
  }

  /**
   * Waits for a transfer to finish. Until then it polls only the target, with one request per poll.
   */
  static void awaitCopy(Peer target, BenchCollection collection) {
    var path = "/collections/" + collection.name() + "/cluster";
    await(() -> get(target, path).at("/local_shards/0/state").asText().equals("Active"));
    await(collection::isActive);
  }

  static Peer holder(LocalCluster cluster, BenchCollection collection) {
    return cluster.peers().stream()
        .filter(peer -> hasReplica(peer, collection))
        .findFirst()
        .orElseThrow();
  }

  /** Returns whether the peer's optimizers are idle and searches use an HNSW graph. */
  static boolean isIndexed(Peer peer, BenchCollection collection) {
    var info = get(peer, "/collections/" + collection.name());
    return info.path("status").asText().equals("green")
        && info.path("indexed_vectors_count").asLong() > 0;
  }

  static void await(BooleanSupplier condition) {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start > LIMIT.toNanos()) {
        throw new IllegalStateException("it does not come to an end");
      }
      Waits.sleep(POLL);
    }
  }

  private static long id(Peer peer) {
    return peer.view().orElseThrow().peerId();
  }

  private static ServerCpu cpu(Peer peer) {
    return ServerCpu.of(peer.process().pid());
  }

  static double seconds(long startNanos) {
    return (System.nanoTime() - startNanos) / 1e9;
  }
}
