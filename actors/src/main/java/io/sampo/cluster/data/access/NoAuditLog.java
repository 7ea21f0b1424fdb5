package io.sampo.cluster.data.access;

import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An audit log that discards all records. */
final class NoAuditLog implements AuditLog {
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
  public OptionalLong bytes() {
    return OptionalLong.empty();
  }

  @Override
  public void close() {}
}
