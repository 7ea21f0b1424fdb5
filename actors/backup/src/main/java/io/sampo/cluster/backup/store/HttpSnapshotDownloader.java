package io.sampo.cluster.backup.store;

import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.io.BulkInputStream;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Streams a snapshot from the URL in a request, without following redirects. The download fails on
 * a read timeout or before the disk fills up. Errors contain no credentials. Methods block.
 *
 * <p>Uses {@link HttpURLConnection}, because the JDK's newer client rejects host names with an
 * underscore, which containers often have.
 *
 * @param timeout the connect and read timeout
 */
public record HttpSnapshotDownloader(HttpConnector connector, Duration timeout) {

  private static final Pattern HEADER_VALUE = Pattern.compile("[^\\x00-\\x08\\x0A-\\x1F\\x7F]*");

  /**
   * Starts a download. The caller closes the stream.
   *
   * @param onto an existing folder on the destination disk, used to check free space
   */
  public InputStream fetch(URI from, DownloadGuard guard, @Nullable String apiKey, Path onto) {
    return request(from, guard, null, apiKey, onto)
        .orElseThrow(() -> unexpectedStatus(from, HttpURLConnection.HTTP_NOT_MODIFIED));
  }

  /** Posts the JSON, if there is any, and returns the response body, or empty for status 304. */
  public Optional<InputStream> request(
      URI from, DownloadGuard guard, byte @Nullable [] json, @Nullable String apiKey, Path onto) {
    var connection = connection(from, guard, apiKey);
    boolean streaming = false;
    try {
      if (json != null) {
        connection.setRequestProperty("Content-Type", "application/json");
        connection.setDoOutput(true);
        try (var body = connection.getOutputStream()) {
          body.write(json);
        }
      }
      int status = connection.getResponseCode();
      if (status == HttpURLConnection.HTTP_NOT_MODIFIED) {
        return Optional.empty();
      }
      if (status != HttpURLConnection.HTTP_OK) {
        throw unexpectedStatus(from, status);
      }
      var content = guarded(from, connection.getInputStream(), onto, connection::disconnect);
      streaming = true;
      return Optional.of(content);
    } catch (IOException e) {
      throw failed(from, e);
    } finally {
      if (!streaming) {
        connection.disconnect();
      }
    }
  }

  private HttpURLConnection connection(URI from, DownloadGuard guard, @Nullable String apiKey) {
    if (!LenientUrlParser.isHttp(from)) {
      throw RejectedException.badRequest(
          LenientUrlParser.redacted(from) + " is no http or https URL with a valid host and port");
    }
    if (apiKey != null && !HEADER_VALUE.matcher(apiKey).matches()) {
      throw RejectedException.badInput(
          "api_key contains a line break or another control character");
    }
    try {
      var url = LenientUrlParser.withoutUser(from);
      int port = LenientUrlParser.port(url);
      var target =
          new InetSocketAddress(
              LenientUrlParser.host(url), port < 0 ? url.toURL().getDefaultPort() : port);
      guard.check(target);
      var connection = connector.open(url, target);
      connection.setInstanceFollowRedirects(false);
      connection.setConnectTimeout(Math.toIntExact(timeout.toMillis()));
      connection.setReadTimeout(Math.toIntExact(timeout.toMillis()));
      LenientUrlParser.basicAuthorization(from)
          .ifPresent(value -> connection.setRequestProperty("Authorization", value));
      if (apiKey != null) {
        connection.setRequestProperty("api-key", apiKey);
      }
      return connection;
    } catch (IOException e) {
      throw failed(from, e);
    }
  }

  /**
   * Wraps a download stream with two safeguards. It fails before the disk that holds {@code onto}
   * fills up, and its error messages omit any credentials in the URL {@code from}.
   *
   * @param end called before the stream is closed
   */
  public InputStream guarded(URI from, InputStream in, Path onto, Runnable end) {
    var budget = DiskBudget.of(onto);
    return new BulkInputStream() {
      @Override
      public int read(byte[] into, int at, int length) {
        if (!budget.hasRoom(DiskBudget.Use.BULK, length)) {
          throw RejectedException.insufficientStorage(
              "the snapshot at " + LenientUrlParser.redacted(from) + " does not fit");
        }
        try {
          int read = in.readNBytes(into, at, length);
          return read == 0 && length > 0 ? -1 : read;
        } catch (IOException e) {
          throw failed(from, e);
        }
      }

      @Override
      public void close() throws IOException {
        end.run();
        in.close();
      }
    };
  }

  /** As in Qdrant, a location that responds without a snapshot is the client's error. */
  private static RejectedException unexpectedStatus(URI from, int status) {
    return RejectedException.badInput(
        "cannot fetch " + LenientUrlParser.redacted(from) + ": it answers with status " + status);
  }

  private RejectedException failed(URI from, IOException cause) {
    if (cause instanceof SocketTimeoutException) {
      return failed(from, "it was silent for " + timeout.toSeconds() + " s");
    }
    var query = from.getRawQuery();
    return failed(from, query == null ? cause.toString() : cause.toString().replace(query, ""));
  }

  private static RejectedException failed(URI from, String reason) {
    return RejectedException.internal(
        "Http request error: cannot fetch " + LenientUrlParser.redacted(from) + ": " + reason);
  }
}
