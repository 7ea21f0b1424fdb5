package io.sampo.cluster.operations.telemetry;

import io.sampo.storage.model.Profile;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Turns the profiles of requests into distributed traces. Thread-safe. */
@FunctionalInterface
public interface TraceExporter {
  /** The W3C Trace Context header. */
  String PARENT_HEADER = "traceparent";

  TraceExporter NONE = _ -> null;

  /**
   * Decides whether to trace a request that starts now.
   *
   * @param traceparent the client's header, or {@code null}; a malformed one is ignored
   * @return the receiver of its profile, which does not block, or {@code null} to leave it out
   */
  @Nullable Consumer<Profile> begin(@Nullable String traceparent);
}
