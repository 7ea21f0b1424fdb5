package io.sampo.node.tracing;

import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.sampo.cluster.api.requests.TraceExporter;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.error.RequestErrorException;
import io.sampo.runtime.Futures;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.RejectedException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports traces in batches on one thread. A request never waits for it: if the receiver falls
 * behind, traces are dropped. Thread-safe.
 */
public final class QueuedTraceExporter implements TraceExporter, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(QueuedTraceExporter.class);

  /** Bounds the queue to about 10 MB. */
  static final int MAX_QUEUED_SPANS = 32_768;

  private static final int BATCH_SPANS = 2_048;
  private static final Duration BATCH_DELAY = Duration.ofMillis(200);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private record Finished(TraceStart start, Profile profile, int status, int spans) {}

  private final ToIntFunction<List<SpanData>> receiver;
  private final SpanFactory factory;
  private final Sampler sampler;
  private final TraceMetrics metrics;
  private final BlockingQueue<Finished> queue = new LinkedBlockingQueue<>();
  private final Semaphore room = new Semaphore(MAX_QUEUED_SPANS);
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final ScheduledExecutorService sender =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("sampo-traces").factory());

  /** {@code receiver} blocks, and returns how many spans of a batch it has accepted. */
  QueuedTraceExporter(
      ToIntFunction<List<SpanData>> receiver,
      SpanFactory factory,
      Sampler sampler,
      TraceMetrics metrics) {
    this.receiver = receiver;
    this.factory = factory;
    this.sampler = sampler;
    this.metrics = metrics;
  }

  public static QueuedTraceExporter start(
      TracingSettings settings, HttpConnector connector, String version, TraceMetrics metrics) {
    ExporterLog.install();
    LOG.info("Exporting traces to {}", LenientUrlParser.redacted(settings.url()));
    return new QueuedTraceExporter(
        new OtlpClient(settings, connector)::export,
        new SpanFactory(settings.resource(), version),
        settings.sampler(),
        metrics);
  }

  @Override
  public @Nullable BiConsumer<Profile, @Nullable Throwable> begin(
      Function<String, @Nullable String> headers) {
    var start = TraceStart.sample(headers, sampler).orElse(null);
    return start == null ? null : (profile, failure) -> enqueue(start, profile, status(failure));
  }

  /** Maps only expected failures with {@link ErrorResponse}, which would log the others again. */
  private static int status(@Nullable Throwable failure) {
    if (failure == null) {
      return HttpURLConnection.HTTP_OK;
    }
    var cause = Futures.cause(failure);
    return cause instanceof RejectedException || cause instanceof RequestErrorException
        ? ErrorResponse.of(cause).status()
        : HttpURLConnection.HTTP_INTERNAL_ERROR;
  }

  private void enqueue(TraceStart start, Profile profile, int status) {
    int spans = profile.root().all().size();
    if (!room.tryAcquire(spans)) {
      metrics.dropped.increment(spans);
      return;
    }
    queue.add(new Finished(start, profile, status, spans));
    if (!isScheduled.getAndSet(true)) {
      try {
        var _ = sender.schedule(this::drain, BATCH_DELAY.toMillis(), TimeUnit.MILLISECONDS);
      } catch (RejectedExecutionException _) {
        metrics.dropped.increment(spans); // the node is stopping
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
        batch.addAll(factory.create(next.start(), next.profile(), next.status()));
      }
      isFull = batch.size() >= BATCH_SPANS;
      if (!batch.isEmpty()) {
        int accepted = receiver.applyAsInt(batch);
        metrics.exported.increment(accepted);
        metrics.dropped.increment(batch.size() - accepted);
      }
    }
  }

  /** Sends the queued traces, but waits at most two seconds for the receiver. */
  @Override
  public void close() {
    sender.shutdown();
    try {
      var _ = sender.awaitTermination(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      sender.shutdownNow();
    }
  }
}
