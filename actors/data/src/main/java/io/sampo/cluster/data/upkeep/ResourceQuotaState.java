package io.sampo.cluster.data.upkeep;

import io.sampo.storage.model.Rejection;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * The quota state of one resource, with hysteresis. Immutable.
 *
 * @param held true if the limit was reached and usage has not yet dropped by the release margin
 */
record ResourceQuotaState(Resource resource, boolean held) {

  enum Resource {
    MEMORY(
        "Resident memory usage",
        "total memory",
        "Reduce memory usage",
        "max_resident_memory_percent"),
    DISK("Disk usage", "total capacity", "Reduce disk usage", "max_disk_usage_percent");

    private final String name;
    private final String whole;
    private final String remedy;
    private final String parameter;

    Resource(String name, String whole, String remedy, String parameter) {
      this.name = name;
      this.whole = whole;
      this.remedy = remedy;
      this.parameter = parameter;
    }
  }

  /**
   * Returns the quota state after a new usage measurement. If the usage is unknown or no limit is
   * set, writes are allowed.
   */
  ResourceQuotaState at(OptionalInt percent, @Nullable Integer limit, int margin) {
    boolean holds =
        limit != null
            && percent.isPresent()
            && (percent.getAsInt() >= limit || (held && percent.getAsInt() > limit - margin));
    return new ResourceQuotaState(resource, holds);
  }

  /** Returns the error for writes if the quota is exceeded. */
  Optional<Rejection> rejection(OptionalInt percent, @Nullable Integer limit, int margin) {
    if (!held || limit == null || percent.isEmpty()) {
      return Optional.empty();
    }
    int used = percent.getAsInt();
    var state =
        used >= limit
            ? ", exceeding the configured limit of " + limit + "%"
            : ", and has to fall to %d%% after it reached the limit of %d%%"
                .formatted(Math.max(0, limit - margin), limit);
    return rejected(used, state, "the global quota config");
  }

  /**
   * Returns an error if a collection's own memory limit is exceeded. This limit has no hysteresis.
   */
  static Optional<Rejection> ofCollection(OptionalInt memory, @Nullable Long limit) {
    return limit == null || memory.isEmpty() || memory.getAsInt() < limit
        ? Optional.empty()
        : new ResourceQuotaState(Resource.MEMORY, true)
            .rejected(
                memory.getAsInt(),
                ", exceeding the configured limit of " + limit + "%",
                "the strict mode config of this collection");
  }

  private Optional<Rejection> rejected(int used, String state, String where) {
    return Optional.of(
        new Rejection.InsufficientStorage(
            "%s is at %d%% of %s%s. Help: %s (e.g. delete points or drop collections), or raise `%s` in %s."
                .formatted(
                    resource.name,
                    used,
                    resource.whole,
                    state,
                    resource.remedy,
                    resource.parameter,
                    where)));
  }
}
