package io.sampo.cluster.snapshot;

import java.io.InputStream;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a client can do with snapshots on this peer, whatever the protocol. Stages fail with {@link
 * io.sampo.storage.model.RefusedException}. May be called from any thread.
 */
public interface SnapshotsApi {
  /** Those that lie here, by name. */
  CompletionStage<List<SnapshotEntry>> list(SnapshotScope scope);

  /** Makes one of all that is acknowledged by now, while reads and writes go on. */
  CompletionStage<SnapshotEntry> create(SnapshotScope scope);

  /** Its content. */
  CompletionStage<Download> file(SnapshotScope scope, String name);

  /**
   * Has a collection or a shard hold what a snapshot has of it; a collection that is not there is
   * made. Refused before anything changes where the snapshot is broken or does not fit.
   */
  CompletionStage<Boolean> recover(SnapshotScope scope, SnapshotSource source, Recovery recovery);

  /** Makes one that is not kept: it is gone when its content is closed. */
  CompletionStage<Download> pass(SnapshotScope scope);

  /**
   * A snapshot on its way to a client.
   *
   * @param name under which it is kept, or would be
   * @param content opened once at most, read on a thread that may block, and closed
   * @param stored {@code null} if it was made for this request, and so cannot be resumed
   */
  record Download(
      String name, long sizeBytes, Supplier<InputStream> content, @Nullable Stored stored) {}

  /** A snapshot in the store, of which any part can be read instead of its whole content. */
  record Stored(Instant written, Ranges ranges) {}

  /** Opens a part of a file, on a thread that may block. */
  @FunctionalInterface
  interface Ranges {
    InputStream open(long offsetBytes, long lengthBytes);
  }

  /** What a shard has here, by which another server can tell what it lacks. */
  CompletionStage<ShardManifest> manifest(SnapshotScope.OfShard shard);

  /**
   * Makes a partial snapshot, which is not kept, for the server with that manifest; empty if that
   * server is up to date.
   */
  CompletionStage<Optional<Download>> pass(SnapshotScope.OfShard shard, ShardManifest known);

  /**
   * Has a shard hold what the same one of another server holds, of which only what lacks is sent.
   *
   * @param server its REST address
   * @param apiKey for it; {@code null} = none
   * @return whether anything had to change
   */
  CompletionStage<Boolean> follow(SnapshotScope.OfShard shard, URI server, @Nullable String apiKey);

  /** Those of whole collections, from all peers. */
  BackupsApi backups();

  /** Removes it; refused where there is none of that name. */
  CompletionStage<Boolean> delete(SnapshotScope scope, String name);
}
