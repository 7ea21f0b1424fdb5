package io.sampo.cluster.api.backup;

import java.io.InputStream;
import java.net.InetAddress;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot operations of this peer, shared by REST and gRPC. Futures fail with {@link
 * io.sampo.storage.model.RejectedException}. Thread-safe.
 */
public interface SnapshotsApi {
  /** Lists the stored snapshots of a scope, sorted by name. */
  CompletionStage<List<SnapshotEntry>> list(SnapshotScope scope);

  /** Creates a snapshot of all writes acknowledged so far, without blocking reads or writes. */
  CompletionStage<SnapshotEntry> create(SnapshotScope scope);

  /** Returns a stored snapshot for download. */
  CompletionStage<Download> file(SnapshotScope scope, String name);

  /**
   * Restores a collection or shard from a snapshot, creating the collection if needed. A corrupt or
   * incompatible snapshot is rejected before anything changes.
   */
  CompletionStage<Boolean> recover(
      SnapshotScope scope, SnapshotSource source, RestoreOptions recovery);

  /** Creates a temporary snapshot for streaming. It is deleted when its stream is closed. */
  CompletionStage<Download> createTemporary(SnapshotScope scope);

  /**
   * A snapshot download.
   *
   * @param name the snapshot's file name
   * @param content opens the stream; call at most once, on a thread that may block, and close the
   *     result
   * @param stored {@code null} for a temporary snapshot, which does not support range requests
   */
  record Download(
      String name, long sizeBytes, Supplier<InputStream> content, @Nullable Stored stored) {}

  /**
   * Supports resumable downloads of a stored snapshot, by providing its modification time and
   * access to byte ranges.
   */
  record Stored(Instant written, Ranges ranges) {}

  /** Opens a byte range of a file. May block. */
  @FunctionalInterface
  interface Ranges {
    InputStream open(long offsetBytes, long lengthBytes);
  }

  /**
   * Returns the list of the local replica's files, which is sent to another server to request a
   * partial snapshot.
   */
  CompletionStage<ShardManifest> manifest(SnapshotScope.OfShard shard);

  /**
   * Creates a temporary partial snapshot with the files that are missing from the requester's
   * manifest {@code known}. Returns empty if the requester is up to date.
   */
  CompletionStage<Optional<Download>> createTemporary(
      SnapshotScope.OfShard shard, ShardManifest known);

  /**
   * Synchronizes a shard from the same shard on another server, downloading only the missing files.
   *
   * @param server the source's REST address
   * @param apiKey the source's API key, or {@code null}
   * @return false if the shard was already up to date
   */
  CompletionStage<Boolean> follow(
      SnapshotScope.OfShard shard, URI server, @Nullable String apiKey, InetAddress client);

  BackupsApi backups();

  RestoresApi restores();

  ArchivesApi archives();

  /** Deletes a snapshot, or fails with a not-found error. */
  CompletionStage<Boolean> delete(SnapshotScope scope, String name);
}
