package io.sampo.storage.model;

import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.ConfigWarnings;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a collection.
 *
 * @param deferredPoints that clients do not see as they are before they are indexed
 */
public record CollectionInfo(
    Status status,
    @Nullable String optimizerError,
    long indexedVectorsCount,
    long pointsCount,
    long segmentsCount,
    CollectionConfig config,
    Map<JsonPath, IndexInfo> payloadSchema,
    long updateQueueLength,
    long deferredPoints) {

  /** The same with another number of points. */
  public CollectionInfo withPoints(long counted) {
    return new CollectionInfo(
        status,
        optimizerError,
        indexedVectorsCount,
        counted,
        segmentsCount,
        config,
        payloadSchema,
        updateQueueLength,
        deferredPoints);
  }

  /** Whether points may be deferred, so that clients are told how many are. */
  public boolean defers() {
    return Objects.equals(config.optimizers().preventUnoptimized(), true);
  }

  /** Messages about settings that have no effect. */
  public List<String> warnings() {
    return ConfigWarnings.of(config);
  }

  /** A payload index and how many points have a value in it. */
  public record IndexInfo(FieldSchema schema, long points) {}

  /** From best to worst. */
  public enum Status {
    GREEN,
    YELLOW,
    GREY,
    RED
  }
}
