package io.sampo.cluster.api.access;

import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.OptionalLong;

/** Records each request with its client and outcome. Thread-safe. */
public interface AuditLog extends AutoCloseable {
  AuditLog NONE = new NoOpAuditLog();

  /** Returns true if auditing is on. Callers can skip identifying the client otherwise. */
  boolean isKept();

  void record(AuditEvent event);

  /** Returns the newest matching entries, newest first. Blocks, and throws if auditing is off. */
  List<AuditEntry> search(AuditQuery query, Deadline deadline);

  /** Returns the log's size on disk, or empty if auditing is off. */
  OptionalLong bytes();

  @Override
  void close();
}
