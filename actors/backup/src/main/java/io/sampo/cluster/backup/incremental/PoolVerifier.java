package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.SealedFileVerifier;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.VerifyingInputStream;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the data files of the store before anything comes to depend on them: a new backup that
 * shares them, or a retention that deletes the other backups. Methods block.
 *
 * <p>A file in a folder is read from the device each time. A bucket keeps checksums of its own, and
 * bills downloads, so an object is read only if no backup has verified it under its present tag.
 */
record PoolVerifier(BackupRepository repository, BaseIndex index) {
  private static final Logger LOG = LoggerFactory.getLogger(PoolVerifier.class);

  /** Hides the latency of small files, and leaves the disk to the searches. */
  private static final int MAX_CONCURRENT_READS = 4;

  /** Returns the {@link BackupDescriptor#verifiedTags} for files whose content is right. */
  static List<Long> tagsOf(Collection<StoredFile> files) {
    return files.stream().filter(file -> file.tag() != null).map(PoolVerifier::hash).toList();
  }

  /** Ignores the quotes of a tag, which some services omit in listings. */
  private static long hash(StoredFile file) {
    var text = file.name() + " " + String.valueOf(file.tag()).replace("\"", "");
    return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
  }

  /**
   * Returns the keys of the wanted files that are stored intact, and marks those with wrong
   * content.
   */
  Set<String> intactKeys(Collection<ShardSnapshotFileEntry> wanted, List<StoredFile> stored) {
    var extents = new HashMap<String, FileLengthAndChecksums>();
    wanted.forEach(file -> extents.put(file.key(), file.extent()));
    extents.keySet().removeAll(repository.damagedKeys());
    var candidates = new HashMap<StoredFile, FileLengthAndChecksums>();
    for (var file : stored) {
      var extent = extents.get(file.shortName());
      if (extent != null && extent.lengthBytes() == file.sizeBytes() && !file.archived()) {
        candidates.put(file, extent);
      }
    }
    var unverified = index.unverified(tagsOf(candidates.keySet()));
    Predicate<StoredFile> isIntact =
        file ->
            (file.tag() != null && !unverified.contains(hash(file)))
                || matches(file, Objects.requireNonNull(candidates.get(file)));
    return candidates.keySet().stream()
        .gather(
            Gatherers.mapConcurrent(
                MAX_CONCURRENT_READS, (StoredFile file) -> Optional.of(file).filter(isIntact)))
        .flatMap(Optional::stream)
        .map(StoredFile::shortName)
        .collect(Collectors.toCollection(HashSet::new));
  }

  private boolean matches(StoredFile file, FileLengthAndChecksums extent) {
    try {
      verify(file.name(), extent);
      return true;
    } catch (StorageException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      LOG.error("A file of the backups is damaged: {}", e.getMessage());
      repository.markDamaged(file.shortName());
      return false;
    } catch (RejectedException e) {
      if (e.rejection() instanceof Rejection.BadInput) {
        return false; // the object is in an archive tier that listings do not show
      }
      throw e;
    }
  }

  private void verify(String name, FileLengthAndChecksums extent) {
    var path = repository.store().localPath(name);
    if (path.isPresent()) {
      new SealedFileVerifier(LocalDisk.INSTANCE, path.get(), extent).verifyAllUncached();
    } else {
      try (var in =
          VerifyingInputStream.ofDownload(repository.store().read(name), Path.of(name), extent)) {
        in.drain();
      }
    }
  }

  /**
   * Returns those of the backups that cannot be restored. It reads a shared file once.
   *
   * @param fresh a backup that has just checked its files, which are not read again
   */
  List<String> findDamaged(List<String> backups, @Nullable String fresh) {
    var marked = repository.damagedKeys();
    var intact = new HashMap<Long, Set<String>>();
    if (fresh != null) {
      filesOf(fresh).ifPresent(content -> intact.put(content.pool(), content.keys()));
    }
    return backups.stream()
        .filter(backup ->
            marked.contains(backup)
                || filesOf(backup)
                    .filter(content ->
                        isIntact(
                            content, intact.computeIfAbsent(content.pool(), _ -> new HashSet<>())))
                    .isEmpty())
        .toList();
  }

  private record PoolFiles(long pool, List<ShardSnapshotFileEntry> files) {
    Set<String> keys() {
      return files.stream()
          .map(ShardSnapshotFileEntry::key)
          .collect(Collectors.toCollection(HashSet::new));
    }
  }

  private Optional<PoolFiles> filesOf(String backup) {
    var file = repository.find(backup).orElse(null);
    try {
      var descriptor = file == null ? null : repository.read(file).orElse(null);
      return descriptor == null
          ? Optional.empty()
          : Optional.of(new PoolFiles(descriptor.pool(), descriptor.files()));
    } catch (BadSnapshotException _) {
      repository.markDamaged(backup);
      return Optional.empty();
    }
  }

  /**
   * Adds to the known {@code intact} keys. An archived object counts, since it can be brought back.
   */
  private boolean isIntact(PoolFiles content, Set<String> intact) {
    var unknown = content.keys();
    unknown.removeAll(intact);
    if (!unknown.isEmpty()) {
      var stored = repository.dataFiles(content.pool(), unknown);
      stored.stream().filter(StoredFile::archived).map(StoredFile::shortName).forEach(intact::add);
      intact.addAll(intactKeys(content.files(), stored));
    }
    return intact.containsAll(unknown);
  }
}
