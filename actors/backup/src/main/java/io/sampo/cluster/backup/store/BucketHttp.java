package io.sampo.cluster.backup.store;

import com.google.common.io.ByteStreams;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of Google's and Microsoft's libraries, with the node's proxy and certificates.
 * It follows no redirect, and drops the headers in which the libraries report their usage.
 *
 * @param timeout how long a server may neither read nor send
 */
record BucketHttp(HttpConnector connector, Duration timeout) {
  /** Only the machine itself can reach its metadata service, so proxy variables do not apply. */
  static final HttpConnector METADATA = HttpConnector.DEFAULT;

  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
  static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** A smaller body is buffered: after a streamed one, the JDK discards the text of status 401. */
  private static final int MIN_STREAMED_BYTES = 64 << 10;

  /** The JDK frames a request itself, and compression would hide the length of a download. */
  private static final Pattern DROPPED_HEADERS =
      Pattern.compile(
          "(?i)user-agent|x-goog-api-client|x-client-.*|x-app-.*|accept-encoding"
              + "|host|connection|content-length|(content-)?transfer-encoding");

  /** Microsoft's libraries would sleep for as long as these headers of a response say. */
  private static final Pattern RETRY_HEADERS = Pattern.compile("(?i)(x-ms-)?retry-after(-ms)?");

  /** Google's libraries read the whole text of an error into memory. */
  private static final int MAX_ERROR_BYTES = 64 << 10;

  BucketHttp(HttpConnector connector) {
    this(connector, IDLE_TIMEOUT);
  }

  /** Sends one attempt of a request. */
  @FunctionalInterface
  interface Sender {
    Response send(
        String method, URI url, List<Map.Entry<String, String>> headers, @Nullable Body body)
        throws IOException;
  }

  /** Writes the body of a request. */
  @FunctionalInterface
  interface BodyWriter {
    void writeTo(OutputStream out) throws IOException;
  }

  /** The body of a request. {@code lengthBytes} is negative if unknown. */
  record Body(long lengthBytes, BodyWriter writer) {}

  /**
   * A response, whose {@code content} the caller closes.
   *
   * @param headers ignores the case of names
   */
  record Response(
      int status, @Nullable String reason, Map<String, String> headers, InputStream content) {}

  Response send(
      String method, URI url, List<Map.Entry<String, String>> headers, @Nullable Body body)
      throws IOException {
    if (body == null) {
      return exchange(method, url, headers, null);
    }
    var watchdog = new UploadWatchdog(timeout);
    var watched = new Body(body.lengthBytes(), out -> body.writer().writeTo(watchdog.watch(out)));
    return watchdog.run(() -> exchange(method, url, headers, watched));
  }

  private Response exchange(
      String method, URI url, List<Map.Entry<String, String>> headers, @Nullable Body body)
      throws IOException {
    HttpURLConnection connection;
    try {
      connection = open(url);
    } catch (IOException e) {
      throw BucketException.ofSettings(String.valueOf(e.getMessage()));
    }
    try {
      connection.setRequestMethod(method);
      connection.setRequestProperty("User-Agent", "sampo");
      for (var header : headers) {
        if (!DROPPED_HEADERS.matcher(header.getKey()).matches()) {
          connection.addRequestProperty(header.getKey(), header.getValue());
        }
      }
      if (method.equals("DELETE")) {
        // The JDK silently repeats a request that is not streamed, which would hide an attempt.
        connection.setDoOutput(true);
        connection.setFixedLengthStreamingMode(0);
      } else if (body != null && (method.equals("PUT") || method.equals("POST"))) {
        write(body, connection);
      }
      return receive(connection);
    } catch (IOException | RuntimeException e) {
      connection.disconnect();
      throw e;
    }
  }

  /** Prepares a connection. It fails only because of the settings. */
  HttpURLConnection open(URI url) throws IOException {
    var connection = connector.open(url);
    LayeredSocketFactory.install(connection);
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout(Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
    connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
    return connection;
  }

  private static void write(Body body, HttpURLConnection connection) throws IOException {
    connection.setDoOutput(true);
    if (body.lengthBytes() >= MIN_STREAMED_BYTES) {
      connection.setFixedLengthStreamingMode(body.lengthBytes());
    }
    try (var out = connection.getOutputStream()) {
      body.writer().writeTo(out);
    }
  }

  private static Response receive(HttpURLConnection connection) throws IOException {
    int status = connection.getResponseCode();
    if (status < 0) {
      throw new IOException("the response is not HTTP");
    }
    var headers = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
    connection
        .getHeaderFields()
        .forEach((name, values) -> {
          if (name != null && !RETRY_HEADERS.matcher(name).matches()) {
            headers.put(name, String.join(",", values));
          }
        });
    // The exception of getInputStream for an error would show the URL, which may hold a signature.
    var content =
        status >= HttpURLConnection.HTTP_BAD_REQUEST
            ? errorText(connection)
            : connection.getInputStream();
    return new Response(status, connection.getResponseMessage(), headers, content);
  }

  private static InputStream errorText(HttpURLConnection connection) {
    var text = connection.getErrorStream();
    return text == null ? InputStream.nullInputStream() : ByteStreams.limit(text, MAX_ERROR_BYTES);
  }
}
