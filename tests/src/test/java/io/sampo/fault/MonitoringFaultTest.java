package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.GrpcClients;
import io.sampo.harness.Json;
import io.sampo.harness.Program;
import io.sampo.peers.ClusterTestBase;
import io.sampo.peers.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the alert rules and the dashboard. Needs {@code prometheus} and {@code promtool}. */
@Tag("long")
@Timeout(900)
class MonitoringFaultTest extends ClusterTestBase {
  private static final Path FILES = Path.of("../k8s/monitoring").toAbsolutePath().normalize();
  private static final Pattern SELECTOR = Pattern.compile("\\w+(?=\\{)");
  private static final int MISSED_WRITES = 1100;
  private static final List<String> FAULT_ALERTS =
      List.of(
          "SampoNodeDown",
          "SampoPeerUnreachable",
          "SampoShardUnderReplicated",
          "SampoShardUnavailable",
          "SampoReplicaLagging",
          "SampoNoLeader");

  private final LocalCluster cluster = clusters.direct(3);

  @Test
  void theRulesPassTheirUnitTests() {
    Program.of("promtool", "test", "rules", FILES.resolve("alerts.test.yaml")).succeed();
  }

  @Test
  void alertsFollowFaultsAndEveryPanelHasData(@TempDir Path folder) throws Exception {
    for (var peer : cluster.peers()) {
      peer.set("cluster.p2p.max_transfer_mb_per_sec", "1");
      peer.set("audit.enabled", "true");
    }
    cluster.peers().forEach(peer -> peer.start());
    cluster.awaitAgreement();
    var replicated = ReplicatedCollection.create(cluster, 1, 3, 1);
    var unreplicated = ReplicatedCollection.create(cluster, 3, 1, 1);
    send("PUT", "/quotas", "{'enabled':true,'max_disk_usage_percent':100}");
    send("PUT", "/backups/schedules/daily", "{'interval_sec':86400}");
    send("PATCH", unreplicated.path(), "{'metadata':{'sampo_changes':{'retain_sec':3600}}}");
    try (var prometheus = new Prometheus(folder, FILES.resolve("alerts.yaml"), cluster)) {
      cluster.awaitTrue("Prometheus", prometheus::isReady);
      awaitHealthy(prometheus);
      sendRequests(prometheus, replicated);
      transferShard(prometheus);
      freezePeer(prometheus, replicated);
      assertThat(send("GET", unreplicated.path() + "/memory", "").path("warnings")).hasSize(1);
      assertThat(send("POST", "/audit/logs", "{}").path("missing_peers")).hasSize(1);

      cluster.peer(1).kill();
      cluster.awaitTrue(
          "alerts " + FAULT_ALERTS, () -> prometheus.alerts().containsAll(FAULT_ALERTS));
      cluster.peer(2).resume();
      cluster.peer(1).start();
      awaitHealthy(prometheus);

      assertThat(dashboardQueries()).isNotEmpty().allMatch(prometheus::hadData);
      var rules = prometheus.api("rules");
      assertThat(rules.findValuesAsText("health")).containsOnly("ok");
      assertThat(
              SELECTOR
                  .matcher(rules.findValuesAsText("query").toString())
                  .results()
                  .map(found -> found.group())
                  // Only a standby has these, so StandbyTest checks them.
                  .filter(metric -> !metric.startsWith("sampo_standby_")))
          .isNotEmpty()
          .allMatch(prometheus::hadData);
    }
  }

  private void awaitHealthy(Prometheus prometheus) {
    await(prometheus, "sum(sampo_ready) == 3 and max(sampo_replica_lag_operations) == 0");
    cluster.awaitTrue(
        "no fault alerts", () -> Collections.disjoint(prometheus.alerts(), FAULT_ALERTS));
  }

  /** Sends requests in two scrape intervals, because a rate needs two samples. */
  private void sendRequests(Prometheus prometheus, ReplicatedCollection collection)
      throws Exception {
    var peer = cluster.peer(0);
    try (var grpc = GrpcClients.official(peer.process().grpcPort())) {
      for (int round = 1; round <= 2; round++) {
        collection.write(peer, round, round);
        grpc.countAsync(collection.name()).get();
        await(prometheus, "sum(grpc_responses_total) == " + round);
      }
    }
  }

  /** Copies 16 MB, which the rate limit spreads over several scrapes. */
  private void transferShard(Prometheus prometheus) {
    var collection = ReplicatedCollection.create(cluster, 1, 1, 1);
    var path = collection.path();
    var random = new Random(1);
    var noise = new byte[750_000];
    for (int id = 0; id < 16; id++) {
      random.nextBytes(noise);
      send(
          "PUT",
          path + "/points?wait=true",
          "{'points':[{'id':%d,'vector':{},'payload':{'noise':'%s'}}]}"
              .formatted(id, Base64.getEncoder().encodeToString(noise)));
    }
    var source = collection.holders().getFirst();
    var target = cluster.peer((source.number() + 1) % 3);
    var transfer =
        "{'shard_id':0,'from_peer_id':%d,'to_peer_id':%d,'method':'snapshot'}"
            .formatted(source.id(), target.id());
    collection.command(cluster.peer(0), "replicate_shard", transfer).require(200);
    cluster.awaitTrue(
        "partial progress", () -> prometheus.hadData("sampo_transfer_progress_ratio > 0 < 1"));
    await(
        prometheus,
        "sum(sampo_transfers_total{outcome='finished'}) > 0 and absent(sampo_transfer_elapsed_seconds)");
  }

  private void freezePeer(Prometheus prometheus, ReplicatedCollection collection) {
    long frozen = cluster.peer(2).id();
    cluster.peer(2).pause();
    await(
        prometheus,
        "max(sampo_peer_reachable{peer_id='%d'}) == 0 and sum(sampo_raft_has_leader) == 2"
            .formatted(frozen));
    cluster.awaitOk(
        "a write without the frozen peer", () -> collection.upsert(cluster.peer(0), 1, 1));
    var deletes = Collections.nCopies(MISSED_WRITES, "{'delete':{'points':[1]}}");
    send("POST", collection.path() + "/points/batch", "{'operations':" + deletes + "}");
    await(
        prometheus,
        "sampo_replica_lag_operations{peer_id='%d'} > %d < %d"
            .formatted(frozen, MISSED_WRITES, MISSED_WRITES + 50));
  }

  private static List<String> dashboardQueries() throws IOException {
    return Json.parse(Files.readString(FILES.resolve("dashboard.json")))
        .findValuesAsText("expr")
        .stream()
        .map(query ->
            query
                .replace("$job", "sampo")
                .replace("$namespace", "test")
                .replace("$instance", ".*")
                .replace("$__rate_interval", "1m"))
        .toList();
  }

  private void await(Prometheus prometheus, String condition) {
    cluster.awaitTrue(condition, () -> !prometheus.query(condition).isEmpty());
  }

  private JsonNode send(String method, String path, String body) {
    return cluster.peer(0).call(method, path, body);
  }
}
