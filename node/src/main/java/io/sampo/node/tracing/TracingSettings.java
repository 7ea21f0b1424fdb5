package io.sampo.node.tracing;

import java.net.URI;
import java.util.Map;

/**
 * Where spans are sent, and which requests are traced.
 *
 * @param url the full URL of the receiver
 * @param sampleRatio the traced share of the requests that continue no trace
 */
public record TracingSettings(
    URI url, Map<String, String> headers, double sampleRatio, String serviceName) {
  public TracingSettings {
    headers = Map.copyOf(headers);
  }

  /** Omits the headers, which may hold keys. */
  @Override
  public String toString() {
    return "TracingSettings[" + url + "]";
  }
}
