package io.sampo.storage.segment;

import io.sampo.storage.index.column.IndexFileSectionWriter;
import io.sampo.storage.index.field.FieldIndexFormat;
import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the memory-mapped id index and payload indexes of a segment. A sealed segment uses its
 * in-memory indexes until {@link #complete} has written their files.
 *
 * <p>Thread-safe. Background work is cancelled as soon as another thread waits to make a change.
 */
public final class SegmentIndexFiles {
  /** The start of the name of every payload index file. */
  static final String PREFIX = "index-";

  private static final Logger LOG = LoggerFactory.getLogger(SegmentIndexFiles.class);

  private final Segment segment;
  private final ReentrantLock lock = new ReentrantLock();
  private final SegmentIndexFileTracker files = new SegmentIndexFileTracker();

  /** The file name of each mapped payload index. */
  private final Map<JsonPath, String> names = new ConcurrentHashMap<>();

  private boolean closed;

  SegmentIndexFiles(Segment segment) {
    this.segment = segment;
  }

  /** Returns true if a file of a segment is an id or payload index. */
  public static boolean isIndexFile(String name) {
    return name.equals(SegmentFiles.IDS) || SegmentFiles.isPayloadIndex(name);
  }

  static StorageException corrupt(Path file, RuntimeException cause) {
    return cause instanceof StorageException named
        ? named
        : new StorageException(new StorageFailure.Corrupt(file, 0, cause.toString()), cause);
  }

  private static <T> T parse(AppendFile file, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (RuntimeException e) {
      throw corrupt(file.path(), e);
    }
  }

  /**
   * Maps the listed index files, and returns the id index if it is among them. A payload index in
   * another format is left to the next flush to delete.
   */
  @Nullable PointIdFile open(SegmentFiles listed) {
    listed
        .extents()
        .forEach((name, extent) -> {
          if (isIndexFile(name)) {
            files.open(segment.place(), name, extent);
          }
          if (SegmentFiles.isPayloadIndex(name) && !name.startsWith(PREFIX)) {
            files.remove(name);
          }
        });
    var ids = files.get(SegmentFiles.IDS);
    return ids == null ? null : parse(ids, () -> openIds(ids));
  }

  private PointIdFile openIds(AppendFile file) {
    file.useSectorChecksums();
    return PointIdFile.open(
        file,
        segment.rows(),
        () -> {
          discardIfDamaged(SegmentFiles.IDS);
          return file.equals(files.get(SegmentFiles.IDS))
              ? Optional.empty()
              : Optional.of(segment.ids());
        });
  }

  /**
   * Loads the payload indexes in {@code wanted} from their files. Discards the files of all other
   * payload indexes.
   */
  void load(Map<JsonPath, FieldSchema> wanted) {
    var missing = new LinkedHashMap<>(wanted);
    files
        .all()
        .forEach((name, file) -> {
          if (name.startsWith(PREFIX)) {
            missing.entrySet().stream()
                .filter(index -> matches(file, index.getKey(), index.getValue()))
                .findFirst()
                .ifPresentOrElse(
                    index -> serve(index.getKey(), index.getValue(), name, file),
                    () -> files.remove(name));
            missing.keySet().removeAll(names.keySet());
          }
        });
  }

  private static boolean matches(AppendFile file, JsonPath field, FieldSchema schema) {
    return parse(file, () -> FieldIndexFormat.matches(file.whole(), field, schema));
  }

  private void serve(JsonPath field, FieldSchema schema, String name, AppendFile file) {
    segment
        .indexes()
        .map(
            field,
            schema,
            file.whole(),
            () -> discardIfDamaged(name),
            cause -> {
              discardIfDamaged(name);
              return corrupt(file.path(), cause);
            });
    files.add(name, file);
    var replaced = names.put(field, name);
    if (replaced != null && !replaced.equals(name)) {
      files.remove(replaced);
    }
  }

  /**
   * Reads the id index and these payload index files in full.
   *
   * @throws StorageException {@code Corrupt}, naming the file, if one is malformed
   */
  public void validate(Map<JsonPath, FieldSchema> schemas) {
    if (segment.ids() instanceof PointIdFile ids) {
      SegmentChecker.attempt(segment.place().file(SegmentFiles.IDS), ids::validate);
    }
    files
        .all()
        .forEach((name, file) ->
            schemas.forEach((field, schema) -> {
              if (name.startsWith(PREFIX) && matches(file, field, schema)) {
                SegmentChecker.attempt(file.path(), () -> validate(file, schema));
              }
            }));
    segment.forgetVerified();
  }

  private void validate(AppendFile file, FieldSchema schema) {
    FieldIndexFormat.validate(file.whole(), schema, segment.rowCount());
  }

  /** Restores the read-ahead that opening has disabled, for reading the files in full. */
  public void enableReadAhead() {
    files.resetModes();
  }

  /**
   * Creates or replaces a payload index. The caller checks {@link SegmentPayloadIndexes#failure}.
   *
   * @throws CancellationException if {@code cancelled} returns true
   */
  public void create(
      JsonPath field, FieldSchema schema, MemoryBudget budget, BooleanSupplier cancelled) {
    change(tally -> {
      var writer = new IndexFileWriter(segment.place(), cancelled);
      writer.checkCancelled();
      if (segment.isSealed()) {
        try {
          build(Map.of(field, schema), budget, writer, tally);
          return;
        } catch (StorageException e) {
          if (!e.isDiskFull()) {
            throw e;
          }
          removeFile(field); // the index stays on the heap until the disk has room
        }
      }
      PayloadIndexBuilder.create(segment, field, schema, tally);
    });
  }

  public void drop(JsonPath field) {
    change(_ -> {
      segment.indexes().drop(field);
      removeFile(field);
    });
  }

  private void removeFile(JsonPath field) {
    var name = names.remove(field);
    if (name != null) {
      files.remove(name);
    }
  }

  /** Returns true if the segment has all its index files. */
  public boolean isComplete() {
    return files.get(SegmentFiles.IDS) != null
        && names.keySet().containsAll(segment.indexes().schemas().keySet());
  }

  /**
   * Writes the index files that a sealed segment lacks, and frees the memory of those indexes.
   *
   * @throws CancellationException if another thread waits to make a change
   */
  public void complete(MemoryBudget budget) {
    change(_ -> adjust(segment.indexes().schemas(), budget, lock::hasQueuedThreads));
  }

  /**
   * Frees all index memory of a sealed segment. Beside its missing index files, it writes temporary
   * files for sparse indexes and for the indexes of payload updates.
   *
   * @throws CancellationException if {@code cancelled} returns true
   */
  public void spill(MemoryBudget budget, BooleanSupplier cancelled) {
    change(_ -> {
      if (!isComplete()) {
        adjust(segment.indexes().schemas(), budget, cancelled);
      }
      var writer = new IndexFileWriter(segment.place(), cancelled);
      segment.updates().indexes().spill(writer);
      segment.sparseVectors().forEach(sparse -> sparse.spill(segment.place(), segment.rowCount()));
    });
  }

  /**
   * Writes the missing files of a sealed segment's id index and of the given payload indexes, and
   * drops all other payload indexes.
   *
   * @throws CancellationException if {@code cancelled} returns true
   */
  public void adjust(
      Map<JsonPath, FieldSchema> schemas, MemoryBudget budget, BooleanSupplier cancelled) {
    change(tally -> {
      var writer = new IndexFileWriter(segment.place(), cancelled);
      if (files.get(SegmentFiles.IDS) == null) {
        writeIds(writer);
      }
      segment.indexes().schemas().keySet().stream()
          .filter(field -> !schemas.containsKey(field))
          .forEach(this::drop);
      build(schemas, budget, writer, tally);
    });
  }

  private void writeIds(IndexFileWriter writer) {
    var rows = segment.rows();
    rows.file().verify();
    var order = segment.order().upTo(segment.rowCount());
    var file = writer.write(SegmentFiles.IDS, out -> PointIdFile.write(rows, order, out));
    var ids = openIds(file);
    SegmentChecker.attempt(file.path(), ids::validate);
    files.add(SegmentFiles.IDS, file);
    segment.useIds(ids);
    segment.forgetVerified();
  }

  /**
   * Loads or builds each payload index in the cheapest way. It reuses a matching file if there is
   * one, otherwise writes out the on-heap index, and as a last resort reads the payloads.
   */
  private void build(
      Map<JsonPath, FieldSchema> schemas,
      MemoryBudget budget,
      IndexFileWriter writer,
      UsageCounter tally) {
    PayloadIndexFileBuilder.Output output =
        (field, schema, content) -> tally.indexesWritten(store(field, schema, content, writer));
    var fromPayloads = new LinkedHashMap<JsonPath, FieldSchema>();
    schemas.forEach((field, schema) -> {
      var name = names.getOrDefault(field, "");
      var file = files.get(name);
      var onHeap = segment.indexes().fileContent(field, schema);
      if (file != null && matches(file, field, schema)) {
        serve(field, schema, name, file);
      } else if (onHeap != null) {
        output.accept(field, schema, onHeap);
      } else {
        fromPayloads.put(field, schema);
      }
    });
    if (!fromPayloads.isEmpty()) {
      new PayloadIndexFileBuilder(segment, writer, tally).run(fromPayloads, budget, output);
    }
  }

  /**
   * Writes one index file and starts using it for reads, or records the failure. Returns the number
   * of bytes written.
   */
  private long store(
      JsonPath field,
      FieldSchema schema,
      Consumer<IndexFileSectionWriter> content,
      IndexFileWriter writer) {
    try {
      var name = files.newName();
      var file = writer.write(name, content);
      validate(file, schema);
      serve(field, schema, name, file);
      return file.lengthBytes();
    } catch (StorageException | CancellationException e) {
      throw e;
    } catch (RuntimeException e) {
      if (segment.indexes().isLoaded(field, schema)) {
        LOG.warn(
            "{}: the payload index of `{}` stays on the heap", segment.place().folder(), field, e);
      } else {
        segment.indexes().unload(field, schema, new SegmentPayloadIndexes.Failure(e, 0));
        removeFile(field);
      }
      return 0;
    }
  }

  /** Returns true if every index file has its configured memory mode: cold, cached or pinned. */
  public boolean hasMemoryModes(@Nullable Memory ofIds) {
    return memoryModes(ofIds).entrySet().stream()
        .allMatch(file -> files.hasMode(file.getKey(), file.getValue()));
  }

  /** Applies the {@code memory} and {@code on_disk} settings. May read whole files. */
  public void applyMemoryModes(@Nullable Memory ofIds) {
    change(_ ->
        memoryModes(ofIds)
            .forEach((name, mode) -> files.setMode(name, mode, lock::hasQueuedThreads)));
  }

  /** Returns the files that are preloaded if the page cache has room. */
  public List<AppendFile> cached(@Nullable Memory ofIds) {
    return memoryModes(ofIds, Memory.CACHED).entrySet().stream()
        .filter(file -> file.getValue() == Memory.CACHED)
        .flatMap(file -> Stream.ofNullable(files.get(file.getKey())))
        .toList();
  }

  private Map<String, Memory> memoryModes(@Nullable Memory ofIds) {
    boolean hasRoom = segment.cache().level().includes(CacheLevel.INDEXES);
    return memoryModes(ofIds, hasRoom ? Memory.CACHED : Memory.COLD);
  }

  private Map<String, Memory> memoryModes(@Nullable Memory ofIds, Memory unset) {
    var modes = new LinkedHashMap<String, Memory>();
    modes.put(SegmentFiles.IDS, Objects.requireNonNullElse(ofIds, unset));
    segment
        .indexes()
        .schemas()
        .forEach((field, schema) -> {
          var name = names.get(field);
          var params = schema.params();
          if (name != null) {
            modes.put(
                name,
                Objects.requireNonNullElse(
                    params.memory(), Boolean.TRUE.equals(params.onDisk()) ? Memory.COLD : unset));
          }
        });
    return modes;
  }

  /** Verifies a whole index file. A damaged index is rebuilt before this returns. */
  private void discardIfDamaged(String name) {
    var file = files.get(name);
    if (file == null) {
      return;
    }
    try {
      file.verify();
    } catch (StorageException e) {
      discard(name, e);
      if (file.equals(files.get(name))) {
        throw e;
      }
    }
  }

  /**
   * Stops using a damaged {@linkplain SegmentFiles#isDerived derived} file and deletes it, so that
   * a restart cannot use it either. An id or payload index is rebuilt in memory at once, and gets a
   * new file from {@link #complete}. A vector index is left to the next merge. Does nothing if the
   * segment is closed or no longer has the file.
   *
   * @throws StorageException {@code Corrupt} if the points are damaged too
   */
  public void discard(String name, StorageException damage) {
    change(tally -> {
      if (!segment.files().containsKey(name)) {
        return;
      }
      logRebuild(damage.failure());
      segment.place().damage().accept(damage.failure());
      if (!isIndexFile(name)) {
        segment.dropVectorIndex(name).forEach(this::delete);
        return;
      }
      if (name.equals(SegmentFiles.IDS)) {
        segment.rebuildIds();
      }
      segment
          .indexes()
          .schemas()
          .forEach((field, schema) -> {
            if (name.equals(names.get(field))) {
              segment.rows().file().verify();
              segment
                  .indexes()
                  .rebuild(field, schema, segment.rowCount(), row -> segment.payload(row, tally));
              names.remove(field);
            }
          });
      files.forget(name);
      delete(name);
    });
  }

  /** Tells the operator about a damaged index file. */
  public static void logRebuild(StorageFailure damage) {
    LOG.warn("Rebuilding an index from the points: {}", damage.describe());
  }

  private void delete(String name) {
    segment.place().disk().delete(segment.place().file(name));
  }

  /** Returns the file of a payload index, or {@code null} if the index is not mapped. */
  public @Nullable AppendFile file(JsonPath field) {
    var name = names.get(field);
    return name == null ? null : files.get(name);
  }

  /** Returns the files that the next manifest lists, by name. */
  Map<String, AppendFile> files() {
    return files.all();
  }

  /**
   * Returns an action that deletes the obsolete index files, except those in {@code listed}. Run
   * the action only after the manifest that contains {@code listed} is durable.
   */
  public Runnable cleanupAfter(SegmentFiles listed) {
    var unlisted =
        files.obsolete().stream().filter(name -> !listed.extents().containsKey(name)).toList();
    return () -> unlisted.forEach(name -> files.deleteObsolete(segment.place(), name));
  }

  /** Cancels background work and waits for it to end. Later changes are ignored. */
  void close() {
    change(_ -> {
      closed = true;
      files.resetModes();
    });
  }

  private void change(Consumer<UsageCounter> action) {
    lock.lock();
    try (var tally = segment.place().usage().tally()) {
      if (!closed) {
        action.accept(tally);
      }
    } finally {
      lock.unlock();
    }
  }
}
