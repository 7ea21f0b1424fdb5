package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.sampo.cluster.api.cluster.BalanceMode;
import io.sampo.cluster.api.cluster.ClusterStatus;
import io.sampo.cluster.api.settings.ClusterKeys;
import io.sampo.cluster.control.coordinator.CollectionSupervisorShardRegion;
import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.wire.TestPeer;
import io.sampo.storage.model.PeerId;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single-peer cluster: bootstrap, restart and reinitialization. */
class SolePeerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final PeerId SELF = new PeerId(4711);
  private static final String URI = "http://127.0.0.1:6335";
  private static final ClusterStatus.Peer KNOWN = new ClusterStatus.Peer(URI + "/", "1.19.0", true);

  @TempDir Path storage = Path.of(".");

  /** A running node and its actor system. */
  private record Running(LocalNode node, ActorSystem<Void> system) implements AutoCloseable {
    @Override
    public void close() {
      get(node.stop());
      system.terminate();
      get(system.getWhenTerminated());
    }
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
  }

  private Running start(boolean reinit) {
    var system =
        TestPeer.system(
            ConfigFactory.parseMap(
                Map.of(
                    "pekko.persistence.journal.plugin",
                    "sampo.journal",
                    "sampo.journal.dir",
                    storage.resolve("journal").toString())));
    var setup =
        new DistributedModeSettings(
            new StartFlags(Optional.of(URI), Optional.empty(), reinit, false),
            LocalNode.readVolume(storage),
            "1.19.0",
            TestPeer.settings(0),
            _ -> controlSystem());
    var node =
        get(
            LocalNode.start(
                system,
                new TestSettings(storage)
                    .with(ClusterKeys.BOOTSTRAP_TIMEOUT, PATIENCE)
                    .cluster(setup)
                    .build(SELF.value())));
    return new Running(node, system);
  }

  static ActorSystem<Void> controlSystem() {
    return ActorSystem.create(
        Behaviors.empty(),
        "sampo-control",
        ConfigFactory.parseMap(
                Map.of(
                    "pekko.actor.provider",
                    "cluster",
                    "pekko.cluster.downing-provider-class",
                    "io.sampo.cluster.control.formation.RaftDowningProvider"))
            .withFallback(TestPeer.remoting(0))
            .withFallback(
                ConfigFactory.load().getConfig(CollectionSupervisorShardRegion.CONFIG_PATH))
            .withFallback(ConfigFactory.load()));
  }

  /** Writes a metadata key, which succeeds only if the peer runs the coordinator. */
  private static void put(Running peer, String key) {
    assertThat(get(peer.node().cluster().putMetadata(key, "1", true, PATIENCE))).isTrue();
  }

  @Test
  void clientsCannotChangeReservedMetadataKeys() {
    try (var peer = start(false)) {
      var cluster = peer.node().cluster();
      get(cluster.balance(BalanceMode.PLAN));
      var before = peer.node().catalog().keys();
      for (var name :
          List.of(
              "balance",
              "quotas",
              "drain/" + SELF,
              "peer/" + SELF,
              "replicas/x",
              "backups/schedules/s",
              "backups/runs/s")) {
        for (var json : Arrays.asList("true", "null", null)) {
          for (boolean wait : new boolean[] {true, false}) {
            assertThatThrownBy(
                    () -> get(cluster.putMetadata("sampo/" + name, json, wait, PATIENCE)))
                .hasMessageContaining("`sampo/` are reserved");
          }
        }
      }
      assertThatThrownBy(() -> put(peer, "sampo/future")).hasMessageContaining("reserved");
      assertThat(get(cluster.putMetadata("sampo/left-over", null, true, PATIENCE))).isTrue();
      assertThat(peer.node().catalog().keys()).isEqualTo(before).containsKey("sampo/balance");

      put(peer, "sampo");
      put(peer, "my/sampo/key");
    }
  }

  @Test
  void aReinitializedPeerKeepsItsDataAndAddress() {
    try (var peer = start(false)) {
      put(peer, "first");
      assertThat(peer.node().cluster().status().orElseThrow().peers())
          .containsExactly(Map.entry(SELF, KNOWN));
    }
    assertThat(LocalNode.readVolume(storage).uri()).contains(URI);

    for (int round = 0; round < 2; round++) {
      try (var peer = start(true)) {
        put(peer, "anew" + round);
        assertThat(peer.node().cluster().metadata("first")).contains("1");
        assertThat(peer.node().cluster().status().orElseThrow().peers())
            .containsExactly(Map.entry(SELF, KNOWN));
      }
      assertThat(LocalNode.readVolume(storage).uri()).contains(URI);
    }

    try (var peer = start(false)) {
      put(peer, "last");
      assertThat(peer.node().cluster().metadataKeys())
          .containsExactly("anew0", "anew1", "first", "last");
    }
  }
}
