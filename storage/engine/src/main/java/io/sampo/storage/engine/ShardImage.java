package io.sampo.storage.engine;

import io.sampo.storage.engine.ImageSource.Chunk;
import io.sampo.storage.engine.ImageSource.Remainder;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.IncrementalFsync;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ResumableDownload;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A shard's manifest and the files that it lists, assembled in a local directory from other
 * directories and from {@link ImageSource}s. Every file is verified against the manifest's
 * checksums. A fetch can be resumed after a failure or a restart. Not thread-safe; methods block.
 */
public final class ShardImage implements AutoCloseable {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** The manifest of an incomplete image, which tells the next attempt whose files it finds. */
  private static final String UNFINISHED = Manifest.NAME + ".part";

  private final Path folder;
  private final byte[] manifest;
  private final IncrementalFsync fsync = new IncrementalFsync(DISK);
  private final Map<String, ShardSnapshotFileEntry> missing = new LinkedHashMap<>();

  /** The missing files of which a part has arrived, by relative path. */
  private final Map<String, ResumableDownload> downloads = new HashMap<>();

  private final AtomicLong missingBytes = new AtomicLong();
  private long totalBytes;

  private ShardImage(Path folder, byte[] manifest) {
    this.folder = folder;
    this.manifest = manifest;
  }

  /**
   * Opens an image and determines which data is missing.
   *
   * @param folder may hold files of an earlier attempt, even of another image
   * @throws StorageException {@code Corrupt} if the manifest is invalid
   */
  public static ShardImage open(Path folder, byte[] manifest) {
    var files = ShardSnapshotFileEntry.of(manifest);
    var segments =
        files.stream()
            .map(file -> folder.resolve(file.path()).resolveSibling(""))
            .collect(Collectors.toSet());
    DISK.createFolder(folder);
    discardOthers(folder, files);
    DISK.list(folder).stream()
        .map(folder::resolve)
        .filter(path -> !segments.contains(path) || !ImmutableFileOperations.isFolder(path))
        .forEach(DISK::delete);
    segments.forEach(DISK::createFolder);
    DISK.replaceWithoutSync(folder.resolve(UNFINISHED), manifest);
    var image = new ShardImage(folder, manifest);
    files.forEach(image::inspect);
    return image;
  }

  /** Deletes what an earlier attempt has stored under the same paths for files with other ids. */
  private static void discardOthers(Path folder, List<ShardSnapshotFileEntry> files) {
    var listing =
        Stream.of(UNFINISHED, Manifest.NAME)
            .map(folder::resolve)
            .filter(ImmutableFileOperations::isFile)
            .findFirst();
    if (listing.isEmpty()) {
      return;
    }
    var earlier = new HashMap<String, FileLengthAndChecksums>();
    try {
      ShardSnapshotFileEntry.of(DISK.read(listing.get()))
          .forEach(file -> earlier.put(file.path(), file.extent()));
    } catch (StorageException e) {
      e.throwUnlessDamage(); // a crash has torn it, so no file is known
    }
    for (var file : files) {
      var extent = earlier.get(file.path());
      if (extent == null || !Objects.equals(extent.id(), file.extent().id())) {
        ResumableDownload.discard(DISK, folder.resolve(file.path()));
      }
    }
  }

  private void inspect(ShardSnapshotFileEntry file) {
    var path = folder.resolve(file.path());
    long length = file.extent().lengthBytes();
    totalBytes += length;
    if (!ImmutableFileOperations.isFile(path) || !file.isAt(path)) {
      DISK.delete(path);
      missing.put(file.path(), file);
      missingBytes.addAndGet(length);
      if (length == 0 || ResumableDownload.hasBegun(DISK, path)) {
        append(file, ByteBuffer.allocate(0));
      }
    }
  }

  /**
   * Takes the missing files that another shard directory has intact, and does not modify that
   * directory. Immutable files are hard-linked.
   */
  public void fetchFrom(Path shard) {
    var listing = shard.resolve(Manifest.NAME);
    var byKey = new HashMap<String, ShardSnapshotFileEntry>();
    try {
      var content = DISK.read(listing);
      // An image from 0.3.0 has no ids.
      for (var keys : ShardSnapshotFileEntry.Keys.values()) {
        ShardSnapshotFileEntry.of(content, keys).forEach(file -> byKey.put(file.key(), file));
      }
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return; // without an intact manifest, none of its files is known
    }
    for (var file : missing()) {
      var same = byKey.get(file.key());
      if (same != null
          && !downloads.containsKey(file.path())
          && same.isAt(shard.resolve(same.path()))) {
        // A file that may grow in either shard must be copied.
        (file.settled() ? same : file)
            .place(shard.resolve(same.path()), folder.resolve(file.path()));
        missing.remove(file.path());
        missingBytes.addAndGet(-file.extent().lengthBytes());
      }
    }
  }

  /**
   * Fetches the missing data that the source supplies, and returns true if the image is complete.
   *
   * @throws StorageException {@code Corrupt} on a checksum mismatch, after which the next fetch
   *     starts at the damaged block. After any other storage failure the image must be reopened
   */
  public boolean fetchFrom(ImageSource source) {
    source.read(missing.values().stream().map(this::remainder).toList(), this::add);
    return missing.isEmpty();
  }

  private Remainder remainder(ShardSnapshotFileEntry file) {
    var download = downloads.get(file.path());
    return new Remainder(file, download == null ? 0 : download.lengthBytes());
  }

  private void add(Chunk chunk, ByteBuffer content) {
    var file = missing.get(chunk.file());
    if (file == null || remainder(file).offsetBytes() != chunk.offsetBytes()) {
      throw new IllegalArgumentException(chunk + " does not continue the data received so far");
    }
    var path = append(file, content);
    durably(() -> fsync.wrote(path, chunk.lengthBytes()));
  }

  /** Returns the file's current path. */
  private Path append(ShardSnapshotFileEntry file, ByteBuffer content) {
    long before = remainder(file).offsetBytes();
    var download =
        downloads.computeIfAbsent(
            file.path(), path -> ResumableDownload.open(DISK, folder.resolve(path), file.extent()));
    try {
      if (download.append(content)) {
        missing.remove(file.path());
        downloads.remove(file.path());
      }
      return download.place();
    } finally {
      missingBytes.addAndGet(before - download.lengthBytes());
    }
  }

  /**
   * Runs an fsync. If the fsync fails, deletes the downloaded files, because the page cache may
   * still show data that never reached the disk.
   */
  private void durably(Runnable work) {
    try {
      work.run();
    } catch (StorageException e) {
      close();
      DISK.delete(folder);
      throw e;
    }
  }

  /** Returns the files that are absent or incomplete. */
  public List<ShardSnapshotFileEntry> missing() {
    return List.copyOf(missing.values());
  }

  /** Returns the number of bytes still missing. Thread-safe. */
  public long missingBytes() {
    return missingBytes.get();
  }

  public long totalBytes() {
    return totalBytes;
  }

  /**
   * Validates the files and writes the manifest, ready for {@link ShardSnapshotInstaller}.
   *
   * @throws StorageException {@code Corrupt} if the files do not form a valid shard
   */
  public void finish() {
    ShardSnapshotValidator.validate(
        folder, ManifestCodec.decodeCopy(folder.resolve(Manifest.NAME), manifest));
    writeManifest();
  }

  /** Writes the manifest of a complete image, which the caller trusts or validates itself. */
  public void writeManifest() {
    if (!missing.isEmpty()) {
      throw new IllegalStateException("files are missing: " + missing.keySet());
    }
    durably(fsync::await);
    DISK.replace(folder.resolve(Manifest.NAME), manifest);
    DISK.delete(folder.resolve(UNFINISHED));
  }

  /** Closes the files. Received data remains on disk for a later attempt. */
  @Override
  public void close() {
    downloads.values().forEach(ResumableDownload::close);
  }
}
