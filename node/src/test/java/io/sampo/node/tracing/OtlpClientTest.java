package io.sampo.node.tracing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class OtlpClientTest {
  private static final int SPANS = 200;
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private record Request(Headers headers, String body) {}

  private record Response(int status, String retryAfter, String hexBody) {}

  private final List<Request> requests = new CopyOnWriteArrayList<>();

  private static int export(int port, Duration timeout, boolean compresses) {
    var settings =
        new TracingSettings(
            URI.create("http://127.0.0.1:" + port + "/v1/traces"),
            Map.of("Authorization", "Basic a"),
            timeout,
            compresses,
            Sampler.alwaysOn(),
            Map.of());
    var step = new Profile.Step("store", new PeerId(2), 0, 1, Map.of(), List.of());
    var root =
        new Profile.Step(
            "PUT /points", new PeerId(1), 0, 1, Map.of(), Collections.nCopies(SPANS - 1, step));
    var start = TraceStart.sample(_ -> null, settings.sampler()).orElseThrow();
    return new OtlpClient(settings, HttpConnector.DEFAULT)
        .export(
            new SpanFactory(Map.of(), "1").create(start, new Profile(root, List.of(), false), 200));
  }

  /** Exports to a receiver that sends these responses in turn. */
  private int export(boolean compresses, Response... responses) throws IOException {
    var receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    receiver.createContext(
        "/v1/traces",
        exchange -> {
          try (exchange) {
            var response = responses[requests.size()];
            var body = HexFormat.of().parseHex(response.hexBody());
            requests.add(
                new Request(
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1)));
            exchange.getResponseHeaders().add("Retry-After", response.retryAfter());
            exchange.sendResponseHeaders(response.status(), body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
          }
        });
    receiver.start();
    try {
      return export(receiver.getAddress().getPort(), TIMEOUT, compresses);
    } finally {
      receiver.stop(0);
    }
  }

  @Test
  void postsProtobufWithoutAskingForAnUpgrade() throws IOException {
    assertThat(export(false, new Response(200, "", ""))).isEqualTo(SPANS);

    var request = requests.getFirst();
    assertThat(request.body()).contains("PUT /points", "service.instance.id");
    assertThat(request.headers().getFirst("Upgrade")).isNull();
    assertThat(request.headers().getFirst("Authorization")).isEqualTo("Basic a");
    assertThat(request.headers().getFirst("Content-Type")).isEqualTo("application/x-protobuf");
  }

  @Test
  void compressesAndRetries() throws IOException {
    assertThat(export(true, new Response(503, "0", ""), new Response(200, "", "")))
        .isEqualTo(SPANS);

    var request = requests.getLast();
    assertThat(request.headers().getFirst("Content-Encoding")).isEqualTo("gzip");
    try (var in =
        new GZIPInputStream(new ByteArrayInputStream(request.body().getBytes(ISO_8859_1)))) {
      assertThat(new String(in.readAllBytes(), ISO_8859_1)).contains("PUT /points");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "an empty partial success, 200, 0a00, 200",
    "a warning, 200, 0a03120178, 200",
    "plain text, 202, 4f4b, 200",
    "130 rejected spans, 200, 0a06088201120178, 70",
    "more rejected spans than were sent, 200, 0a0308ff7f, 0",
    "a redirect, 307, '', 0",
    "bad data, 400, '', 0",
    "a wrong key, 401, '', 0",
    "a delay beyond the timeout, 429, '', 0"
  })
  void countsOnlyAcceptedSpans(String response, int status, String body, int accepted)
      throws IOException {
    assertThat(export(false, new Response(status, "3600", body))).as(response).isEqualTo(accepted);
    assertThat(requests).hasSize(1);
  }

  @Test
  void givesUpOnASilentReceiver() throws IOException {
    try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(export(silent.getLocalPort(), Duration.ofMillis(50), false)).isZero();
    }
  }
}
