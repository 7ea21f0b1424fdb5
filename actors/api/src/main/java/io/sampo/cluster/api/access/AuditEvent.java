package io.sampo.cluster.api.access;

import io.sampo.storage.model.ShardKey;
import java.net.InetAddress;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A completed request, for one line of the audit log.
 *
 * @param method Qdrant's name of the operation, or {@code null} if authentication failed
 * @param authType how the client was authenticated: {@code ApiKey}, {@code Jwt} or {@code None}
 * @param collection the target collection, or {@code null} if there is none or it is unknown
 * @param shardKeys the keys to which the token is bound in that collection, if any
 * @param status the HTTP or gRPC status
 * @param denial why access was denied, or {@code null} if it was granted
 */
public record AuditEvent(
    Request request,
    @Nullable String method,
    String authType,
    @Nullable String collection,
    Set<ShardKey> shardKeys,
    int status,
    @Nullable String denial) {
  /**
   * What is known of a request before its body is read.
   *
   * @param operation the REST route or gRPC method
   * @param path the path as it was sent, without the query
   * @param from the client's address
   * @param headers looks up request headers by lower-case name
   */
  public record Request(
      String operation,
      String path,
      Optional<InetAddress> from,
      Function<String, Optional<String>> headers) {}
}
