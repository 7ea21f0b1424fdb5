package io.sampo.cluster.api.requests;

import io.sampo.storage.model.Profile;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Turns the profiles of requests into distributed traces. Thread-safe. */
@FunctionalInterface
public interface TraceExporter {
  TraceExporter NONE = _ -> null;

  /**
   * Decides whether to trace a request that starts now.
   *
   * @param headers returns a header of the request by its name; malformed ones are ignored
   * @return the receiver of its profile and failure, which does not block, or {@code null} to leave
   *     it out
   */
  @Nullable BiConsumer<Profile, @Nullable Throwable> begin(
      Function<String, @Nullable String> headers);
}
