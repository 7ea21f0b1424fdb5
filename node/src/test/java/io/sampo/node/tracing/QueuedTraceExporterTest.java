package io.sampo.node.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.node.config.KamonConfig;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import kamon.metric.MetricBuilding;
import kamon.metric.MetricRegistry;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class QueuedTraceExporterTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "00-" + TRACE + "-00f067aa0ba902b7-";
  private static final String REST = "POST /collections/{collection_name}/points";

  private record Instruments(MetricRegistry registry) implements MetricBuilding {}

  private final BlockingQueue<List<SpanData>> batches = new LinkedBlockingQueue<>();
  private final CompletableFuture<Void> firstResponse = new CompletableFuture<>();

  /** Starts an exporter whose receiver rejects all spans, the first only when the test lets it. */
  private QueuedTraceExporter start(double ratio) {
    return new QueuedTraceExporter(
        spans -> {
          batches.add(spans);
          firstResponse.join();
          return 0;
        },
        new SpanFactory(Map.of("service.name", "shop"), "1"),
        Sampler.parentBased(Sampler.traceIdRatioBased(ratio)),
        new TraceMetrics(new Instruments(KamonConfig.registry())));
  }

  private static Function<String, @Nullable String> headers(@Nullable String traceparent) {
    return name -> name.equals("traceparent") ? traceparent : "vendor=state";
  }

  private static void request(
      QueuedTraceExporter exporter,
      @Nullable String traceparent,
      String endpoint,
      @Nullable Throwable failure) {
    var root = new Profile.Step(endpoint, new PeerId(1), 0, 1, Map.of(), List.of());
    Objects.requireNonNull(exporter.begin(headers(traceparent)))
        .accept(new Profile(root, List.of(), false), failure);
  }

  private SpanData export(String endpoint, @Nullable Throwable failure)
      throws InterruptedException {
    firstResponse.complete(null);
    try (var exporter = start(0)) {
      request(exporter, PARENT + "01", endpoint, failure);
      return batches.take().getFirst();
    }
  }

  @Test
  void followsTheClientsDecisionAndOtherwiseTheRatio() {
    try (var never = start(0);
        var always = start(1)) {
      assertThat(never.begin(headers(PARENT + "01"))).isNotNull();
      assertThat(always.begin(headers(PARENT + "00"))).isNull();
      for (var absent :
          Arrays.asList(
              null, "", PARENT, PARENT + "zz", PARENT.replace(TRACE, "0".repeat(32)) + "01")) {
        assertThat(never.begin(headers(absent))).isNull();
        assertThat(always.begin(headers(absent))).isNotNull();
      }
    }
  }

  @Test
  void aClientsMistakeIsNoErrorOfTheServerSpan() throws InterruptedException {
    var span =
        export(REST, new CompletionException(new RejectedException(new Rejection.BadInput("x"))));

    assertThat(span.getStatus()).isEqualTo(StatusData.unset());
    assertThat(span.getSpanContext().getTraceState().get("vendor")).isEqualTo("state");
    assertThat(span.getResource().getAttribute(AttributeKey.stringKey("service.name")))
        .isEqualTo("shop");
    assertThat(span.getAttributes())
        .isEqualTo(
            Attributes.builder()
                .put("http.request.method", "POST")
                .put("http.route", "/collections/{collection_name}/points")
                .put("http.response.status_code", 400)
                .build());
  }

  @Test
  void aFaultOfTheServerIsAnError() throws InterruptedException {
    var span = export("/qdrant.Points/Query", new IllegalStateException());

    assertThat(span.getStatus()).isEqualTo(StatusData.error());
    assertThat(span.getAttributes().asMap().values())
        .containsExactlyInAnyOrder("grpc", "qdrant.Points", "Query");
  }

  @Test
  void dropsTracesWhileTheReceiverHangsAndContinuesAfterItFails() throws InterruptedException {
    try (var exporter = start(1)) {
      request(exporter, null, REST, null);
      assertThat(batches.take()).hasSize(1);

      IntStream.range(0, QueuedTraceExporter.MAX_QUEUED_SPANS + 100)
          .forEach(_ -> request(exporter, null, REST, null));
      firstResponse.complete(null);
      int received = 0;
      while (received < QueuedTraceExporter.MAX_QUEUED_SPANS) {
        received += batches.take().size();
      }
      request(exporter, PARENT + "01", REST, null);

      assertThat(batches.take()).extracting(SpanData::getTraceId).containsExactly(TRACE);
    }
  }
}
