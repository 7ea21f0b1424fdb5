package io.sampo.storage.model;

import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.ConfigWarnings;
import io.sampo.storage.schema.FieldSchema;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status, size and configuration of a collection, as returned to clients.
 *
 * @param deferredPoints points whose latest version is hidden until it is indexed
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
    long deferredPoints,
    IndexCheck indexCheck) {

  public CollectionInfo withPoints(long counted) {
    return copy(status, counted);
  }

  /** Returns the info of a collection with a replica that still lacks a change. */
  public CollectionInfo outdated() {
    return copy(status.outdated(), pointsCount);
  }

  private CollectionInfo copy(Status status, long pointsCount) {
    return new CollectionInfo(
        status,
        optimizerError,
        indexedVectorsCount,
        pointsCount,
        segmentsCount,
        config,
        payloadSchema,
        updateQueueLength,
        deferredPoints,
        indexCheck);
  }

  /** Returns true if {@code prevent_unoptimized} is on, which hides points until indexed. */
  public boolean defers() {
    return config.optimizers().hidesUnindexed();
  }

  /** Returns warnings about settings that have no effect. */
  public List<String> warnings() {
    return ConfigWarnings.of(config);
  }

  /** A payload index's schema and the number of points that have a value in it. */
  public record IndexInfo(FieldSchema schema, long points) {}

  /** The health of a collection, ordered from best to worst. */
  public enum Status {
    GREEN,
    YELLOW,
    GREY,
    RED;

    /** Returns the status while a replica lacks a change of the collection. */
    public Status outdated() {
      return this == GREEN ? YELLOW : this;
    }
  }
}
