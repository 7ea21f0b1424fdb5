package io.sampo.cluster.backup.store;

import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshots in one folder of the store, each with a checksum sidecar file. Methods block. */
public record SnapshotDirectory(SnapshotStore store, String folder) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotDirectory.class);

  /** Suffix of the sidecar file that holds a snapshot's SHA-256. */
  public static final String CHECKSUM = ".checksum";

  public List<SnapshotEntry> list() {
    var files = store.list(folder);
    var names =
        new HashSet<>(
            files.stream().filter(file -> !file.archived()).map(StoredFile::name).toList());
    return files.stream()
        .filter(file -> file.name().endsWith(SnapshotNames.SUFFIX))
        .map(file -> entry(file, names.contains(file.name() + CHECKSUM)))
        .toList();
  }

  private SnapshotEntry entry(StoredFile file, boolean hasChecksum) {
    return new SnapshotEntry(
        file.shortName(),
        LocalDateTime.ofInstant(file.written(), ZoneOffset.UTC).truncatedTo(ChronoUnit.SECONDS),
        file.sizeBytes(),
        hasChecksum ? readChecksum(file.name() + CHECKSUM) : null);
  }

  /**
   * Returns null for a damaged sidecar. The snapshot has checksums of its own, and stays usable.
   */
  private @Nullable String readChecksum(String name) {
    try (var in = store.read(name)) {
      var checksum = new String(in.readAllBytes(), StandardCharsets.US_ASCII).strip();
      if (checksum.matches("\\p{XDigit}{64}")) {
        return checksum;
      }
      LOG.warn("{} is damaged", name);
    } catch (IOException | StorageException e) {
      LOG.warn("Cannot read {}: {}", name, e.getMessage());
    }
    return null;
  }

  private String place(String name) {
    return folder.isEmpty() ? name : folder + "/" + name;
  }

  /** Returns the named snapshot, or fails with a not-found error. */
  public StoredFile file(String name) {
    boolean mayBe =
        name.endsWith(SnapshotNames.SUFFIX) && name.indexOf('/') < 0 && name.indexOf('\0') < 0;
    return (mayBe ? store.find(place(name)) : Optional.<StoredFile>empty())
        .orElseThrow(() -> RejectedException.notFound("Snapshot " + name + " not found"));
  }

  public boolean isTaken(String name) {
    return store.find(place(name)).isPresent();
  }

  /** Adds a finished archive and its checksum to the store. */
  public SnapshotEntry add(Path file, String name, String sha256) {
    store.write(place(name) + CHECKSUM, sha256.getBytes(StandardCharsets.US_ASCII));
    try {
      store.add(file, place(name));
    } catch (RuntimeException e) {
      store.remove(place(name) + CHECKSUM);
      throw e;
    }
    return entry(file(name), true);
  }

  /**
   * Adds a snapshot that is a folder of hard links rather than an archive. It has no checksum,
   * because its archive exists only during a download.
   */
  public SnapshotEntry add(UnpackedSnapshot snapshot, String name) {
    store.add(snapshot.folder(), place(name));
    return entry(file(name), false);
  }

  public void remove(String name) {
    store.remove(file(name).name());
    store.remove(place(name) + CHECKSUM);
  }
}
