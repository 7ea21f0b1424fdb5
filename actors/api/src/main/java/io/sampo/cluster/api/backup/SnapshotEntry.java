package io.sampo.cluster.api.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.LocalDateTime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The description of a stored snapshot.
 *
 * @param created creation time in UTC, to the second
 * @param checksum SHA-256 of the file in hex; {@code null} if the snapshot is unpacked or was
 *     copied in without one
 * @param omitted the shards that it should hold but lacks; known only when it is created
 */
public record SnapshotEntry(
    String name,
    @JsonProperty("creation_time") LocalDateTime created,
    @JsonProperty("size") long sizeBytes,
    @Nullable String checksum,
    @JsonProperty("omitted_shards") @JsonInclude(JsonInclude.Include.NON_EMPTY)
        List<OmittedShard> omitted) {
  /** A shard of which the snapshot's peer had no whole copy. */
  public record OmittedShard(String collection, @JsonProperty("shard_id") int shard) {}

  public SnapshotEntry(
      String name, LocalDateTime created, long sizeBytes, @Nullable String checksum) {
    this(name, created, sizeBytes, checksum, List.of());
  }

  public SnapshotEntry omitting(List<OmittedShard> shards) {
    return new SnapshotEntry(name, created, sizeBytes, checksum, List.copyOf(shards));
  }
}
