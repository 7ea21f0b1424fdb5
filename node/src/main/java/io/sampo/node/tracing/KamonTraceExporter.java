package io.sampo.node.tracing;

import io.opentelemetry.sdk.trace.data.SpanData;
import io.sampo.cluster.operations.telemetry.TraceExporter;
import io.sampo.storage.model.Profile;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import kamon.otel.OtlpTraceService;
import kamon.otel.TraceService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/**
 * Exports traces through Kamon's OTLP service, in batches on one thread. A request never waits for
 * it: if the receiver falls behind, traces are dropped. Thread-safe.
 */
public final class KamonTraceExporter implements TraceExporter, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(KamonTraceExporter.class);

  /** Bounds the queue to about 10 MB. */
  static final int MAX_QUEUED_SPANS = 32_768;

  private static final int BATCH_SPANS = 2_048;
  private static final Duration BATCH_DELAY = Duration.ofMillis(200);
  private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private record Finished(TraceStart start, Profile profile, int spans) {}

  private final TraceService service;
  private final SpanFactory factory;
  private final double sampleRatio;
  private final TraceMetrics metrics;
  private final BlockingQueue<Finished> queue = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(MAX_QUEUED_SPANS);
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final ScheduledExecutorService sender =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("sampo-traces").factory());
  private boolean isFailing;

  KamonTraceExporter(
      TraceService service, SpanFactory factory, double sampleRatio, TraceMetrics metrics) {
    this.service = service;
    this.factory = factory;
    this.sampleRatio = sampleRatio;
    this.metrics = metrics;
  }

  public static KamonTraceExporter start(
      TracingSettings settings, String version, TraceMetrics metrics) {
    ExporterLog.install();
    var headers =
        settings.headers().entrySet().stream()
            .map(header -> new Tuple2<>(header.getKey(), header.getValue()))
            .toList();
    var service =
        new OtlpTraceService(
            "http/protobuf",
            settings.url().toString(),
            false,
            CollectionConverters.asScala(headers).toList(),
            EXPORT_TIMEOUT);
    LOG.info("Exporting traces to {}", settings.url());
    return new KamonTraceExporter(
        service, new SpanFactory(settings.serviceName(), version), settings.sampleRatio(), metrics);
  }

  @Override
  public @Nullable Consumer<Profile> begin(@Nullable String traceparent) {
    var start = TraceStart.sample(traceparent, sampleRatio).orElse(null);
    return start == null ? null : profile -> enqueue(start, profile);
  }

  private void enqueue(TraceStart start, Profile profile) {
    int spans = profile.root().all().size();
    if (!room.tryAcquire(spans)) {
      metrics.dropped(spans);
      return;
    }
    queue.add(new Finished(start, profile, spans));
    if (!isScheduled.getAndSet(true)) {
      try {
        var _ = sender.schedule(this::drain, BATCH_DELAY.toMillis(), TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException _) {
        metrics.dropped(spans); // the node is stopping
      }
    }
  }

  private void drain() {
    isScheduled.set(false);
    // Only a full batch is followed at once, or a trickle of requests would be sent one by one.
    boolean isFull = true;
    while (isFull && !Thread.currentThread().isInterrupted()) {
      var batch = new ArrayList<SpanData>();
      for (Finished next; batch.size() < BATCH_SPANS && (next = queue.poll()) != null; ) {
        room.release(next.spans());
        batch.addAll(factory.create(next.start(), next.profile()));
      }
      isFull = batch.size() >= BATCH_SPANS;
      if (!batch.isEmpty()) {
        export(batch);
      }
    }
  }

  private void export(List<SpanData> batch) {
    try {
      // The service's own timeout is shorter, and also covers its retries.
      FutureConverters.asJava(service.exportSpans(batch))
          .toCompletableFuture()
          .get(2 * EXPORT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      metrics.exported(batch.size());
      if (isFailing) {
        LOG.info("The OTLP receiver accepts spans again");
      }
      isFailing = false;
    } catch (ExecutionException | TimeoutException | RuntimeException _) {
      metrics.dropped(batch.size());
      if (!isFailing) {
        LOG.warn("Dropping spans until the OTLP receiver at tracing.endpoint accepts them");
      }
      isFailing = true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Sends the queued traces, but waits at most two seconds for the receiver. */
  @Override
  public void close() {
    sender.shutdown();
    try {
      if (sender.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        service.close();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (IOException e) {
      LOG.debug("Cannot close the OTLP client", e);
    } finally {
      sender.shutdownNow();
    }
  }
}
