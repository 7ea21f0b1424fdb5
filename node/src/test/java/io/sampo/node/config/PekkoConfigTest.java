package io.sampo.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.AddressFromURIString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PekkoConfigTest {
  @TempDir Path folder = Path.of(".");

  @Test
  void theDataPlaneIsLocalAndLogsWhereItsStorageIs() {
    var config = PekkoConfig.data(settings(Map.of()));

    assertThat(config.getString("pekko.actor.provider")).isEqualTo("local");
    assertThat(config.getString("sampo.journal.dir")).endsWith("/storage/journal");
    assertThat(config.getString("pekko.loglevel")).isEqualTo("INFO");
    assertThat(config.getMemorySize("sampo.journal.history-bytes").toBytes()).isEqualTo(256 << 20);
    neverEndsTheProcess(config);
  }

  @Test
  void theHistoryOfTheLogIsAsLargeAsToldInMegabytes() {
    var config = PekkoConfig.data(settings(Map.of("SAMPO__STORAGE__WAL__HISTORY_MB", "3")));

    assertThat(config.getMemorySize("sampo.journal.history-bytes").toBytes()).isEqualTo(3 << 20);
  }

  @Test
  void aStandaloneNodeKeepsNoWalHistory() {
    var config = PekkoConfig.data(settings(Map.of("QDRANT__CLUSTER__ENABLED", "false")));

    assertThat(config.getMemorySize("sampo.journal.history-bytes").toBytes()).isZero();
  }

  @Test
  void noActorSystemBeginsWithWhatNobodyUses() {
    for (var config :
        List.of(
            PekkoConfig.data(settings(Map.of())),
            PekkoConfig.control(settings(Map.of()), "node-0", 0))) {
      assertThat(config.getStringList("pekko.actor.typed.library-extensions")).isEmpty();
      var serializers = config.getObject("pekko.actor.serializers").keySet();
      assertThat(serializers)
          .contains("sampo-coordinator", "pekko-cluster")
          .doesNotContain("pekko-pubsub", "reliable-delivery");
      assertThat(config.getObject("pekko.actor.serialization-bindings").unwrapped().values())
          .allSatisfy(name -> assertThat(serializers).contains(String.valueOf(name)));
    }
  }

  @Test
  void theControlPlaneIsAClusterThatOnlyConsensusShrinks() {
    var config = PekkoConfig.control(settings(Map.of()), "node-0", 0);

    assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
    var artery = config.getConfig("pekko.remote.artery");
    assertThat(artery.getString("canonical.hostname")).isEqualTo("node-0");
    assertThat(artery.getInt("canonical.port")).isZero();
    assertThat(artery.getString("bind.hostname")).isEqualTo("::");
    assertThat(artery.getInt("bind.port")).isZero();
    var cluster = config.getConfig("pekko.cluster");
    assertThat(cluster.getString("downing-provider-class"))
        .isEqualTo("io.sampo.cluster.control.formation.RaftDowningProvider");
    assertThat(cluster.getStringList("seed-nodes")).isEmpty();
    assertThat(cluster.getBoolean("run-coordinated-shutdown-when-down")).isTrue();
    assertThat(cluster.getBoolean("jmx.enabled")).isFalse();
    assertThat(cluster.getDuration("singleton.hand-over-retry-interval")).hasMillis(200);
    assertThat(cluster.getDuration("singleton-proxy.singleton-identification-interval"))
        .hasMillis(50);
    speaksNoJavaSerialization(config);
    neverEndsTheProcess(config);
    endsOnlyWhereItIsTold(config);
  }

  @Test
  void aFixedControlPortIsBoundToo() {
    var artery =
        PekkoConfig.control(settings(Map.of()), "node-0", 6336).getConfig("pekko.remote.artery");

    assertThat(artery.getInt("canonical.port")).isEqualTo(6336);
    assertThat(artery.getInt("bind.port")).isEqualTo(6336);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"qdrant_node_1", "db_1.net", "db-0.7eleven", "10-1-2-3.42", "-db", "db-.svc."})
  void aHostThatPekkoCannotParseIsEscaped(String host) {
    var parsed = AddressFromURIString.parse("pekko://system@" + canonicalHost(host) + ":1");

    assertThat(parsed.getHost().map(ControlHostNames::unescape)).contains(host);
  }

  @ParameterizedTest
  @ValueSource(strings = {"db-0.db.svc.", "3f4e5d6c7b8a", "123456789012", "10.1.2.3", "[::1]"})
  void otherHostsStayAsEarlierReleasesKnowThem(String host) {
    assertThat(canonicalHost(host)).isEqualTo(host);
  }

  private String canonicalHost(String host) {
    return PekkoConfig.control(settings(Map.of()), host, 0)
        .getString("pekko.remote.artery.canonical.hostname");
  }

  private static void speaksNoJavaSerialization(Config config) {
    assertThat(config.getBoolean("pekko.actor.allow-java-serialization")).isFalse();
  }

  private static void neverEndsTheProcess(Config config) {
    assertThat(config.getBoolean("pekko.coordinated-shutdown.exit-jvm")).isFalse();
    assertThat(config.getBoolean("pekko.coordinated-shutdown.run-by-jvm-shutdown-hook")).isFalse();
    assertThat(config.getBoolean("pekko.jvm-exit-on-fatal-error")).isFalse();
  }

  private static void endsOnlyWhereItIsTold(Config config) {
    assertThat(config.getBoolean("pekko.coordinated-shutdown.run-by-actor-system-terminate"))
        .isFalse();
  }

  private NodeSettings settings(Map<String, String> variables) {
    var environment = new HashMap<>(variables);
    environment.putIfAbsent("QDRANT__CLUSTER__ENABLED", "true");
    var loaded = ConfigLoader.load(folder, environment, Optional.empty());
    assertThat(loaded).isInstanceOf(ConfigLoadResult.Valid.class);
    return ((ConfigLoadResult.Valid) loaded).settings();
  }
}
