package io.sampo.node.tracing;

import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/**
 * Where spans are sent, and which requests are traced.
 *
 * @param url the full URL of the receiver
 * @param timeout for one batch, including its retries
 * @param resource the attributes of the service, such as its name
 */
public record TracingSettings(
    URI url,
    Map<String, String> headers,
    Duration timeout,
    boolean compresses,
    Sampler sampler,
    Map<String, String> resource) {
  public TracingSettings {
    headers = Map.copyOf(headers);
    resource = Map.copyOf(resource);
  }

  /** Omits the headers and the URL, which may hold keys. */
  @Override
  public String toString() {
    return "TracingSettings[" + sampler.getDescription() + "]";
  }
}
