package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import io.sampo.peers.Peer;
import io.sampo.peers.RequestOutcome;
import io.sampo.truth.DataSet;
import io.sampo.truth.GrpcProtocolClient;
import io.sampo.truth.Metric;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** A benchmark collection that is distributed over the peers of a cluster. */
record BenchCollection(LocalCluster cluster, String name) {
  static final Set<Metric> METRICS = Set.of(Metric.COSINE);

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final int BATCH = 256;
  private static final int STREAMS = 2;

  /** Creates a collection without HNSW indexing, which would dominate the measured time. */
  static BenchCollection create(LocalCluster cluster, DataSet data, int copies) {
    return create(
        cluster,
        data,
        ClusterBench.SHARDS,
        copies,
        ", \"optimizers_config\": {\"indexing_threshold\": 0}");
  }

  /** Creates a collection and waits until all of its replicas are Active. */
  static BenchCollection create(LocalCluster cluster, DataSet data, int shards, int copies) {
    return create(cluster, data, shards, copies, "");
  }

  private static BenchCollection create(
      LocalCluster cluster, DataSet data, int shards, int copies, String more) {
    var collection = new BenchCollection(cluster, cluster.newName());
    var response =
        cluster
            .peer(0)
            .send(
                "PUT",
                "/collections/" + collection.name,
                Optional.of(
                    "{\"vectors\": {\"size\": %d, \"distance\": \"Cosine\"}, \"shard_number\": %d, \"replication_factor\": %d%s}"
                        .formatted(data.vectors().columns(), shards, copies, more)),
                LIMIT);
    if (!response.isOk()) {
      throw new IllegalStateException(response.toString());
    }
    collection.awaitActive(LIMIT);
    return collection;
  }

  /** Deletes the collection. */
  void delete() {
    var response = cluster.peer(0).send("DELETE", "/collections/" + name, Optional.empty(), LIMIT);
    if (!response.isOk()) {
      throw new IllegalStateException(response.toString());
    }
  }

  /** Fails if points were lost or duplicated. */
  void checkCount(int points) {
    var counted =
        cluster
            .peer(0)
            .send(
                "POST",
                "/collections/" + name + "/points/count",
                Optional.of("{\"exact\": true}"),
                LIMIT);
    if (!(counted instanceof RequestOutcome.Responded given)
        || given.result().path("count").asInt() != points) {
      throw new IllegalStateException("%d points became %s".formatted(points, counted));
    }
  }

  /** Waits until no peer has anything left to index. */
  void awaitGreen() {
    TransferBench.await(() -> cluster.peers().stream().allMatch(this::isGreen));
  }

  private boolean isGreen(Peer peer) {
    return peer.get("/collections/" + name) instanceof RequestOutcome.Responded given
        && given.result().path("status").asText().equals("green");
  }

  void awaitActive(Duration limit) {
    cluster.awaitTrue("active replicas", limit, this::isActive);
  }

  /** Returns whether every running peer reports all replicas as Active. */
  boolean isActive() {
    return cluster.running().stream().allMatch(this::isActive);
  }

  private boolean isActive(Peer peer) {
    if (!(peer.get("/collections/" + name + "/cluster") instanceof RequestOutcome.Responded given)
        || given.status() != 200) {
      return false;
    }
    var states = new ArrayList<String>();
    for (var where : List.of("local_shards", "remote_shards")) {
      given.result().path(where).forEach(shard -> states.add(shard.path("state").asText()));
    }
    return !states.isEmpty()
        && given.result().path("shard_transfers").isEmpty()
        && states.stream().allMatch("Active"::equals);
  }

  /** Uploads the first {@code points} points over several streams to different peers. */
  void store(DataSet data, int points) {
    var next = new AtomicInteger();
    var failure = new AtomicReference<Throwable>();
    var streams = new ArrayList<Thread>();
    for (int i = 0; i < STREAMS; i++) {
      var peer = cluster.peer(i % cluster.peers().size());
      streams.add(
          Thread.ofPlatform()
              .start(
                  () -> {
                    try (var door = new GrpcProtocolClient(peer.process().grpcPort())) {
                      for (int from = next.getAndAdd(BATCH);
                          from < points;
                          from = next.getAndAdd(BATCH)) {
                        door.store(name, METRICS, data, from, Math.min(points, from + BATCH), true);
                      }
                    } catch (IOException | RuntimeException e) {
                      failure.set(e);
                    }
                  }));
    }
    streams.forEach(Waits::join);
    if (failure.get() != null) {
      throw new UncheckedIOException(new IOException(failure.get()));
    }
  }
}
