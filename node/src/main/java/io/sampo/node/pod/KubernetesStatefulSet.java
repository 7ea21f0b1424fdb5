package io.sampo.node.pod;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.network.ClientSslContexts;
import io.sampo.runtime.JsonMappers;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Reads a StatefulSet from the Kubernetes API, with the pod's service account. */
public final class KubernetesStatefulSet implements StatefulSet {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);

  /** Size limit of a Kubernetes API response, enough for a thousand pods' volume claims. */
  private static final int MAX_RESPONSE_BYTES = 8 << 20;

  private final String name;
  private final Map<String, String> environment;

  public KubernetesStatefulSet(String name, Map<String, String> environment) {
    this.name = name;
    this.environment = environment;
  }

  @Override
  public Set<Integer> desiredOrdinals() throws IOException, InterruptedException {
    var set = read();
    if (set.path("metadata").has("deletionTimestamp")) {
      return Set.of();
    }
    int first = set.at("/spec/ordinals/start").asInt(0);
    return IntStream.range(first, first + set.at("/spec/replicas").asInt())
        .boxed()
        .collect(toSet());
  }

  @Override
  public Set<Integer> claimedOrdinals() throws IOException, InterruptedException {
    var volume = environment.get("VOLUME_NAME");
    if (volume == null) {
      return Set.of(); // the 0.1.0 Kubernetes manifests do not permit listing volume claims
    }
    // Kubernetes labels the claims with the set's selector.
    var selector =
        read().at("/spec/selector/matchLabels").properties().stream()
            .map(label -> label.getKey() + "=" + label.getValue().asText())
            .collect(joining(","));
    var claimName = Pattern.compile(Pattern.quote(volume + "-" + name + "-") + "([0-9]{1,9})");
    return get(
            "api/v1", "persistentvolumeclaims?labelSelector=" + URLEncoder.encode(selector, UTF_8))
        .path("items")
        .valueStream()
        .map(claim -> claimName.matcher(claim.at("/metadata/name").asText()))
        .filter(Matcher::matches)
        .map(match -> Integer.valueOf(match.group(1)))
        .collect(toSet());
  }

  private JsonNode read() throws IOException, InterruptedException {
    return get("apis/apps/v1", "statefulsets/" + name);
  }

  private JsonNode get(String group, String resource) throws IOException, InterruptedException {
    var path = "/%s/namespaces/%s/%s".formatted(group, variable("POD_NAMESPACE"), resource);
    var response = get(path);
    var failure = "Kubernetes returned HTTP %s for %s".formatted(response.statusCode(), path);
    return switch (response.statusCode()) {
      case 200 -> JsonMappers.PLAIN.readTree(response.body());
      case 401, 403, 404 -> throw new InaccessibleException(failure);
      default -> throw new IOException(failure);
    };
  }

  /** Sends a GET to the Kubernetes API. Rereads the credentials, which the kubelet rotates. */
  private HttpResponse<String> get(String path) throws IOException, InterruptedException {
    try {
      var proxy = environment.get("KUBERNETES_PROXY"); // the URL of a `kubectl proxy`
      if (proxy != null) {
        return send(HttpClient.newBuilder(), HttpRequest.newBuilder(URI.create(proxy + path)));
      }
      var host = variable("KUBERNETES_SERVICE_HOST");
      var server =
          "https://%s:%s"
              .formatted(
                  host.contains(":") ? "[" + host + "]" : host,
                  variable("KUBERNETES_SERVICE_PORT"));
      if (!Files.isReadable(ACCOUNT.resolve("token"))) {
        throw new InaccessibleException("The pod has no service account token in " + ACCOUNT);
      }
      var tls = ClientSslContexts.create(Optional.of(ACCOUNT.resolve("ca.crt")), Optional.empty());
      return send(
          HttpClient.newBuilder().sslContext(tls),
          HttpRequest.newBuilder(URI.create(server + path))
              .header(
                  "Authorization", "Bearer " + Files.readString(ACCOUNT.resolve("token")).strip()));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new InaccessibleException("The Kubernetes API is misconfigured: " + e.getMessage());
    }
  }

  private static HttpResponse<String> send(HttpClient.Builder builder, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    var client = builder.version(HttpClient.Version.HTTP_1_1).build();
    try {
      return client
          .sendAsync(
              request.build(), BodyHandlers.limiting(BodyHandlers.ofString(), MAX_RESPONSE_BYTES))
          .get(REQUEST_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new IOException("Cannot reach the Kubernetes API: " + e.getCause(), e);
    } catch (TimeoutException e) {
      throw new IOException("The Kubernetes API did not respond in time", e);
    } finally {
      client.shutdownNow();
    }
  }

  private String variable(String key) throws InaccessibleException {
    var value = environment.getOrDefault(key, "");
    if (value.isBlank()) {
      throw new InaccessibleException(key + " is not set");
    }
    return value;
  }
}
