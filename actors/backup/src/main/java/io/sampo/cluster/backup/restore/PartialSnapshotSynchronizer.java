package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.ReplicaFilePinner;
import io.sampo.cluster.backup.snapshot.SnapshotCollectionResolver;
import io.sampo.cluster.backup.snapshot.SnapshotCreator;
import io.sampo.cluster.backup.store.DownloadGuard;
import io.sampo.cluster.backup.store.HttpSnapshotDownloader;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.runtime.JsonMappers;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Updates local shards from another server using partial snapshots. It sends a list of the local
 * files, and downloads only the files that are missing. Thread-safe; methods block.
 */
public final class PartialSnapshotSynchronizer {

  private final Catalog catalog;
  private final ReplicaFilePinner holds;
  private final HttpSnapshotDownloader download;
  private final Supplier<Path> folder;
  private final Restorer restorer;
  private final Set<SnapshotScope.OfShard> following = ConcurrentHashMap.newKeySet();

  /** Restores a partial snapshot and closes its stream. */
  @FunctionalInterface
  public interface Restorer {
    void restore(
        SnapshotScope.OfShard shard, InputStream archive, Supplier<PinnedReplicaFiles> own);
  }

  /**
   * Creates the service. {@code folder} supplies an existing folder on the disk that receives the
   * downloads.
   */
  public PartialSnapshotSynchronizer(
      Catalog catalog,
      ReplicaFilePinner holds,
      HttpSnapshotDownloader download,
      Supplier<Path> folder,
      Restorer restorer) {
    this.catalog = catalog;
    this.holds = holds;
    this.download = download;
    this.folder = folder;
    this.restorer = restorer;
  }

  /**
   * Pins the local replica's current files with hard links. They stay readable until the result is
   * closed.
   */
  public PinnedReplicaFiles own(SnapshotScope.OfShard shard) {
    var entry = catalog.state().require(shard.collection());
    SnapshotCollectionResolver.require(entry, shard.shard());
    return holds.own(entry, shard.shard());
  }

  public ShardManifest manifest(SnapshotScope.OfShard shard) {
    try (var held = own(shard)) {
      return manifest(shard, held);
    }
  }

  private ShardManifest manifest(SnapshotScope.OfShard shard, PinnedReplicaFiles held) {
    return SnapshotCreator.manifest(
        ShardSnapshotFileEntry.of(held.manifest()), catalog.state().require(shard.collection()));
  }

  /** Synchronizes a shard from {@code server} and returns false if it was already up to date. */
  public boolean follow(
      SnapshotScope.OfShard shard, URI server, DownloadGuard guard, @Nullable String apiKey) {
    if (!following.add(shard)) {
      throw new RejectedException(
          new Rejection.ShardUnavailable(
              "Partial snapshot recovery of shard " + shard.shard() + " is already in progress"));
    }
    try (var held = own(shard)) {
      var missed =
          download.ask(
              location(server, shard), guard, json(manifest(shard, held)), apiKey, folder.get());
      missed.ifPresent(archive -> restorer.restore(shard, archive, () -> held));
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

  private static byte[] json(ShardManifest manifest) {
    return JsonMappers.bytes(JsonMappers.PLAIN.writer(), manifest);
  }
}
