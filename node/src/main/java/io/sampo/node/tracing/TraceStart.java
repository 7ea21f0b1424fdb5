package io.sampo.node.tracing;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingDecision;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The place of a request in its trace.
 *
 * @param parent the client's span; invalid if the request starts the trace
 */
record TraceStart(String traceId, SpanContext parent, Instant time) {
  /** Reads W3C Trace Context from the headers, and returns empty unless the sampler traces it. */
  static Optional<TraceStart> sample(Function<String, @Nullable String> headers, Sampler sampler) {
    TextMapGetter<Object> getter = (_, name) -> headers.apply(name);
    var context = W3CTraceContextPropagator.getInstance().extract(Context.root(), headers, getter);
    var parent = Span.fromContext(context).getSpanContext();
    var traceId = parent.isValid() ? parent.getTraceId() : IdGenerator.random().generateTraceId();
    var result =
        sampler.shouldSample(context, traceId, "", SpanKind.SERVER, Attributes.empty(), List.of());
    return result.getDecision() == SamplingDecision.RECORD_AND_SAMPLE
        ? Optional.of(new TraceStart(traceId, parent, Instant.now()))
        : Optional.empty();
  }
}
