package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.backup.SnapshotSettings;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.raft.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.NewCollection;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.ShardingMethod;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.schema.WalConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * An in-process cluster peer.
 *
 * @param port the port for peer traffic
 * @param control the current actor system of its control plane
 */
record TestNode(
    PeerId id,
    int port,
    String uri,
    LocalNode node,
    ActorSystem<Void> system,
    AtomicReference<ActorSystem<Void>> control,
    MemoryBudget memory)
    implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofSeconds(60);
  static final Duration ARCHIVE_INTERVAL = Duration.ofMillis(500);

  @Override
  public void close() {
    get(node.stop());
    system.terminate();
    get(system.getWhenTerminated());
  }

  /** Creates collection {@code c} with two-dimensional vectors. */
  void create(int shards, @Nullable Integer replicas, @Nullable ShardingMethod method) {
    create(shards, replicas, method, VectorParams.of(2, Distance.EUCLID), OptimizersConfig.UNSET);
  }

  /** Creates collection {@code c} with one unnamed vector. */
  void create(
      int shards,
      @Nullable Integer replicas,
      @Nullable ShardingMethod method,
      VectorParams vector,
      OptimizersConfig optimizers) {
    var settings =
        new NewCollection(
            VectorsConfig.unnamed(vector),
            Map.of(),
            shards,
            method,
            replicas,
            null,
            null,
            null,
            HnswConfig.UNSET,
            optimizers,
            WalConfig.UNSET,
            null,
            null,
            null,
            null,
            null);
    get(node.collections().create("c", settings, PATIENCE));
  }

  /** Starts creating a fork of collection {@code c}. */
  CompletionStage<Boolean> fork(String name) {
    return node.collections()
        .create(name, forkRequest(null, Map.of("sampo_fork_of", "c")), PATIENCE);
  }

  @SuppressWarnings("NullAway") // javac drops the @Nullable in the type of `metadata`
  static NewCollection forkRequest(
      @Nullable Integer shards, Map<String, @Nullable Object> metadata) {
    return new NewCollection(
        new VectorsConfig(false, Map.of()),
        Map.of(),
        shards,
        null,
        null,
        null,
        null,
        null,
        HnswConfig.UNSET,
        OptimizersConfig.UNSET,
        WalConfig.UNSET,
        null,
        null,
        metadata,
        null,
        null);
  }

  /**
   * Starts the peers of a cluster, adds each to the list as soon as it runs, and waits until all
   * hear each other.
   */
  static void startAll(Path folder, int number, List<TestNode> peers) throws IOException {
    for (int id = 1; id <= number; id++) {
      peers.add(
          start(
              folder,
              id,
              FreePortAllocator.next(),
              peers.stream().findFirst().map(TestNode::uri),
              0));
    }
    for (var peer : peers) {
      Polling.await(
          () -> peer.node().metadataPlane().peers().allowing(PeerUse.TAKE).size() == number);
    }
  }

  static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  /** Starts or restarts a peer on its data folder and the given port. */
  static TestNode start(
      Path folder, long id, int port, Optional<String> bootstrap, long bytesPerSecond) {
    return start(folder, id, port, bootstrap, bytesPerSecond, Optional.empty());
  }

  /** Starts a peer that may store its snapshots and backups in a bucket. */
  static TestNode start(
      Path folder,
      long id,
      int port,
      Optional<String> bootstrap,
      long bytesPerSecond,
      Optional<BucketSettings> bucket) {
    return start(
        folder,
        id,
        port,
        bootstrap,
        bytesPerSecond,
        bucket,
        InstantSource.system(),
        new TestInstruments());
  }

  /** Starts a peer with its own wall clock, which records its metrics in {@code instruments}. */
  static TestNode start(
      Path folder,
      long id,
      int port,
      Optional<String> bootstrap,
      long bytesPerSecond,
      Optional<BucketSettings> bucket,
      InstantSource clock,
      TestInstruments instruments) {
    return start(
        folder,
        id,
        port,
        bootstrap,
        bytesPerSecond,
        bucket,
        clock,
        instruments,
        ResidencySettings.UNLIMITED);
  }

  /** Starts a peer that may close its replicas. */
  static TestNode start(
      Path folder,
      long id,
      int port,
      Optional<String> bootstrap,
      long bytesPerSecond,
      Optional<BucketSettings> bucket,
      InstantSource clock,
      TestInstruments instruments,
      ResidencySettings residency) {
    return start(
        folder,
        id,
        port,
        bootstrap,
        bytesPerSecond,
        bucket,
        clock,
        instruments,
        residency,
        DiskLimits.DEFAULTS);
  }

  /**
   * The space for the history of a peer's WAL, and for its archives.
   *
   * @param journal settings below {@code sampo.journal}
   */
  record DiskLimits(Map<String, Long> journal, ToLongFunction<Path> archiveRoom) {
    static final DiskLimits DEFAULTS = new DiskLimits(Map.of(), SnapshotSettings.FREE_SPACE);
  }

  static TestNode start(
      Path folder,
      long id,
      int port,
      Optional<String> bootstrap,
      long bytesPerSecond,
      Optional<BucketSettings> bucket,
      InstantSource clock,
      TestInstruments instruments,
      ResidencySettings residency,
      DiskLimits disk) {
    return start(
        folder,
        id,
        port,
        bootstrap,
        settings ->
            settings
                .with(ClusterKeys.TRANSFER_BYTES_PER_SECOND, bytesPerSecond)
                .bucket(bucket)
                .residency(residency)
                .clock(clock)
                .instruments(instruments),
        disk);
  }

  /** Starts or restarts a peer whose node type is Listener. */
  static TestNode startListener(Path folder, long id, int port, String bootstrap) {
    return start(
        folder,
        id,
        port,
        Optional.of(bootstrap),
        settings -> settings.with(StorageKeys.IS_LISTENER, true),
        DiskLimits.DEFAULTS);
  }

  static TestNode start(
      Path folder,
      long id,
      int port,
      Optional<String> bootstrap,
      UnaryOperator<TestSettings> own,
      DiskLimits disk) {
    var storage = folder.resolve("peer-" + id);
    boolean joins = bootstrap.isPresent() && !Files.exists(storage);
    var uri = "http://127.0.0.1:" + port;
    var system =
        TestPeer.system(
            ConfigFactory.parseMap(
                    Map.of(
                        "pekko.persistence.journal.plugin",
                        "sampo.journal",
                        "sampo.journal.dir",
                        storage.resolve("journal").toString()))
                .withFallback(ConfigFactory.parseMap(disk.journal()).atPath("sampo.journal")));
    var control = new AtomicReference<ActorSystem<Void>>();
    var setup =
        new DistributedModeSettings(
            StartFlags.of(uri, bootstrap),
            LocalNode.readVolume(storage),
            "1.20.0",
            TestPeer.settings(port),
            _ -> control.updateAndGet(_ -> SolePeerTest.controlSystem()));
    var settings =
        own.apply(new TestSettings(storage))
            .with(StorageKeys.ARCHIVE_INTERVAL, ARCHIVE_INTERVAL)
            .with(StorageKeys.SEARCH_TIMEOUT, PATIENCE)
            .with(ClusterKeys.BOOTSTRAP_TIMEOUT, PATIENCE)
            .archiveRoom(disk.archiveRoom())
            .cluster(setup)
            .build(id);
    var node = get(LocalNode.start(system, settings));
    if (joins) {
      // A peer gets no shards until its heartbeats arrive, so tests wait for it as operators do.
      assertThat(get(node.cluster().ready(PATIENCE))).as("peer %s is ready", id).isTrue();
    }
    return new TestNode(new PeerId(id), port, uri, node, system, control, settings.memory());
  }

  /** Waits until all peers vote. Before that, stopping one of three can cost the majority. */
  void awaitVoters() {
    Polling.await(() ->
        node().cluster().status().orElseThrow().peers().values().stream()
            .allMatch(ClusterStatus.Peer::voter));
  }
}
