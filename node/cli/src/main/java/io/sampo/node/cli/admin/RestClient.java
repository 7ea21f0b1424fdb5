package io.sampo.node.cli.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.failure.InterruptibleWait;
import io.sampo.node.network.HttpProxy;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.runtime.http.RetryAfter;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ProtocolException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/**
 * A blocking client of one node's REST API. Requests return the {@code result} of the response.
 * Redirects are not followed, so the API key never goes to another host. Thread-safe.
 */
public final class RestClient implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /**
   * The maximum response size. It fits the telemetry of about 80,000 replicas, and bounds the
   * memory needed for parsing.
   */
  private static final int MAX_RESPONSE_BYTES = 16 << 20;

  /**
   * The maximum number of characters of a plain-text error response to include in an error message.
   */
  private static final int MAX_QUOTED_CHARS = 200;

  private final String base;
  private final Optional<String> apiKey;
  private final Optional<HttpProxy> proxy;
  private final Duration requestTimeout;
  private final HttpClient http;
  private final Consumer<String> warnings;

  /**
   * Creates a client without connecting.
   *
   * @param base the scheme, host and port, and a path prefix if a proxy needs one
   * @param tls empty for the JDK's trust store and no client certificate
   */
  public RestClient(
      URI base,
      Optional<String> apiKey,
      Optional<SSLContext> tls,
      Optional<HttpProxy> proxy,
      Duration requestTimeout) {
    this.base = base.toString().replaceFirst("/+$", "");
    this.apiKey = apiKey;
    this.proxy = proxy;
    this.requestTimeout = requestTimeout;
    var builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    tls.ifPresent(builder::sslContext);
    proxy.map(HttpProxy::address).map(ProxySelector::of).ifPresent(builder::proxy);
    this.http = builder.build();
    this.warnings = _ -> {};
  }

  private RestClient(
      RestClient other, Optional<String> apiKey, Duration timeout, Consumer<String> warnings) {
    this.base = other.base;
    this.apiKey = apiKey;
    this.warnings = warnings;
    this.proxy = other.proxy;
    this.requestTimeout = timeout;
    this.http = other.http;
  }

  /** Returns a client with another key or token. Closing either client closes both. */
  public RestClient withApiKey(String key) {
    return new RestClient(this, Optional.of(key), requestTimeout, warnings);
  }

  /** Returns a client on the same connections that waits this long for each response. */
  public RestClient withTimeout(Duration timeout) {
    return new RestClient(this, apiKey, timeout, warnings);
  }

  /** Returns a client on the same connections that passes on the {@code warnings} of responses. */
  public RestClient withWarnings(Consumer<String> receiver) {
    return new RestClient(this, apiKey, requestTimeout, receiver);
  }

  public Optional<String> apiKey() {
    return apiKey;
  }

  /**
   * Percent-encodes a name as one URL path segment. Dots are encoded too, so that {@code ..} is not
   * interpreted as the parent path.
   */
  public static String segment(String name) {
    return LenientUrlParser.encodeSegment(name).replace(".", "%2E");
  }

  public static String collectionPath(String name) {
    return "/collections/" + segment(name);
  }

  /** Returns the address of the server, without a trailing slash. */
  public String base() {
    return base;
  }

  public Duration requestTimeout() {
    return requestTimeout;
  }

  public JsonNode get(String path) {
    return result(request(path).GET());
  }

  /** Requests one of Sampo's own responses, as its record or an array of them. */
  public <T> T get(String path, Class<T> type) {
    return bind(get(path), type);
  }

  public JsonNode delete(String path) {
    return result(request(path).DELETE());
  }

  public JsonNode post(String path, Map<String, ?> body) {
    return send("POST", path, body);
  }

  public <T> T post(String path, Map<String, ?> body, Class<T> type) {
    return bind(post(path, body), type);
  }

  public JsonNode put(String path, Map<String, ?> body) {
    return send("PUT", path, body);
  }

  public JsonNode patch(String path, Map<String, ?> body) {
    return send("PATCH", path, body);
  }

  private JsonNode send(String method, String path, Map<String, ?> body) {
    return result(
        request(method, path, JsonMappers.PLAIN.valueToTree(body).toString().getBytes(UTF_8)));
  }

  /** Sends JSON that is already encoded, and returns the whole body of a successful response. */
  public byte[] exchange(String method, String path, byte[] json, int maxResponseBytes) {
    var response = receive(request(method, path, json), maxResponseBytes);
    if (response.statusCode() != 200) {
      throw failure(response);
    }
    return response.body();
  }

  private HttpRequest.Builder request(String method, String path, byte[] json) {
    return request(path)
        .header("Content-Type", "application/json")
        .method(method, BodyPublishers.ofByteArray(json));
  }

  private HttpRequest.Builder request(String path) {
    var request = HttpRequest.newBuilder(URI.create(base + path));
    apiKey.ifPresent(key -> request.header("api-key", key));
    // The JDK sends this header only to the proxy.
    proxy
        .flatMap(HttpProxy::authorization)
        .ifPresent(value -> request.header("Proxy-Authorization", value));
    return request;
  }

  private JsonNode result(HttpRequest.Builder request) {
    var response = receive(request, MAX_RESPONSE_BYTES);
    var body =
        response.statusCode() == 200
            ? JsonMappers.treeOrMissing(response.body())
            : MissingNode.getInstance();
    if (!body.has("result")) {
      throw failure(response);
    }
    body.path("warnings").forEach(warning -> warnings.accept(warning.asText()));
    return body.path("result");
  }

  /** Reads a result into its record or an array of them. */
  public <T> T bind(JsonNode result, Class<T> type) {
    try {
      return ApiJson.read(result, type);
    } catch (JsonProcessingException e) {
      throw new AdminException(
          Kind.BAD_RESPONSE,
          "%s returned an unexpected result: %s"
              .formatted(base, ErrorTextTruncator.abbreviate(result.toString(), MAX_QUOTED_CHARS)));
    }
  }

  private HttpResponse<byte[]> receive(HttpRequest.Builder request, int maxBytes) {
    var response =
        http.sendAsync(
            request.build(), BodyHandlers.limiting(BodyHandlers.ofByteArray(), maxBytes));
    try {
      // The timeout of HttpRequest would cover only the response's headers.
      return response.get(requestTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new AdminException(
          Kind.REQUEST_TIMEOUT,
          "%s did not respond within %s s".formatted(base, requestTimeout.toSeconds()));
    } catch (ExecutionException e) {
      throw transportFailure(e);
    } catch (InterruptedException e) {
      throw InterruptibleWait.cancel();
    } finally {
      response.cancel(true);
    }
  }

  private AdminException transportFailure(ExecutionException failure) {
    var causes = Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause).toList();
    var reason = causes.getLast().getMessage();
    var route = base + proxy.map(via -> " through the proxy " + via).orElse("");
    var target = reason == null ? route : route + ": " + reason;
    for (var cause : causes.reversed()) {
      switch (cause) {
        case UnresolvedAddressException _ -> {
          return new AdminException(
              Kind.UNREACHABLE,
              "Cannot resolve the host of " + proxy.map(via -> "the proxy " + via).orElse(base));
        }
        case ConnectException _, HttpConnectTimeoutException _ -> {
          return new AdminException(Kind.UNREACHABLE, "Cannot connect to " + target);
        }
        case SSLException _ -> {
          return new AdminException(Kind.TLS, "TLS failed with " + target);
        }
        case ProtocolException _ -> {
          return new AdminException(Kind.BAD_RESPONSE, base + " does not speak HTTP/1.1");
        }
        // Match on the message, because the JDK throws a plain IOException for an oversized body.
        case IOException e when String.valueOf(e.getMessage()).contains("exceeds capacity") -> {
          return new AdminException(Kind.TOO_LARGE, "A response of " + base + " is too large");
        }
        default -> {}
      }
    }
    return new AdminException(Kind.DISCONNECTED, "Lost the connection to " + target);
  }

  private static AdminException failure(HttpResponse<byte[]> response) {
    if (response.statusCode() == 407) {
      // The response to a failed CONNECT has no body to read.
      return new AdminException(
          Kind.DENIED, "The proxy requires a valid user and password in HTTP_PROXY or HTTPS_PROXY");
    }
    var error = JsonMappers.treeOrMissing(response.body()).at("/status/error");
    var kind =
        switch (response.statusCode()) {
          case 401, 403 -> Kind.DENIED;
          case 410 -> Kind.GONE;
          case 413 -> Kind.TOO_LARGE;
          case 429 -> Kind.THROTTLED;
          case 408, 500, 502, 503, 504 -> Kind.UNAVAILABLE;
          case 404 -> error.isTextual() ? Kind.NOT_FOUND : Kind.BAD_RESPONSE;
          default -> error.isTextual() ? Kind.REJECTED : Kind.BAD_RESPONSE;
        };
    var delay =
        response
            .headers()
            .firstValue(RetryAfter.HEADER)
            .flatMap(value -> RetryAfter.parse(value, Instant.now()));
    return new AdminException(
        kind, error.isTextual() ? error.asText() : describe(response), delay.orElse(Duration.ZERO));
  }

  private static String describe(HttpResponse<byte[]> response) {
    var text = new String(response.body(), UTF_8).strip().lines().findFirst().orElse("no body");
    return "%s returned HTTP %s: %s"
        .formatted(
            response.uri(),
            response.statusCode(),
            ErrorTextTruncator.start(text, MAX_QUOTED_CHARS));
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
