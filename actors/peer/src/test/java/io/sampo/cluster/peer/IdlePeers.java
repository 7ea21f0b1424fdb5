package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionDiff;
import io.sampo.storage.schema.FieldSchema;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** In-process peers whose replicas may close, and requests for their collection {@code c}. */
final class IdlePeers implements AutoCloseable {
  /** Closes a replica almost at once. */
  static final ResidencySettings EAGER = new ResidencySettings(Duration.ofMillis(100), 100);

  /** The payload field with the time of a point's upsert. */
  static final JsonPath AT = JsonPath.of("at");

  private final Path folder;
  private final InstantSource clock;
  private final List<TestNode> running = new ArrayList<>();

  IdlePeers(Path folder, InstantSource clock) {
    this.folder = folder;
    this.clock = clock;
  }

  /** Starts one more peer. */
  TestNode start(ResidencySettings residency) {
    return start(running.size() + 1, FreePortAllocator.next(), residency);
  }

  private TestNode start(long id, int port, ResidencySettings residency) {
    var bootstrap = running.stream().findFirst().map(TestNode::uri);
    var peer =
        TestNode.start(
            folder,
            id,
            port,
            bootstrap,
            0,
            Optional.empty(),
            clock,
            new TestInstruments(),
            residency);
    running.add(peer);
    get(peer.node().loaded());
    return peer;
  }

  /** Starts three eager peers that each have all shards of the collection. Returns the first. */
  TestNode startCluster(int shards) {
    var first = start(EAGER);
    start(EAGER);
    start(EAGER);
    first.create(shards, 3, null);
    first.awaitVoters();
    return first;
  }

  TestNode stopLast() {
    var peer = running.removeLast();
    peer.close();
    return peer;
  }

  /** Starts a stopped peer, whose replicas then stay open once they have opened. */
  TestNode restart(TestNode stopped) {
    return restart(stopped, ResidencySettings.UNLIMITED);
  }

  TestNode restart(TestNode stopped, ResidencySettings residency) {
    return start(stopped.id().value(), stopped.port(), residency);
  }

  void awaitClosed() {
    Polling.await(() -> running.stream().allMatch(peer -> replicas(peer).counts().open() == 0));
  }

  /** Returns the directory of a shard on the first peer. */
  Path shardFolder(int shard) {
    return folder.resolve("peer-1/collections/c/" + shard);
  }

  @Override
  public void close() {
    running.reversed().forEach(TestNode::close);
  }

  static ReplicaRegistry replicas(TestNode peer) {
    return peer.node().dataPlane().registry;
  }

  /** Gives {@link #AT} a payload index. */
  static void index(TestNode peer, FieldSchema.FieldType type) {
    get(
        peer.node()
            .collections()
            .createFieldIndex("c", AT, FieldSchema.of(type), WriteOptions.WAIT));
  }

  static void expireAfter(TestNode peer, Duration after) {
    var expiry =
        Map.<String, @Nullable Object>of(
            "sampo_expiry", Map.of("field", AT.text(), "after_sec", after.toSeconds()));
    var diff = CollectionDiff.ofMetadata(expiry);
    get(peer.node().collections().update("c", diff, PATIENCE));
  }

  /** Upserts the ids from {@code from} to before {@code to}, with the unnamed and these vectors. */
  static void upsert(TestNode peer, long from, long to, String... named) {
    var value = new VectorValue.Dense(new float[] {1, 1});
    var vectors = new HashMap<String, VectorValue>(Map.of("", value));
    List.of(named).forEach(name -> vectors.put(name, value));
    var payload = Payloads.encode(Map.of(AT.text(), Instant.now().toString()));
    var points =
        LongStream.range(from, to)
            .mapToObj(id -> new Point(PointId.num(id), vectors, payload))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
  }
}
