package io.sampo.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.sampo.peers.RequestOutcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the cluster manifest on simulated pods, which start in any order, change address, lose a
 * disk and are removed.
 */
@Tag("long")
@Timeout(230)
class PodsClusterTest {
  private static final long POLL_MILLIS = 100;

  @TempDir Path folder;

  @Test
  void podsFindEachOtherWhateverHappens() throws Exception {
    try (var network = network();
        var pods = new Pods(folder, network)) {
      pods.start(2);
      pods.start(1);
      pods.start(0);
      await(() -> pods.areOne(3));
      assertThat(
              pods.ask(
                  1,
                  "PUT",
                  "/collections/c",
                  "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}, \"shard_number\": 6}"))
          .matches(RequestOutcome::isOk);
      assertThat(upsert(pods, 1, 1)).matches(RequestOutcome::isOk);

      pods.kill(1);
      pods.start(1);
      await(() -> pods.areOne(3));

      pods.kill(0);
      pods.wipe(0);
      pods.start(0);
      await(() -> pods.areOne(3));
      assertThat(pods.ask(0, "GET", "/collections/c", ""))
          .as("not a cluster of its own")
          .matches(RequestOutcome::isOk);

      assertThat(stop(network, pods, 2, 3)).as("a restart").isZero();
      assertThat(pods.areOne(3)).isTrue();
      assertThat(stop(network, pods, 2, 2)).as("scaled down").isZero();
      pods.kill(2);
      await(() -> pods.areOne(2));

      pods.start(2);
      await(() -> pods.areOne(3));
      await(() -> hasActiveReplicas(pods, 2));
      assertThat(upsert(pods, 2, 2)).matches(RequestOutcome::isOk);
      assertThat(pods.ask(2, "POST", "/collections/c/points/count", "{}").toString())
          .contains("\"count\":2");
    }
  }

  private static RequestOutcome upsert(Pods pods, int pod, int point) {
    return pods.ask(
        pod,
        "PUT",
        "/collections/c/points?wait=true",
        "{\"points\": [{\"id\": %d, \"vector\": [1, 2]}]}".formatted(point));
  }

  private static boolean hasActiveReplicas(Pods pods, int pod) {
    return pods.ask(pod, "GET", "/collections/c/cluster", "")
            instanceof RequestOutcome.Responded given
        && given.result().path("shard_transfers").isEmpty()
        && given.result().path("local_shards").findValuesAsText("state").contains("Active");
  }

  private static PodNetwork network() {
    try {
      return new PodNetwork();
    } catch (IOException e) {
      throw new AssertionError("this test needs the right to create network namespaces", e);
    }
  }

  /** Runs the preStop hook against a mock Kubernetes API that reports the given replica count. */
  private static int stop(PodNetwork network, Pods pods, int pod, int replicas) throws Exception {
    var kubernetes =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(network.gateway()), 0), 0);
    kubernetes.createContext(
        "/apis/apps/v1/namespaces/default/statefulsets/sampo",
        exchange -> {
          var response =
              "{\"metadata\": {}, \"spec\": {\"replicas\": %d}}"
                  .formatted(replicas)
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, response.length);
          exchange.getResponseBody().write(response);
          exchange.close();
        });
    kubernetes.start();
    try {
      return pods.beforeStop(
          pod, URI.create("http://" + network.gateway() + ":" + kubernetes.getAddress().getPort()));
    } finally {
      kubernetes.stop(0);
    }
  }

  /** Polls until the condition holds, bounded only by the test's timeout. */
  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(POLL_MILLIS);
    }
  }
}
