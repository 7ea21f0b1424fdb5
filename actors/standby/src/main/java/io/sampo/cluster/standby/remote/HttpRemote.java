package io.sampo.cluster.standby.remote;

import io.sampo.runtime.ErrorTextTruncator;
import io.sampo.runtime.http.HttpConnector;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;

/**
 * Calls another cluster's REST port, and moves on to its next URL after a failure. It follows no
 * redirect. Errors contain neither a URL nor the key.
 */
public final class HttpRemote implements Remote {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * The timeout of reads of the feed and of listings. A broken network sends no reset, so this is
   * how long a follower takes to notice it.
   */
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration DIGEST_TIMEOUT = Duration.ofMinutes(30);

  /** The limit of a response, which fits the largest operation that a source can log. */
  private static final int MAX_RESPONSE_BYTES = 256 << 20;

  private static final int MAX_ERROR_BYTES = 16 << 10;
  private static final int MAX_ERROR_SHOWN_BYTES = 400;
  private static final int TOO_MANY_REQUESTS = 429;

  private final RemoteSettings settings;
  private final HttpConnector connector;
  private final HttpConnector listings;
  private final AtomicInteger turn = new AtomicInteger();

  /**
   * Creates a client.
   *
   * @param listings the connector for listings, with its own pool of TLS connections. In a shared
   *     pool, the listing of each second would often take a follower's connection, and leave it an
   *     idle one whose congestion window has shrunk.
   */
  public HttpRemote(RemoteSettings settings, HttpConnector connector, HttpConnector listings) {
    this.listings = listings;
    this.settings = settings;
    this.connector = connector;
  }

  /**
   * Sends the request to one URL after the other while it fails transiently, and to each at most
   * once.
   */
  @Override
  public <R> R call(SourceRequest<R> request) {
    for (int left = settings.urls().size() - 1; ; left--) {
      int used = turn.get();
      try {
        return call(settings.urls().get(Math.floorMod(used, settings.urls().size())), request);
      } catch (RejectedException e) {
        if (!e.rejection().isTransient()) {
          throw e;
        }
        turn.compareAndSet(used, used + 1);
        if (left == 0) {
          throw e;
        }
      }
    }
  }

  @Override
  public void avoidPeer() {
    turn.incrementAndGet();
  }

  private <R> R call(URI url, SourceRequest<R> request) {
    byte[] body;
    try {
      body = exchange(url, request);
    } catch (IOException e) {
      throw unavailable(describe(e));
    }
    try {
      return SourceCodec.readResponse(body, request.responseType());
    } catch (IOException _) {
      throw unavailable(
          "sent an invalid response; check that its URL is the REST port of Sampo 0.6.0 or later");
    }
  }

  private byte[] exchange(URI url, SourceRequest<?> request) throws IOException {
    var pool = request instanceof SourceRequest.ListCollections ? listings : connector;
    var connection =
        pool.open(
            LenientUrlParser.below(
                url,
                request instanceof SourceRequest.Control ? "/standby/control" : "/standby/feed"));
    connection.setRequestMethod("POST");
    connection.setInstanceFollowRedirects(false);
    connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
    connection.setReadTimeout((int) timeout(request).toMillis());
    connection.setDoOutput(true);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty("Accept", "application/json");
    settings.key().ifPresent(key -> connection.setRequestProperty("api-key", key));
    try {
      try (var out = connection.getOutputStream()) {
        out.write(SourceCodec.write(request));
      }
      int status = connection.getResponseCode();
      if (status != HttpURLConnection.HTTP_OK) {
        try (var in = connection.getErrorStream()) {
          throw failure(
              status,
              in == null ? Optional.empty() : SourceCodec.readError(in.readNBytes(MAX_ERROR_BYTES)),
              request);
        }
      }
      try (var in = connection.getInputStream()) {
        return in.readNBytes(MAX_RESPONSE_BYTES);
      }
    } catch (IOException e) {
      connection.disconnect();
      throw e;
    }
  }

  private static Duration timeout(SourceRequest<?> request) {
    if (request instanceof SourceRequest.GetDigest) {
      return DIGEST_TIMEOUT;
    }
    return request instanceof SourceRequest.Read || request instanceof SourceRequest.ListCollections
        ? POLL_TIMEOUT
        : TIMEOUT;
  }

  private RejectedException failure(int status, Optional<String> error, SourceRequest<?> request) {
    if (status == HttpURLConnection.HTTP_UNAUTHORIZED
        || status == HttpURLConnection.HTTP_FORBIDDEN) {
      return rejected(
          "rejected the key in remotes.%s.api_key%s"
              .formatted(
                  settings.name(),
                  request instanceof SourceRequest.Control
                      ? ", which needs full access for this"
                      : ""));
    }
    var text =
        error
            .map(message -> "responded: " + sanitize(message))
            .orElse(
                "responded with status "
                    + status
                    + "; check that its URL is the REST port of Sampo 0.6.0 or later");
    return status / 100 == 4
            && status != TOO_MANY_REQUESTS
            && status != HttpURLConnection.HTTP_CLIENT_TIMEOUT
        ? rejected(text)
        : unavailable(text);
  }

  /** Describes a failure without the exception's message, which may name the host. */
  private static String describe(IOException failure) {
    return switch (failure) {
      case SSLException _ ->
          "failed the TLS handshake; check the URL's scheme and host, and tls.ca_cert";
      case UnknownHostException _ -> "has a host name that cannot be resolved";
      case SocketTimeoutException _ -> "did not respond in time";
      case ConnectException _ -> "refused the connection";
      default -> "cannot be reached (" + failure.getClass().getSimpleName() + ")";
    };
  }

  private String sanitize(String text) {
    var safe = settings.key().map(key -> text.replace(key, "***")).orElse(text);
    return ErrorTextTruncator.abbreviate(
        safe.replaceAll("[\\p{Cc}\\s]+", " ").strip(), MAX_ERROR_SHOWN_BYTES);
  }

  private RejectedException rejected(String what) {
    return RejectedException.badRequest("Remote `%s` %s".formatted(settings.name(), what));
  }

  private RejectedException unavailable(String what) {
    return RejectedException.shardUnavailable("Remote `%s` %s".formatted(settings.name(), what));
  }
}
