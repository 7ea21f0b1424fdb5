package io.sampo.node.tracing;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.sampo.cluster.operations.telemetry.TraceExporter;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import kamon.trace.Identifier;
import kamon.trace.Identifier$Scheme$;
import kamon.trace.Trace;
import kamon.trace.Trace$SamplingDecision$Sample$;
import org.jspecify.annotations.Nullable;

/**
 * The place of a request in its trace.
 *
 * @param parent the client's span; empty if the request starts the trace
 */
record TraceStart(Trace trace, Identifier parent, Instant time) {
  static final Identifier.Scheme IDS = Identifier$Scheme$.MODULE$.Double();

  /** Reads from a carrier that is just the value of the header. */
  private static final TextMapGetter<String> HEADER =
      (value, key) -> key.equals(TraceExporter.PARENT_HEADER) ? value : null;

  /** Follows the decision in a valid header, and otherwise samples at random. */
  static Optional<TraceStart> sample(@Nullable String traceparent, double ratio) {
    // Kamon's own reader takes the flags as a number, and so misses "sampled" beside other flags.
    var context =
        W3CTraceContextPropagator.getInstance().extract(Context.root(), traceparent, HEADER);
    var client = Span.fromContext(context).getSpanContext();
    if (client.isValid()) {
      return client.isSampled()
          ? Optional.of(
              now(
                  IDS.traceIdFactory().from(client.getTraceId()),
                  IDS.spanIdFactory().from(client.getSpanId())))
          : Optional.empty();
    }
    return ThreadLocalRandom.current().nextDouble() < ratio
        ? Optional.of(now(IDS.traceIdFactory().generate(), Identifier.Empty()))
        : Optional.empty();
  }

  private static TraceStart now(Identifier trace, Identifier parent) {
    return new TraceStart(
        Trace.create(trace, Trace$SamplingDecision$Sample$.MODULE$), parent, Instant.now());
  }
}
