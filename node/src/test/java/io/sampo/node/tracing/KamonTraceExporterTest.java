package io.sampo.node.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import io.opentelemetry.sdk.trace.data.SpanData;
import io.sampo.node.config.KamonConfig;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import kamon.metric.MetricBuilding;
import kamon.metric.MetricRegistry;
import kamon.otel.TraceService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;
import scala.runtime.BoxedUnit;

@Timeout(120)
class KamonTraceExporterTest {
  private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
  private static final String PARENT = "00-" + TRACE + "-00f067aa0ba902b7-";
  private static final Profile PROFILE =
      new Profile(
          new Profile.Step("request", new PeerId(1), 0, 1, Map.of(), List.of()), List.of(), false);

  private record Instruments(MetricRegistry registry) implements MetricBuilding {}

  private final BlockingQueue<Collection<SpanData>> batches = new LinkedBlockingQueue<>();
  private final CompletableFuture<BoxedUnit> firstResponse = new CompletableFuture<>();

  /** A receiver that responds to its first batch only when the test lets it. */
  private final TraceService receiver =
      new TraceService() {
        @Override
        public Future<BoxedUnit> exportSpans(Collection<SpanData> spans) {
          var response =
              firstResponse.isDone()
                  ? CompletableFuture.completedFuture(BoxedUnit.UNIT)
                  : firstResponse;
          batches.add(spans);
          return FutureConverters.asScala(response);
        }

        @Override
        public void close() {}
      };

  private KamonTraceExporter start(double ratio) {
    var metrics = new TraceMetrics(new Instruments(KamonConfig.registry()));
    return new KamonTraceExporter(receiver, new SpanFactory("sampo", "1"), ratio, metrics);
  }

  @Test
  void followsTheClientsDecisionAndOtherwiseTheRatio() {
    try (var never = start(0);
        var always = start(1)) {
      assertThat(never.begin(PARENT + "01")).isNotNull();
      assertThat(always.begin(PARENT + "00")).isNull();
      for (var absent :
          Arrays.asList(
              null, "", PARENT, PARENT + "zz", PARENT.replace(TRACE, "0".repeat(32)) + "01")) {
        assertThat(never.begin(absent)).isNull();
        assertThat(always.begin(absent)).isNotNull();
      }
    }
  }

  @Test
  void dropsTracesWhileTheReceiverHangsAndContinuesAfterItFails() throws InterruptedException {
    try (var exporter = start(1)) {
      Runnable request = () -> Objects.requireNonNull(exporter.begin(null)).accept(PROFILE);
      request.run();
      assertThat(batches.take()).hasSize(1);

      IntStream.range(0, KamonTraceExporter.MAX_QUEUED_SPANS + 100).forEach(_ -> request.run());
      firstResponse.completeExceptionally(new IOException("refused"));
      int received = 0;
      while (received < KamonTraceExporter.MAX_QUEUED_SPANS) {
        received += batches.take().size();
      }
      Objects.requireNonNull(exporter.begin(PARENT + "01")).accept(PROFILE);

      assertThat(batches.take()).extracting(SpanData::getTraceId).containsExactly(TRACE);
    }
  }
}
