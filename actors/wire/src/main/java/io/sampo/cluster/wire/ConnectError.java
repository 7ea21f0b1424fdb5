package io.sampo.cluster.wire;

import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.IOException;
import java.net.ConnectException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Why one attempt to connect to a peer has failed. Peers tell each other these errors, so the names
 * are part of the wire format.
 *
 * @param reason a clause that names the address
 */
public record ConnectError(Kind kind, String reason) {

  /** The JDK reports the other end's TLS alert only as text. */
  private static final Pattern CERTIFICATE_ALERT =
      Pattern.compile("Received fatal alert: (\\w*certificate\\w*|unknown_ca)");

  private static final int MAX_CAUSES = 10;

  /** What the attempt has shown. */
  public enum Kind {
    /** The host answers, but no process listens. */
    REFUSED,
    /** The host does not answer, or there is no route to it. */
    UNREACHABLE,
    /** The connection was accepted, but ended without an explanation. */
    CLOSED,
    UNRESOLVED,
    /** Another process than the wanted member answers. */
    STRANGER,
    /** One end does not act as its member yet, or no longer. */
    NOT_ADMITTED,
    WRONG_KEY,
    /** The other end's certificate is outside its period of validity. */
    CERTIFICATE_EXPIRED,
    /** The other end's certificate is not from a trusted authority. */
    CERTIFICATE_UNTRUSTED,
    /** The other end does not accept this peer's certificate. */
    OWN_CERTIFICATE_REJECTED;

    /** Returns false for the kinds that a stopped peer causes too. */
    public boolean isSpecific() {
      return this != REFUSED && this != UNREACHABLE && this != CLOSED;
    }

    /**
     * Returns true if the other end runs, but shares no credentials with this peer. An end that
     * this peer distrusts never gets to judge it, and so counts too. An expired certificate does
     * not count: it is the other end's fault, and all of a cluster's may expire at once.
     */
    public boolean isRejection() {
      return this == WRONG_KEY || this == OWN_CERTIFICATE_REJECTED || this == CERTIFICATE_UNTRUSTED;
    }
  }

  static ConnectError unresolved(PeerAddress at) {
    return new ConnectError(Kind.UNRESOLVED, at + ": cannot resolve host " + at.host());
  }

  static ConnectError closed(PeerAddress at) {
    return new ConnectError(Kind.CLOSED, at + ": the connection was closed");
  }

  static ConnectError wrongKey(PeerAddress at) {
    return new ConnectError(Kind.WRONG_KEY, at + ": the API keys differ");
  }

  /** Classifies the error of a TCP connection that could not be opened. */
  static ConnectError ofSocket(PeerAddress at, Throwable error) {
    // The JDK also throws a ConnectException for the kernel's timeout.
    boolean refused =
        error instanceof ConnectException
            && !(error instanceof ConnectTimeoutException)
            && !String.valueOf(error.getMessage()).contains("timed out");
    if (refused) {
      return new ConnectError(Kind.REFUSED, at + ": Connection refused");
    }
    var reason =
        error instanceof ConnectTimeoutException ? "Connect timed out" : error.getMessage();
    return new ConnectError(Kind.UNREACHABLE, at + ": " + reason);
  }

  /**
   * Classifies an error between the TCP handshake and the first message. With TLS 1.3, the alert
   * that rejects this peer's certificate arrives only after its own handshake has succeeded.
   */
  static ConnectError ofHandshake(PeerAddress at, Throwable error) {
    List<Throwable> causes =
        Stream.iterate(error, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES).toList();
    for (var cause : causes) {
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException) {
        return new ConnectError(
            Kind.CERTIFICATE_EXPIRED,
            "%s: its certificate is not valid now (%s)".formatted(at, cause.getMessage()));
      }
      if (cause instanceof SSLException
          && CERTIFICATE_ALERT.matcher(String.valueOf(cause.getMessage())).find()) {
        return new ConnectError(
            Kind.OWN_CERTIFICATE_REJECTED, at + ": it rejects this peer's certificate");
      }
    }
    if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
      return new ConnectError(Kind.CERTIFICATE_UNTRUSTED, at + ": its certificate is not trusted");
    }
    return causes.stream().anyMatch(NotSslRecordException.class::isInstance)
            || causes.stream().noneMatch(IOException.class::isInstance)
        ? new ConnectError(
            Kind.STRANGER, "the process at %s does not speak this peer's protocol".formatted(at))
        : closed(at);
  }
}
