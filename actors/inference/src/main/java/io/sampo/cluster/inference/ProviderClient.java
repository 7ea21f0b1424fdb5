package io.sampo.cluster.inference;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.inference.InferenceMetrics.Outcome;
import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.runtime.http.RetryAfter;
import io.sampo.storage.memory.ChildMemoryReservation;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpRetryException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Posts JSON to one model server, and turns its failures into errors for clients. It follows no
 * redirect and repeats no call. Errors contain neither the URL nor a key. Thread-safe.
 *
 * @param server the server's name in errors
 */
record ProviderClient(
    ProviderSettings settings,
    String server,
    HttpConnector connector,
    InferenceMetrics metrics,
    InferenceService.Dependencies dependencies) {
  private static final int CONNECT_TIMEOUT_MILLIS = 10_000;
  private static final int CHUNK_BYTES = 16 << 10;

  /** Enough for a batch of multivectors. */
  private static final int MAX_RESPONSE_BYTES = 128 << 20;

  /** The heap for each byte of a response: the text, its copy and its tree. */
  private static final int HEAP_PER_BYTE = 8;

  private static final int MAX_ERROR_BYTES = 16 << 10;
  private static final int MAX_ERROR_SHOWN_BYTES = 300;

  /**
   * One POST request.
   *
   * @param url the configured URL, or one on the same server
   * @param secrets the credentials in the headers and the body
   */
  record Request(URI url, Map<String, String> headers, Object body, List<String> secrets) {
    @Override
    public String toString() {
      return "Request[" + url.getRawPath() + "]";
    }
  }

  /** Sends a request and reads its response. Blocks until then, or until it is interrupted. */
  <T> T post(Request request, Reservation memory, Function<JsonNode, T> reader) {
    long start = dependencies.scheduler().nanoTime();
    var outcome = Outcome.FAILED;
    try (var scratch = ChildMemoryReservation.within(memory)) {
      var result = reader.apply(JsonMappers.PLAIN.readTree(exchange(request, scratch)));
      outcome = Outcome.OK;
      return result;
    } catch (JsonProcessingException _) {
      throw unavailable("sent an invalid response: it is not JSON");
    } catch (InvalidResponseException e) {
      throw unavailable("sent an invalid response: " + e.getMessage());
    } catch (IOException e) {
      outcome = Thread.currentThread().isInterrupted() ? Outcome.CANCELLED : outcome;
      throw unavailable("did not respond: " + sanitize(e.toString(), request));
    } catch (RejectedException e) {
      outcome = e.rejection() instanceof Rejection.RateLimited ? Outcome.RATE_LIMITED : outcome;
      throw e;
    } finally {
      metrics.recordCall(outcome, dependencies.scheduler().nanoTime() - start);
    }
  }

  private byte[] exchange(Request request, Reservation memory) throws IOException {
    var body = JsonMappers.PLAIN.writeValueAsBytes(request.body());
    memory.grow(body.length);
    var connection = open(request, body.length);
    boolean isReusable = false;
    try {
      try (var out = connection.getOutputStream()) {
        out.write(body);
      }
      int status = status(connection);
      if (status / 100 != 2) {
        throw failure(status, connection, request);
      }
      var response = read(connection, memory);
      isReusable = true;
      return response;
    } finally {
      if (!isReusable) {
        connection.disconnect();
      }
    }
  }

  private HttpURLConnection open(Request request, int length) throws IOException {
    var connection = connector.open(LenientUrlParser.withoutUser(request.url()));
    connection.setRequestMethod("POST");
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(CONNECT_TIMEOUT_MILLIS);
    connection.setDoOutput(true);
    // Without this, the JDK silently sends the request again if the connection breaks.
    connection.setFixedLengthStreamingMode(length);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty("Accept", "application/json");
    LenientUrlParser.basicAuthorization(settings.url())
        .ifPresent(value -> connection.setRequestProperty("Authorization", value));
    request.headers().forEach(connection::setRequestProperty);
    return connection;
  }

  private static int status(HttpURLConnection connection) throws IOException {
    try {
      return connection.getResponseCode();
    } catch (HttpRetryException e) {
      return e.responseCode();
    }
  }

  private static byte[] read(HttpURLConnection connection, Reservation memory) throws IOException {
    var response = new ByteArrayOutputStream();
    var chunk = new byte[CHUNK_BYTES];
    try (var in = connection.getInputStream()) {
      for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
        if (response.size() + count > MAX_RESPONSE_BYTES) {
          throw new InvalidResponseException(
              "it is larger than " + (MAX_RESPONSE_BYTES >> 20) + " MiB");
        }
        memory.grow((long) HEAP_PER_BYTE * count);
        response.write(chunk, 0, count);
      }
    }
    if (response.size() < connection.getContentLengthLong()) {
      throw new InvalidResponseException("it was cut short");
    }
    return response.toByteArray();
  }

  private RejectedException failure(int status, HttpURLConnection connection, Request request)
      throws IOException {
    try (var in = connection.getErrorStream()) {
      var body =
          in == null ? "" : new String(in.readNBytes(MAX_ERROR_BYTES), StandardCharsets.UTF_8);
      return ProviderError.parse(
              status,
              body,
              connection.getHeaderField(RetryAfter.HEADER),
              dependencies.clock().instant())
          .translate(server, message -> sanitize(message, request));
    }
  }

  /** Makes foreign text one short line without the credentials that were sent. */
  private String sanitize(String text, Request request) {
    var secrets = new ArrayList<>(request.secrets());
    LenientUrlParser.basicAuthorization(settings.url()).ifPresent(secrets::add);
    LenientUrlParser.credentials(settings.url())
        .ifPresent(pair -> secrets.add(pair.substring(pair.indexOf(':') + 1)));
    Optional.ofNullable(settings.url().getRawQuery()).ifPresent(secrets::add);
    secrets.removeIf(String::isEmpty);
    // The longest first, because one may contain another.
    secrets.sort(Comparator.comparingInt(String::length).reversed());
    var safe = text;
    for (var secret : secrets) {
      safe = safe.replace(secret, "***");
    }
    return ErrorTextTruncator.abbreviate(
        safe.replaceAll("[\\p{Cc}\\s]+", " ").strip(), MAX_ERROR_SHOWN_BYTES);
  }

  private RejectedException unavailable(String what) {
    return RejectedException.unavailable(server + " " + what);
  }
}
