package io.sampo.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.node.tls.PemFileReader;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * The pre-stop hook of a Kubernetes pod, started by {@code bin/pod stop}. If the StatefulSet was
 * scaled down so that this pod will not return, it drains and removes the peer. On a restart, or
 * when the whole set is deleted, it does nothing.
 */
final class PodScaleDownHook {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

  /** How long each request to move this peer's replicas away waits for that to finish. */
  private static final int WAIT_SECONDS = 10;

  private static final int MAX_FAILURES = 60;
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Map<String, String> environment;
  private final HttpClient node = HttpClient.newHttpClient();

  PodScaleDownHook(Map<String, String> environment) {
    this.environment = environment;
  }

  /** Exits with 0 if there was nothing to do or the drain has finished. */
  public static void main(String[] arguments) throws InterruptedException {
    try {
      System.out.println("pod: " + new PodScaleDownHook(System.getenv()).run());
    } catch (IOException | GeneralSecurityException e) {
      System.err.println("pod: the peer keeps its replicas: " + e);
      System.exit(1);
    }
  }

  /** Runs the hook and returns a description of what it did. */
  String run() throws IOException, GeneralSecurityException, InterruptedException {
    var pod = needed("POD_NAME");
    int dash = pod.lastIndexOf('-');
    int ordinal = Integer.parseInt(pod.substring(dash + 1));
    var set = set(pod.substring(0, dash));
    int replicas = set.path("spec").path("replicas").asInt(1);
    int first = set.path("spec").path("ordinals").path("start").asInt(0);
    if (replicas == 0 || set.path("metadata").has("deletionTimestamp")) {
      return "the whole set ends, and every peer keeps its replicas";
    }
    if (ordinal < first + replicas) {
      return "it comes back, and keeps its replicas";
    }
    return drain(ask("GET", "/cluster").path("peer_id").asText());
  }

  /**
   * Drains the peer. Errors are retried, because the cluster may be electing a leader or may have
   * just removed this peer.
   */
  private String drain(String peer) throws IOException, InterruptedException {
    int failures = 0;
    while (true) {
      try {
        if (ask("DELETE", "/cluster/peer/%s?drain=true&timeout=%d".formatted(peer, WAIT_SECONDS))
            .asBoolean()) {
          awaitRemoval();
          return "peer " + peer + " is emptied and has left the cluster";
        }
        failures = 0;
        System.out.println("pod: peer " + peer + " is being emptied");
      } catch (IOException e) {
        if (++failures == MAX_FAILURES) {
          throw e;
        }
        Thread.sleep(PAUSE);
      }
    }
  }

  /** Waits until the node has seen its removal from the cluster, so its volume can rejoin later. */
  private void awaitRemoval() throws IOException, InterruptedException {
    var status = "consensus_thread_status";
    for (int i = 0; i < MAX_FAILURES; i++) {
      if (ask("GET", "/cluster").path(status).path(status).asText().equals("stopped")) {
        return;
      }
      Thread.sleep(PAUSE);
    }
  }

  private String needed(String name) throws IOException {
    var value = environment.get(name);
    if (value == null || value.isBlank()) {
      throw new IOException(name + " is not set");
    }
    return value;
  }

  private JsonNode set(String name)
      throws IOException, GeneralSecurityException, InterruptedException {
    var path =
        "/apis/apps/v1/namespaces/%s/statefulsets/%s".formatted(needed("POD_NAMESPACE"), name);
    var proxy = environment.get("KUBERNETES_PROXY"); // the URL of a `kubectl proxy`
    if (proxy != null) {
      return send(node, HttpRequest.newBuilder(URI.create(proxy + path)));
    }
    var host = needed("KUBERNETES_SERVICE_HOST");
    var api =
        "https://%s:%s"
            .formatted(
                host.contains(":") ? "[" + host + "]" : host, needed("KUBERNETES_SERVICE_PORT"));
    try (var client =
        HttpClient.newBuilder().sslContext(trusting(ACCOUNT.resolve("ca.crt"))).build()) {
      return send(
          client,
          HttpRequest.newBuilder(URI.create(api + path))
              .header("Authorization", "Bearer " + Files.readString(ACCOUNT.resolve("token"))));
    }
  }

  private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
    var store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    for (var certificate : PemFileReader.certificates(authority)) {
      store.setCertificateEntry(certificate.getSerialNumber().toString(), certificate);
    }
    var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    trust.init(store);
    var context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return context;
  }

  /** Sends a request to the node in this pod and returns its result. */
  private JsonNode ask(String method, String path) throws IOException, InterruptedException {
    var port = environment.getOrDefault("QDRANT__SERVICE__HTTP_PORT", "6333");
    var host = environment.getOrDefault("QDRANT__SERVICE__HOST", "127.0.0.1");
    var request =
        HttpRequest.newBuilder(
                URI.create(
                    "http://%s:%s%s"
                        .formatted(host.equals("0.0.0.0") ? "127.0.0.1" : host, port, path)))
            .method(method, HttpRequest.BodyPublishers.noBody());
    var key = environment.get("QDRANT__SERVICE__API_KEY");
    return send(node, key == null ? request : request.header("api-key", key)).path("result");
  }

  private static JsonNode send(HttpClient client, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    var sent = request.timeout(REQUEST_TIMEOUT).build();
    var response = client.send(sent, BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(
          "%s answers %d: %s".formatted(sent.uri(), response.statusCode(), response.body()));
    }
    return JSON.readTree(response.body());
  }
}
