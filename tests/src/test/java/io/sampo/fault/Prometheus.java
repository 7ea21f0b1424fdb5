package io.sampo.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.peers.LocalCluster;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A Prometheus process on loopback that scrapes a cluster and evaluates rules. */
final class Prometheus implements AutoCloseable {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Process process;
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
                .formatted(
                    JSON.writeValueAsString(rules.toString()), JSON.writeValueAsString(targets)));
    url = URI.create("http://127.0.0.1:" + FreePortAllocator.next());
    process =
        new ProcessBuilder(
                "prometheus",
                "--config.file=" + config,
                "--storage.tsdb.path=" + folder.resolve("data"),
                "--web.listen-address=" + url.getAuthority())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("prometheus.log").toFile())
            .start();
  }

  boolean isReady() {
    return get("/-/ready").isOk();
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
    var response = get("/api/v1/" + path);
    assertThat(response).as(path).matches(RequestOutcome::isOk);
    try {
      return JSON.readTree(((RequestOutcome.Responded) response).text()).path("data");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private RequestOutcome get(String path) {
    return RequestOutcome.to(url, "GET", path, Optional.empty(), Duration.ofSeconds(60));
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
