package io.sampo.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.collection.CollectionDefinition;
import io.sampo.node.cli.failure.CommandFailure;
import io.sampo.node.cli.importer.ImportException.Side;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.qdrant.QdrantStorageReader;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.UnpackedSnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An import source that reads from disk: a Qdrant snapshot, a Sampo snapshot, a Qdrant storage
 * folder or orphaned shards. It never modifies the files.
 */
public final class FileImportSource extends ImportSource implements AutoCloseable {
  /**
   * The content of a snapshot or storage folder.
   *
   * @param aliases empty if the files do not record aliases
   */
  record Content(List<FileBackedCollection> collections, Optional<Map<String, String>> aliases) {}

  private final Path path;
  private final Map<String, FileBackedCollection> collections = new TreeMap<>();
  private final Map<String, CollectionDefinition> definitions = new HashMap<>();
  private final Optional<Map<String, String>> aliases;
  private final Deque<Runnable> cleanup;

  private FileImportSource(Path path, Content data, Deque<Runnable> cleanup) {
    this.path = path;
    this.aliases = data.aliases();
    this.cleanup = cleanup;
    data.collections().forEach(collection -> collections.put(collection.name(), collection));
  }

  /**
   * Opens a snapshot or storage folder for import.
   *
   * @param requested the names or aliases of the collections to import; empty for all
   * @param temporary the directory in which a scratch folder is created; the scratch folder is
   *     deleted on close or when a signal stops the process
   */
  public static FileImportSource open(
      Path path, List<String> requested, Path temporary, Consumer<String> onWarning) {
    var cleanup = new ArrayDeque<Runnable>();
    try {
      var real = path.toRealPath();
      var scratch = createScratch(temporary, cleanup).resolve("data");
      var data =
          OrphanImportReader.canOpen(real)
              ? OrphanImportReader.open(real, scratch, onWarning, cleanup::push)
              : (UnpackedSnapshot.canOpen(real) && !QdrantStorageReader.isSnapshot(real))
                  ? SampoSnapshotImportReader.open(real, scratch, cleanup::push)
                  : QdrantImportReader.open(real, requested, scratch, onWarning, cleanup::push);
      return new FileImportSource(real, data, cleanup);
    } catch (BadSnapshotException | IOException | RejectedException | StorageException e) {
      cleanup.forEach(Runnable::run);
      throw unreadable(e);
    }
  }

  private static Path createScratch(Path temporary, Deque<Runnable> cleanup) throws IOException {
    var scratch = Files.createTempDirectory(temporary, "sampo-import-");
    Runnable delete = () -> LocalDisk.INSTANCE.delete(scratch);
    var onSignal = new Thread(delete);
    Runtime.getRuntime().addShutdownHook(onSignal);
    cleanup.push(() -> Runtime.getRuntime().removeShutdownHook(onSignal));
    cleanup.push(delete);
    return scratch;
  }

  static CommandFailure unreadable(Exception cause) {
    if (cause instanceof RejectedException) {
      return ImportException.tooLarge("The files need more memory than the command has");
    }
    return cause instanceof BadSnapshotException
        ? Side.SOURCE.rejects(
            "This cannot be imported: " + cause.getMessage(),
            "Use a complete snapshot or the storage folder of a stopped Qdrant, or import from the running server's URL.")
        : Side.SOURCE.rejects(
            "Cannot read or unpack the files: " + cause.getMessage(),
            "Check their permissions, and that TMPDIR names a folder with free space.");
  }

  @Override
  String location() {
    return path.toString();
  }

  @Override
  List<String> collections() {
    return List.copyOf(collections.keySet());
  }

  @Override
  Optional<Map<String, String>> aliases() {
    return aliases;
  }

  @Override
  CollectionDefinition describe(String collection) {
    return definitions.computeIfAbsent(
        collection, name -> Objects.requireNonNull(collections.get(name)).scan());
  }

  @Override
  SourcePointReader points(CollectionDefinition collection, JsonNode shardKey) {
    return Objects.requireNonNull(collections.get(collection.name())).points(shardKey);
  }

  @Override
  public void close() {
    cleanup.forEach(Runnable::run);
  }
}
