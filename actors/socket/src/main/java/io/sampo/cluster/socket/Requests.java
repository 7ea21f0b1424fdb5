package io.sampo.cluster.socket;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.RemoteAddress;

/** Reads who has sent a REST or gRPC request. */
public final class Requests {
  private Requests() {}

  /** Returns the other end of the request's connection, whatever its headers claim. */
  public static InetAddress clientOf(HttpRequest request) {
    return request
        .getAttribute(AttributeKeys.remoteAddress)
        .flatMap(RemoteAddress::getAddress)
        .orElseThrow();
  }

  /** Returns a lookup of the request's headers by lower-case name. */
  public static Function<String, Optional<String>> headersOf(HttpRequest request) {
    return name -> header(request, name);
  }

  /** Returns the value of a header by its lower-case name. */
  public static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }
}
