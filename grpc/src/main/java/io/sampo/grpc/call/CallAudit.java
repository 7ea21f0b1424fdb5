package io.sampo.grpc.call;

import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.AuthResult;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.socket.Requests;
import java.util.Optional;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/** Carries a call's {@link RequestAudit} as an attribute of its HTTP request. */
final class CallAudit {
  private static final AttributeKey<RequestAudit> KEY =
      AttributeKey.create("audit", RequestAudit.class);

  private CallAudit() {}

  /** Returns the request with its audit. */
  static HttpRequest begin(
      HttpRequest request, ClientSecuritySettings security, AuthResult result) {
    var audit = RequestAudit.begin(security, result, () -> describe(request));
    return audit.equals(RequestAudit.NONE) ? request : request.addAttribute(KEY, audit);
  }

  static RequestAudit of(HttpRequest request) {
    return request.getAttribute(KEY).orElse(RequestAudit.NONE);
  }

  private static AuditEvent.Request describe(HttpRequest request) {
    var path = request.getUri().path();
    return new AuditEvent.Request(
        path, path, Optional.of(Requests.clientOf(request)), Requests.headersOf(request));
  }
}
