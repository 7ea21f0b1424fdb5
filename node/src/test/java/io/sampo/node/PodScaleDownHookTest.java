package io.sampo.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the Kubernetes scale-down hook. One stub server plays both the Kubernetes API and the node.
 */
class PodScaleDownHookTest {
  private static final String SET = "GET /apis/apps/v1/namespaces/prod/statefulsets/my-sampo";

  private final List<String> asked = new CopyOnWriteArrayList<>();
  private volatile String set = "{\"metadata\": {}, \"spec\": {\"replicas\": 3}}";
  private HttpServer server;

  @BeforeEach
  void serve() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          var request = exchange.getRequestMethod() + " " + exchange.getRequestURI();
          asked.add(request);
          boolean last = asked.stream().filter(request::equals).count() == 3;
          var response =
              request.equals(SET)
                  ? set
                  : request.equals("GET /cluster")
                      ? "{\"result\": {\"peer_id\": 77, \"consensus_thread_status\": {\"consensus_thread_status\": \"stopped\"}}}"
                      : "{\"result\": " + last + "}";
          var bytes = response.getBytes(UTF_8);
          exchange.sendResponseHeaders(200, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void end() {
    server.stop(0);
  }

  private String run(String pod) throws Exception {
    var port = Integer.toString(server.getAddress().getPort());
    return new PodScaleDownHook(
            Map.of(
                "POD_NAME",
                pod,
                "POD_NAMESPACE",
                "prod",
                "KUBERNETES_PROXY",
                "http://127.0.0.1:" + port,
                "QDRANT__SERVICE__HTTP_PORT",
                port))
        .run();
  }

  @Test
  void aPodThatIsNotWantedAnyMoreIsEmptied() throws Exception {
    assertThat(run("my-sampo-3")).isEqualTo("peer 77 is emptied and has left the cluster");
    var drain = "DELETE /cluster/peer/77?drain=true&timeout=10";
    assertThat(asked).containsExactly(SET, "GET /cluster", drain, drain, drain, "GET /cluster");
  }

  @Test
  void aPodThatComesBackKeepsWhatItHas() throws Exception {
    assertThat(run("my-sampo-2")).isEqualTo("it comes back, and keeps its replicas");
    assertThat(asked).containsExactly(SET);
  }

  @Test
  void aSetThatEndsKeepsItsData() throws Exception {
    set = "{\"metadata\": {}, \"spec\": {\"replicas\": 0}}";
    assertThat(run("my-sampo-0")).startsWith("the whole set ends");
    set = "{\"metadata\": {\"deletionTimestamp\": \"now\"}, \"spec\": {\"replicas\": 3}}";
    assertThat(run("my-sampo-5")).startsWith("the whole set ends");
    assertThat(asked).containsOnly(SET);
  }

  @Test
  void whatIsMissingIsNamed() {
    assertThatThrownBy(() -> new PodScaleDownHook(Map.of()).run())
        .hasMessage("POD_NAME is not set");
  }
}
