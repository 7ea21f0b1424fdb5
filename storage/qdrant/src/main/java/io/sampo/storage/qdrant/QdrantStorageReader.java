package io.sampo.storage.qdrant;

import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.qdrant.source.DiskFolder;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.TarIndex;
import io.sampo.storage.qdrant.source.TarOpener;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A snapshot or a storage folder of Qdrant, read in place. The input is untrusted: damage and
 * unknown formats cause a {@link BadSnapshotException}. Thread-safe.
 */
public final class QdrantStorageReader implements AutoCloseable {
  /**
   * The number of leading file bytes that {@link #isSnapshot(byte[])} needs. This is also enough
   * for a compressed archive.
   */
  public static final int PROBE_BYTES = 4096;

  /** The first file of Sampo's own snapshots. */
  private static final String SAMPO_HEADER = "snapshot.json";

  /** The scope of a Qdrant snapshot or folder: one shard, one collection or a whole node. */
  public enum Kind {
    /** One shard of a server, or the folder of Qdrant Edge. */
    SHARD,
    COLLECTION,
    /** A full snapshot or a storage folder. */
    NODE
  }

  private final Arena arena = Arena.ofShared();
  private final Path scratch;
  private final ImportMemoryTracker heap;
  private final QdrantReaderDependencies context;
  private final List<QdrantCollection> collections = new ArrayList<>();
  private final Map<String, String> aliases = new TreeMap<>();
  private final List<String> required;
  private final List<String> warnings = new ArrayList<>();
  private final Kind kind;

  private QdrantStorageReader(
      Path source, List<String> required, Path scratch, QdrantJson json, Reservation memory) {
    var tables = new AtomicLong();
    this.required = List.copyOf(required);
    this.scratch = scratch;
    this.heap = new ImportMemoryTracker(memory);
    this.context =
        new QdrantReaderDependencies(
            json, memory, () -> scratch.resolve("ids-" + tables.incrementAndGet()));
    try {
      LocalDisk.INSTANCE.createFolder(scratch);
      requireInitialized(source);
      var root =
          ImmutableFileOperations.isFolder(source)
              ? new DiskFolder("", source, arena)
              : TarOpener.open(source, scratch, arena, heap);
      this.kind = read(root).or(() -> readBelow(root)).orElseThrow(QdrantStorageReader::notQdrant);
      // Qdrant can retain the alias of a deleted collection.
      aliases
          .values()
          .retainAll(collections.stream().map(QdrantCollection::name).collect(Collectors.toSet()));
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /**
   * Opens a source and reads the settings of its collections. Blocks.
   *
   * @param source a snapshot, or the folder of a storage, a collection or a shard, or a tar archive
   *     of such a folder; archives may be compressed with gzip
   * @param required the names or aliases of the wanted collections, or empty for all. Others are
   *     left out if they are unreadable.
   * @param scratch a folder for temporary files, which is created here and deleted on close
   * @param memory charged for the heap in use, which does not depend on the size of the segments
   */
  public static QdrantStorageReader open(
      Path source, List<String> required, Path scratch, QdrantJson json, Reservation memory)
      throws BadSnapshotException {
    return UnreadableQdrantDataException.checked(
        () -> new QdrantStorageReader(source, required, scratch, json, memory));
  }

  /**
   * Returns true if these leading bytes may belong to a Qdrant snapshot: they start an archive that
   * is not a Sampo snapshot.
   */
  public static boolean isSnapshot(byte[] start) {
    return TarOpener.firstName(start).filter(name -> !name.equals(SAMPO_HEADER)).isPresent();
  }

  /** Returns true if the file may be a Qdrant snapshot: an archive that is not a Sampo snapshot. */
  public static boolean isSnapshot(Path file) {
    if (!ImmutableFileOperations.isFile(file)) {
      return false;
    }
    try (var in = ImmutableFileOperations.read(file)) {
      return isSnapshot(in.readNBytes(PROBE_BYTES));
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the collections in the order of their names. */
  public List<QdrantCollection> collections() {
    return Collections.unmodifiableList(collections);
  }

  /** Returns the collection of each alias. */
  public Map<String, String> aliases() {
    return Collections.unmodifiableMap(aliases);
  }

  /** Returns a message for each folder or required shard that was skipped. */
  public List<String> warnings() {
    return Collections.unmodifiableList(warnings);
  }

  @Override
  public void close() {
    heap.close();
    arena.close();
    LocalDisk.INSTANCE.delete(scratch);
  }

  private static void requireInitialized(Path source) {
    var name = String.valueOf(source.getFileName());
    if (name.matches("\\d+")
        && ImmutableFileOperations.isFile(
            source.resolveSibling(QdrantCollectionReader.initializingFlag(name)))) {
      throw new UnreadableQdrantDataException(
          "it is a shard that Qdrant has not finished restoring");
    }
  }

  private Optional<Kind> read(SourceFolder root) {
    if (root.has("segments")) {
      collections.add(files(root).readShard());
      return Optional.of(Kind.SHARD);
    }
    if (root.has(QdrantCollectionReader.CONFIG)) {
      var config = ParsedJsonValue.json(root.file(QdrantCollectionReader.CONFIG), heap);
      if (config.get("collections_mapping").isNull()) {
        readCollection("", () -> root);
        return Optional.of(Kind.COLLECTION);
      }
      readFullSnapshot(root, config);
      return Optional.of(Kind.NODE);
    }
    // Exclude Sampo's own snapshots and storage, which also have a "collections" folder.
    if (root.has("collections") && !root.has(SAMPO_HEADER) && !root.has("peer_id")) {
      readStorage(root);
      return Optional.of(Kind.NODE);
    }
    return Optional.empty();
  }

  /**
   * Reads Qdrant data one level below {@code root}: in the single top-level folder of an archive,
   * or in the "storage" folder of Qdrant's working directory.
   */
  private Optional<Kind> readBelow(SourceFolder root) {
    var names = root.names();
    boolean wraps = names.size() == 1 && !names.getFirst().matches("\\d+");
    return read(root.folder(wraps ? names.getFirst() : "storage"));
  }

  private void readFullSnapshot(SourceFolder root, ParsedJsonValue config) {
    readAliases(config.get("collections_aliases"));
    new TreeMap<>(config.get("collections_mapping").members())
        .forEach((name, file) ->
            readCollection(name, () -> TarIndex.open(root.file(file.text()), heap)));
  }

  private void readStorage(SourceFolder root) {
    readAliases(ParsedJsonValue.jsonOrNull(root.folder("aliases"), "data.json", heap));
    var parent = root.folder("collections");
    for (var name : parent.names()) {
      var folder = parent.folder(name);
      if (folder.has(QdrantCollectionReader.CONFIG)) {
        readCollection(name, () -> folder);
      } else if (!folder.names().isEmpty()) {
        warnings.add(
            "Skipping %s, as Qdrant does: it has no config.json.".formatted(folder.path()));
      }
    }
  }

  private void readCollection(String name, Supplier<SourceFolder> folder) {
    boolean isRequired =
        name.isEmpty()
            || required.isEmpty()
            || required.stream().anyMatch(given -> aliases.getOrDefault(given, given).equals(name));
    try {
      var collection = files(folder.get()).read(name);
      collections.add(collection);
      if (isRequired && !collection.missingShards().isEmpty()) {
        warnings.add(
            "Skipping shards %s%s: they are on other peers, out of sync or half restored."
                .formatted(collection.missingShards(), name.isEmpty() ? "" : " of '" + name + "'"));
      }
    } catch (UnreadableQdrantDataException e) {
      if (isRequired) {
        throw e;
      }
    }
  }

  private void readAliases(ParsedJsonValue stored) {
    stored.members().forEach((alias, collection) -> aliases.put(alias, collection.text()));
  }

  private QdrantCollectionReader files(SourceFolder folder) {
    return new QdrantCollectionReader(folder, context, heap);
  }

  private static UnreadableQdrantDataException notQdrant() {
    return new UnreadableQdrantDataException(
        "it does not begin with " + SAMPO_HEADER + ", and holds no collection or shard of Qdrant");
  }
}
