package io.sampo.grpc;

import static io.sampo.cluster.socket.Requests.header;

import java.util.regex.Pattern;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Lets gRPC clients write {@code Bearer} in any case, and with several spaces after it. */
final class BearerScheme {
  private static final String HEADER = "authorization";
  private static final Pattern VARIANT = Pattern.compile("(?!Bearer \\S)(?i:bearer) +");

  private BearerScheme() {}

  static HttpRequest normalize(HttpRequest request) {
    var scheme = VARIANT.matcher(header(request, HEADER).orElse(""));
    return scheme.lookingAt()
        ? request
            .removeHeader(HEADER)
            .addHeader(RawHeader.create(HEADER, scheme.replaceFirst("Bearer ")))
        : request;
  }
}
