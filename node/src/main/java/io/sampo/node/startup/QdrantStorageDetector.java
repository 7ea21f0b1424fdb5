package io.sampo.node.startup;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.io.StorageException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognises a storage folder that Qdrant wrote. Sampo has its own format but uses some of the same
 * file names, so starting on such a folder would overwrite Qdrant's files. The check writes
 * nothing.
 */
final class QdrantStorageDetector {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantStorageDetector.class);

  private static final String RAFT_STATE = "raft_state.json";

  /**
   * A find in a folder of Sampo's is only a warning, which must not slow the start of a large node.
   */
  private static final long MAX_CHECKED_IN_OWN_FOLDER = 1000;

  private QdrantStorageDetector() {}

  /** Fails startup if the folder holds Qdrant's data. Call it before writing anything there. */
  static void reject(Path storage) throws StartFailure {
    var raftState = raftState(storage);
    if (raftState.contains("\"applied\"")) { // only Sampo writes this field
      warnOfQdrantFiles(storage, raftState);
      return;
    }
    var found = qdrantFile(storage, raftState, Long.MAX_VALUE);
    if (found.isEmpty()) {
      return;
    }
    throw new StartFailure(
        ("storage folder %s was written by Qdrant (it contains %s), and Sampo cannot run on it."
                + " The folder was left untouched. To move the data, start Sampo with an empty"
                + " storage.storage_path, and run: sampo import %s")
            .formatted(storage, storage.relativize(found.get()), storage));
  }

  private static void warnOfQdrantFiles(Path storage, String raftState) {
    try {
      qdrantFile(storage, raftState, MAX_CHECKED_IN_OWN_FOLDER)
          .ifPresent(file ->
              LOG.warn(
                  "{} was written by Qdrant. Sampo has run in this folder before, and does not read"
                      + " Qdrant's data: move Qdrant's files out of it",
                  file));
    } catch (StorageException e) {
      // A shard that cannot be read is reported when it opens, and must not stop the others.
      LOG.debug("Cannot look for Qdrant's files", e);
    }
  }

  private static Optional<Path> qdrantFile(Path storage, String raftState, long maxChecked) {
    if (raftState.contains("\"apply_progress_queue\"")) {
      return Optional.of(storage.resolve(RAFT_STATE));
    }
    var ofNode = Stream.of("collections_meta_wal", "aliases/data.json").map(storage::resolve);
    var ofCollections =
        children(storage.resolve("collections")).stream()
            .filter(collection -> !collection.endsWith("lost+found")) // only root may read it
            .flatMap(QdrantStorageDetector::markers);
    return Stream.concat(ofNode, ofCollections)
        .limit(maxChecked)
        .filter(LocalDisk.INSTANCE::exists)
        .findFirst();
  }

  /**
   * Returns the paths whose existence identifies a collection folder as Qdrant's. Sampo never
   * creates them.
   */
  private static Stream<Path> markers(Path collection) {
    return Stream.concat(
        Stream.of(collection.resolve("version.info")),
        children(collection).stream().map(shard -> shard.resolve("wal")));
  }

  private static List<Path> children(Path folder) {
    try {
      return ImmutableFileOperations.isFolder(folder)
          ? PortableFileNames.children(folder)
          : List.of();
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return List.of(); // the opening reports the damage
    }
  }

  private static String raftState(Path storage) {
    try {
      return new String(
          LocalDisk.INSTANCE.read(storage.resolve(RAFT_STATE)), StandardCharsets.UTF_8);
    } catch (StorageException e) {
      e.throwUnlessDamage();
      return "";
    }
  }
}
