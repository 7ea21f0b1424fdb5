package io.sampo.node.tracing;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.common.export.HttpResponse;
import io.opentelemetry.sdk.common.export.HttpSender;
import io.opentelemetry.sdk.common.export.HttpSenderConfig;
import io.opentelemetry.sdk.common.export.MessageWriter;
import io.sampo.runtime.Backoff;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.RetryAfter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Posts the SDK's messages over HTTP/1.1, with the node's proxy and certificates. The SDK's own
 * sender asks for an upgrade to HTTP/2, for which some servers discard the body. It blocks, so a
 * callback has run when {@link #send} returns.
 *
 * @param onSuccess gets the body of each successful response
 */
record OtlpSender(HttpSenderConfig config, HttpConnector connector, Consumer<byte[]> onSuccess)
    implements HttpSender {
  /** The statuses after which OTLP allows a retry. */
  private static final Set<Integer> TRANSIENT = Set.of(429, 502, 503, 504);

  /** The timeout of an export ends its retries long before the longest pause. */
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(500), Duration.ofDays(1));

  private static final int MAX_RESPONSE_BYTES = 64 << 10;

  @SuppressWarnings("ArrayRecordComponent") // responses are never compared
  private record Response(
      int getStatusCode, String getStatusMessage, byte[] getResponseBody, Duration retryAfter)
      implements HttpResponse {}

  @Override
  public void send(
      MessageWriter message, Consumer<HttpResponse> onResponse, Consumer<Throwable> onError) {
    // No socket option bounds a write, but interrupting a virtual thread ends it.
    var task = new FutureTask<>(() -> postWithRetries(encode(message)));
    Thread.startVirtualThread(task);
    try {
      var response = task.get(config.getTimeout().toMillis(), TimeUnit.MILLISECONDS);
      if (response.getStatusCode() / 100 == 2) {
        onSuccess.accept(response.getResponseBody());
      }
      onResponse.accept(response);
    } catch (ExecutionException e) {
      onError.accept(Objects.requireNonNullElse(e.getCause(), e));
    } catch (TimeoutException e) {
      onError.accept(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      onError.accept(e);
    } finally {
      task.cancel(true);
    }
  }

  private byte[] encode(MessageWriter message) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var compressor = config.getCompressor();
    try (var out = compressor == null ? bytes : compressor.compress(bytes)) {
      message.writeMessage(out);
    }
    return bytes.toByteArray();
  }

  private Response postWithRetries(byte[] body) throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + config.getTimeout().toNanos();
    for (int attempt = 1; ; attempt++) {
      long pauseNanos = BACKOFF.after(attempt).toNanos();
      try {
        var response = post(body);
        pauseNanos = Math.max(pauseNanos, response.retryAfter().toNanos());
        if (!TRANSIENT.contains(response.getStatusCode())
            || pauseNanos >= deadlineNanos - System.nanoTime()) {
          return response;
        }
      } catch (IOException e) {
        if (pauseNanos >= deadlineNanos - System.nanoTime()) {
          throw e;
        }
      }
      TimeUnit.NANOSECONDS.sleep(pauseNanos);
    }
  }

  private Response post(byte[] body) throws IOException {
    var connection = connector.open(config.getEndpoint());
    connection.setRequestMethod("POST");
    connection.setInstanceFollowRedirects(false);
    connection.setDoOutput(true);
    connection.setFixedLengthStreamingMode(body.length);
    config
        .getHeadersSupplier()
        .get()
        .forEach((name, values) -> connection.setRequestProperty(name, values.getLast()));
    connection.setRequestProperty("Content-Type", config.getContentType());
    connection.setRequestProperty("Accept", "*/*");
    if (config.getCompressor() != null) {
      connection.setRequestProperty("Content-Encoding", config.getCompressor().getEncoding());
    }
    try {
      try (var out = connection.getOutputStream()) {
        out.write(body);
      }
      return read(connection);
    } catch (HttpRetryException e) {
      return new Response(e.responseCode(), "Unauthorized", new byte[0], Duration.ZERO);
    } catch (IOException e) {
      connection.disconnect();
      throw e;
    }
  }

  private static Response read(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    boolean isSuccess = status / 100 == 2;
    try (var in = isSuccess ? connection.getInputStream() : connection.getErrorStream()) {
      return new Response(
          status,
          Objects.requireNonNullElse(connection.getResponseMessage(), ""),
          in == null ? new byte[0] : in.readNBytes(MAX_RESPONSE_BYTES),
          RetryAfter.parse(connection.getHeaderField(RetryAfter.HEADER), Instant.now())
              .orElse(Duration.ZERO));
    }
  }

  @Override
  public CompletableResultCode shutdown() {
    return CompletableResultCode.ofSuccess();
  }
}
