package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.IdlePeers.AT;
import static io.sampo.cluster.peer.IdlePeers.EAGER;
import static io.sampo.cluster.peer.IdlePeers.expireAfter;
import static io.sampo.cluster.peer.IdlePeers.index;
import static io.sampo.cluster.peer.IdlePeers.replicas;
import static io.sampo.cluster.peer.IdlePeers.upsert;
import static io.sampo.cluster.peer.TestNode.PATIENCE;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that replicas take changes of a collection that no request has told them of. */
@Timeout(240)
class SchemaChangeTest {
  private static final NewVector IMAGE = new NewVector.Dense(2, Distance.DOT, false, null);

  private IdlePeers peers;

  @BeforeEach
  void prepare(@TempDir Path folder) {
    peers = new IdlePeers(folder, InstantSource.system());
  }

  @AfterEach
  void stop() {
    peers.close();
  }

  @Test
  @Tag("extended")
  void returningPeerDropsValuesOfRecreatedVectorAndReplacesIndex() {
    var first = peers.startCluster(2);
    createImage(first);
    index(first, FieldSchema.FieldType.KEYWORD);
    upsert(first, 0, 20, "image");
    peers.awaitClosed();
    var absent = peers.stopLast();

    deleteImage(first);
    createImage(first);
    index(first, FieldSchema.FieldType.DATETIME);
    var returned = peers.restart(absent);

    Polling.await(() ->
        replicas(returned).all().values().stream()
            .allMatch(one -> one.isResident() && !one.stats().isOutdated()));
    assertThat(storedPoints(returned)).hasSize(20).noneMatch(SchemaChangeTest::hasImage);
    assertThat(replicas(returned).all().values())
        .flatMap(replica -> replica.stats().engine().segments())
        .allMatch(segment ->
            Objects.requireNonNull(segment.fieldIndexes().get(AT)).schema().type()
                == FieldSchema.FieldType.DATETIME);
  }

  @Test
  @Tag("extended")
  void missedWritesDoNotFillRecreatedVector() {
    var first = peers.startCluster(2);
    createImage(first);
    var absent = peers.stopLast();

    upsert(first, 0, 20, "image");
    deleteImage(first);
    createImage(first);
    upsert(first, 20, 30, "image");
    var returned = peers.restart(absent);

    Polling.await(() -> storedPoints(returned).size() == 30);
    assertThat(storedPoints(returned))
        .filteredOn(SchemaChangeTest::hasImage)
        .map(PointRecord::id)
        .containsExactlyInAnyOrderElementsOf(
            LongStream.range(20, 30).mapToObj(PointId::num).toList());
  }

  @Test
  @Tag("extended")
  void closedReplicasTakeExpiryThatWasSetWhileTheirPeerWasDown() {
    var first = peers.startCluster(2);
    upsert(first, 0, 20);
    peers.awaitClosed();
    var absent = peers.stopLast();

    expireAfter(first, Duration.ofDays(10));
    var returned = peers.restart(absent, EAGER);

    Polling.await(() ->
        replicas(returned).all().values().stream()
            .allMatch(replica -> replica.stats().earliestDatetimeMicros().isPresent()));
  }

  @Test
  void unfilledShardKeyTakesNewVector() {
    var peer = peers.start(ResidencySettings.UNLIMITED);
    peer.create(1, 1, ShardingMethod.CUSTOM);
    var key = new NewShardKey(new ShardKey.Name("k"), 1, null, null, ReplicaState.PARTIAL);
    get(peer.node().collections().createShardKey("c", key, PATIENCE));

    createImage(peer);

    assertThat(replicas(peer).all().values())
        .singleElement()
        .matches(replica -> !replica.stats().isOutdated());
  }

  @Test
  void restoreKeepsValuesOfVectorThatWasRecreatedSince() {
    var peer = peers.start(ResidencySettings.UNLIMITED);
    peer.create(2, 1, null);
    createImage(peer);
    upsert(peer, 0, 20, "image");
    var backups = peer.node().snapshots().backups();
    var backup = get(backups.create(List.of("c"))).name();
    deleteImage(peer);
    createImage(peer);

    get(backups.restore(backup, List.of("c"), null, _ -> {}));

    assertThat(storedPoints(peer)).hasSize(20).allMatch(SchemaChangeTest::hasImage);
    peers.stopLast();
    assertThat(storedPoints(peers.restart(peer))).hasSize(20).allMatch(SchemaChangeTest::hasImage);
  }

  @Test
  void firstStartRepairsAShardThatRelease03LeftDifferent() throws IOException {
    var peer = peers.start(EAGER);
    peer.create(2, 1, null);
    upsert(peer, 0, 20);
    peers.awaitClosed();
    peers.stopLast();
    downgradeSummary(0);
    downgradeSummary(1);
    var file = peers.shardFolder(0).resolve(Manifest.NAME);
    var old = readManifest(file);
    var stray = old.schema().with("image", IMAGE.shape());
    Files.write(
        file,
        ManifestCodec.encode(
            new Manifest(
                old.operation(),
                old.shift(),
                old.replicaState(),
                old.nextSegment(),
                stray,
                old.indexes(),
                old.segments(),
                old.tombstones())));

    var upgraded = peers.restart(peer, EAGER);

    // The repair waits for a current catalog, and reaches the manifest when the replica closes.
    Polling.await(() -> readManifest(file).schema().shapes().keySet().equals(Set.of("")));
    assertThat(storedPoints(upgraded)).hasSize(20);
  }

  private static Manifest readManifest(Path file) {
    try {
      return ManifestCodec.decode(file, Files.readAllBytes(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives a summary the format number of 0.3.0, whose summaries have no schema. */
  private void downgradeSummary(int shard) throws IOException {
    var file = peers.shardFolder(shard).resolve("summary");
    var bytes = Files.readAllBytes(file);
    bytes[Integer.BYTES] = 1;
    var crc = new CRC32C();
    crc.update(bytes, Integer.BYTES, bytes.length - Integer.BYTES);
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt((int) crc.getValue());
    Files.write(file, bytes);
  }

  private static void createImage(TestNode peer) {
    var result =
        get(peer.node().collections().createVectorName("c", "image", IMAGE, WriteOptions.WAIT));
    assertThat(result.status()).isEqualTo(UpdateResult.Status.COMPLETED);
  }

  private static void deleteImage(TestNode peer) {
    get(peer.node().collections().deleteVectorName("c", "image", WriteOptions.WAIT));
  }

  /** Returns the points of the peer's own replicas. */
  private static List<PointRecord> storedPoints(TestNode peer) {
    var scroll =
        new ShardReadRequest.Scroll(
            null, 100, Filter.ALL, PayloadSelector.NONE, VectorSelector.ALL);
    return replicas(peer).all().values().stream()
        .flatMap(replica ->
            replica.reads().data().readSync(scroll, Deadline.in("Scroll", PATIENCE)).stream())
        .toList();
  }

  private static boolean hasImage(PointRecord point) {
    return Objects.requireNonNull(point.vectors()).containsKey("image");
  }
}
