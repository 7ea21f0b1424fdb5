package io.sampo.cluster.data.access;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.shard.Deadline;
import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

final class NoOpAuditLog implements AuditLog {
  @Override
  public boolean isKept() {
    return false;
  }

  @Override
  public void record(
      String operation,
      @Nullable String collection,
      int status,
      Optional<InetAddress> from,
      Function<String, Optional<String>> headers) {}

  @Override
  public List<AuditEntry> search(AuditQuery query, Deadline deadline) {
    throw new RejectedException(new Rejection.BadRequest("Audit logging is not enabled"));
  }

  @Override
  public OptionalLong bytes() {
    return OptionalLong.empty();
  }

  @Override
  public void close() {}
}
