package io.sampo.cluster.api.access;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.OptionalLong;

final class NoOpAuditLog implements AuditLog {
  @Override
  public boolean isKept() {
    return false;
  }

  @Override
  public void record(AuditEvent event) {}

  @Override
  public List<AuditEntry> search(AuditQuery query, Deadline deadline) {
    throw RejectedException.badRequest("Audit logging is not enabled");
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.empty();
  }

  @Override
  public void close() {}
}
