package io.sampo.cluster.data.access;

import io.sampo.storage.shard.Deadline;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records each request with its client and outcome. Thread-safe. */
public interface AuditLog extends AutoCloseable {
  AuditLog NONE = new NoOpAuditLog();

  /** Returns true if auditing is on. Callers can skip identifying the client otherwise. */
  boolean isKept();

  /**
   * Records a completed request.
   *
   * @param operation the REST route or gRPC method
   * @param collection the target collection, or {@code null} if there is none or it is unknown
   * @param status the HTTP or gRPC status
   * @param from the client's address
   * @param headers looks up request headers by lower-case name
   */
  void record(
      String operation,
      @Nullable String collection,
      int status,
      Optional<InetAddress> from,
      Function<String, Optional<String>> headers);

  /** Returns the newest matching entries, newest first. Blocks, and throws if auditing is off. */
  List<AuditEntry> search(AuditQuery query, Deadline deadline);

  /** Returns the log's size on disk, or empty if auditing is off. */
  OptionalLong bytes();

  @Override
  void close();
}
