package io.sampo.cluster.api.backup;

import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Options for restoring a snapshot.
 *
 * @param checksum expected SHA-256 of the file in hex, or {@code null} to skip the check
 * @param apiKey API key for the server that hosts the snapshot, or {@code null}
 * @param overwrites true to allow overwriting existing collections
 * @param warnings learns of each placement of a shard key that cannot be kept, and of absent shards
 * @param missing learns of the collection's shards that still wait for a snapshot, if there are any
 */
public record RestoreOptions(
    Priority priority,
    @Nullable String checksum,
    @Nullable String apiKey,
    boolean overwrites,
    Consumer<String> warnings,
    Consumer<List<Integer>> missing) {

  /** Creates options for a caller that cannot pass warnings on. */
  public RestoreOptions(
      Priority priority, @Nullable String checksum, @Nullable String apiKey, boolean overwrites) {
    this(priority, checksum, apiKey, overwrites, _ -> {}, _ -> {});
  }

  /** Creates options for a client request, which may always overwrite its target collection. */
  public RestoreOptions(Priority priority, @Nullable String checksum, @Nullable String apiKey) {
    this(priority, checksum, apiKey, true);
  }

  public RestoreOptions reportingTo(Consumer<String> texts, Consumer<List<Integer>> shards) {
    return new RestoreOptions(priority, checksum, apiKey, overwrites, texts, shards);
  }

  /** The source of truth when the snapshot and existing replicas differ. */
  public enum Priority {
    /**
     * The snapshot's data replaces the existing data. Unlike Qdrant, Sampo also updates the other
     * replicas in this mode.
     */
    NO_SYNC,
    /** The snapshot's data replaces that of all replicas. */
    SNAPSHOT,
    /**
     * Existing replicas win. The snapshot is used only for shards with no Active replica on another
     * peer.
     */
    REPLICA
  }
}
