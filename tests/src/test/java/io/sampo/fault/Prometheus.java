package io.sampo.fault;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.harness.Json;
import io.sampo.harness.Program;
import io.sampo.harness.Rest;
import io.sampo.peers.LocalCluster;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A Prometheus process on loopback that scrapes a cluster and evaluates rules. */
final class Prometheus implements AutoCloseable {

  private final Program.Daemon process;
  private final URI url;

  Prometheus(Path folder, Path rules, LocalCluster cluster) throws IOException {
    var targets =
        cluster.peers().stream().map(peer -> peer.process().url().getAuthority()).toList();
    var config =
        Files.writeString(
            folder.resolve("prometheus.yml"),
            """
            global: {scrape_interval: 3s, evaluation_interval: 1s}
            rule_files: [%s]
            scrape_configs:
              - job_name: sampo
                static_configs: [{targets: %s, labels: {namespace: test}}]
            """
                .formatted(Json.of(rules.toString()), Json.of(targets)));
    url = URI.create("http://127.0.0.1:" + FreePortAllocator.next());
    var data = "--storage.tsdb.path=" + folder.resolve("data");
    var address = "--web.listen-address=" + url.getAuthority();
    process =
        Program.of("prometheus", "--config.file=" + config, data, address)
            .start(folder.resolve("prometheus.log"));
  }

  boolean isReady() {
    return Rest.at(url).get("/-/ready").isOk();
  }

  /** Returns the series of an instant query. Fails if the query is invalid. */
  JsonNode query(String expression) {
    return api("query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8))
        .path("result");
  }

  /** Returns true if the expression has had a value other than NaN since Prometheus started. */
  boolean hadData(String expression) {
    return !query("count_over_time(((" + expression + ") > -Inf)[30m:1s])").isEmpty();
  }

  /** Returns the names of the pending and firing alerts. */
  List<String> alerts() {
    return api("alerts").findValuesAsText("alertname");
  }

  /** Returns the {@code data} of a response of the HTTP API. */
  JsonNode api(String path) {
    return Rest.at(url).get("/api/v1/" + path).require(200).json().path("data");
  }

  @Override
  public void close() {
    process.close();
  }
}
