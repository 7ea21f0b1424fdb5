package io.sampo.cluster.backup.store;

import com.google.common.base.Throwables;
import io.sampo.runtime.http.HttpConnector;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sends the token requests of Google's and Microsoft's libraries, and tells an outage from rejected
 * credentials. An outage is thrown instead of returned, because Google's library drops some
 * statuses, and Microsoft's blocks further requests after them.
 *
 * @param isMetadata true for the machine's metadata service, whose name is unknown outside its
 *     cloud
 */
record TokenHttp(HttpConnector connector, boolean isMetadata) implements BucketHttp.Sender {
  /** A token has a few kilobytes. */
  private static final int MAX_RESPONSE_BYTES = 1 << 20;

  /** The status of Azure's metadata service during an update, which takes up to 70 seconds. */
  private static final int UPDATING = 410;

  private static final class OutageException extends IOException {
    private static final long serialVersionUID = 1;

    OutageException(String message) {
      super(message);
    }
  }

  static TokenHttp toService(HttpConnector connector) {
    return new TokenHttp(connector, false);
  }

  static TokenHttp toMetadata(HttpConnector connector) {
    return new TokenHttp(connector, true);
  }

  /** Translates a library's failure to get a token. The result is transient after an outage. */
  static BucketException translate(String source, Exception failure, @Nullable String reason) {
    var prefix = source + " gave no credentials: ";
    return Throwables.getRootCause(failure) instanceof OutageException outage
        ? BucketException.ofLoginOutage(prefix + outage.getMessage())
        : BucketException.ofSettings(prefix + reason);
  }

  @Override
  public BucketHttp.Response send(
      String method,
      URI url,
      List<Map.Entry<String, String>> headers,
      BucketHttp.@Nullable Body body)
      throws IOException {
    BucketHttp.Response response;
    try {
      response = buffer(new BucketHttp(connector).send(method, url, headers, body));
    } catch (IOException e) {
      throw isWrongSetting(e) ? e : new OutageException(e.toString());
    }
    if (BucketException.isTransient(response.status())
        || (isMetadata && response.status() == UPDATING)) {
      throw new OutageException("the token service answers with status " + response.status());
    }
    return response;
  }

  private static BucketHttp.Response buffer(BucketHttp.Response response) throws IOException {
    try (var content = response.content()) {
      return new BucketHttp.Response(
          response.status(),
          response.reason(),
          response.headers(),
          new ByteArrayInputStream(content.readNBytes(MAX_RESPONSE_BYTES)));
    }
  }

  private boolean isWrongSetting(IOException failure) {
    return failure instanceof BucketException
        || failure.getCause() instanceof CertificateException
        || (isMetadata && failure instanceof UnknownHostException);
  }
}
