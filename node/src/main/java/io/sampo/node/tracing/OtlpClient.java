package io.sampo.node.tracing;

import io.opentelemetry.common.ComponentLoader;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.export.HttpSenderProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.http.HttpConnector;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends spans with the SDK's OTLP exporter and an {@link OtlpSender}. Not thread-safe. */
final class OtlpClient {
  private static final Logger LOG = LoggerFactory.getLogger(OtlpClient.class);
  private static final int MAX_MESSAGE_BYTES = 300;

  private final SpanExporter exporter;
  private PartialSuccess lastResponse = PartialSuccess.NONE;
  private boolean isLosingSpans;

  OtlpClient(TracingSettings settings, HttpConnector connector) {
    HttpSenderProvider senders =
        config ->
            new OtlpSender(config, connector, body -> lastResponse = PartialSuccess.parse(body));
    var builder =
        OtlpHttpSpanExporter.builder()
            .setComponentLoader(loaderOf(senders))
            .setEndpoint(settings.url().toString())
            .setTimeout(settings.timeout())
            .setCompression(settings.compresses() ? "gzip" : "none");
    settings.headers().forEach(builder::addHeader);
    exporter = builder.build();
  }

  private static ComponentLoader loaderOf(Object component) {
    return new ComponentLoader() {
      @Override
      public <T> Iterable<T> load(Class<T> type) {
        return type.isInstance(component) ? List.of(type.cast(component)) : List.of();
      }
    };
  }

  /** Blocks for at most the timeout, and returns how many spans the receiver has accepted. */
  int export(List<SpanData> spans) {
    lastResponse = PartialSuccess.NONE;
    int accepted =
        exporter.export(spans).isSuccess()
            ? spans.size() - Math.clamp(lastResponse.rejectedSpans(), 0, spans.size())
            : 0;
    boolean wasLosingSpans = isLosingSpans;
    isLosingSpans = accepted < spans.size();
    if (isLosingSpans && !wasLosingSpans) {
      var message = lastResponse.message().replaceAll("\\p{Cc}", " ");
      LOG.warn(
          "Dropping spans until the OTLP receiver accepts them. {}",
          ErrorTextTruncator.abbreviate(message, MAX_MESSAGE_BYTES));
    } else if (wasLosingSpans && !isLosingSpans) {
      LOG.info("The OTLP receiver accepts spans again");
    }
    return accepted;
  }
}
