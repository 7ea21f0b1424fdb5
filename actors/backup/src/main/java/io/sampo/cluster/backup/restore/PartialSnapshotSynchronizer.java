package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner;
import io.sampo.cluster.backup.snapshot.SnapshotCollectionResolver;
import io.sampo.cluster.backup.snapshot.SnapshotCreator;
import io.sampo.cluster.backup.store.DownloadGuard;
import io.sampo.cluster.backup.store.HttpSnapshotDownloader;
import io.sampo.cluster.backup.task.BackupContext;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.model.RejectedException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Updates local shards from another server using partial snapshots. It sends a list of the local
 * files, and downloads only the files that are missing. Thread-safe; methods block.
 */
public final class PartialSnapshotSynchronizer {

  private final BackupContext context;
  private final HttpSnapshotDownloader download;
  private final Set<SnapshotScope.OfShard> following = ConcurrentHashMap.newKeySet();

  public PartialSnapshotSynchronizer(BackupContext context, HttpSnapshotDownloader download) {
    this.context = context;
    this.download = download;
  }

  /**
   * Pins the local replica's current files with hard links. They stay readable until the result is
   * closed.
   */
  public PinnedReplicaFiles own(SnapshotScope.OfShard shard) {
    var entry = context.state().require(shard.collection());
    SnapshotCollectionResolver.require(entry, shard.shard());
    return new ReplicaFilePinner(context).own(entry, shard.shard());
  }

  public ShardManifest manifest(SnapshotScope.OfShard shard) {
    try (var held = own(shard)) {
      return manifest(shard, held);
    }
  }

  private ShardManifest manifest(SnapshotScope.OfShard shard, PinnedReplicaFiles held) {
    return SnapshotCreator.manifest(
        ShardSnapshotFileEntry.of(held.manifest()), context.state().require(shard.collection()));
  }

  /**
   * Synchronizes a shard from {@code server} and returns false if it was already up to date.
   *
   * @param restorer completes a partial snapshot with the local files, restores it and closes it
   */
  public boolean follow(
      SnapshotScope.OfShard shard,
      URI server,
      DownloadGuard guard,
      @Nullable String apiKey,
      BiConsumer<InputStream, PinnedReplicaFiles> restorer) {
    if (!following.add(shard)) {
      throw RejectedException.shardUnavailable(
          "Partial snapshot recovery of shard " + shard.shard() + " is already in progress");
    }
    try (var held = own(shard)) {
      var known = JsonMappers.bytes(JsonMappers.PLAIN.writer(), manifest(shard, held));
      var onto = context.temporary().folder();
      var missed = download.request(location(server, shard), guard, known, apiKey, onto);
      missed.ifPresent(archive -> restorer.accept(archive, held));
      return missed.isPresent();
    } finally {
      following.remove(shard);
    }
  }

  private static URI location(URI server, SnapshotScope.OfShard shard) {
    var collection = URLEncoder.encode(shard.collection(), StandardCharsets.UTF_8);
    return LenientUrlParser.below(
        server,
        "/collections/%s/shards/%s/snapshot/partial/create"
            .formatted(collection.replace("+", "%20"), shard.shard()));
  }
}
