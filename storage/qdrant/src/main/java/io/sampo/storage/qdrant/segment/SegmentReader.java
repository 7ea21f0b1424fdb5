package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import io.sampo.storage.shard.ResultHeapSizeEstimator;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the ids and rows of one segment. Qdrant's indexes are ignored. Thread-safe. */
public final class SegmentReader {
  private static final Logger LOG = LoggerFactory.getLogger(SegmentReader.class);

  private final SourceFolder folder;
  private final ImportMemoryTracker heap;
  private final Gridstore payloads;
  private final Map<String, VectorStorage> vectors = new LinkedHashMap<>();

  /**
   * Opens a segment.
   *
   * @param formats the collection's vectors by name
   * @param deletedAt the WAL index of the last deletion of each vector name
   */
  public SegmentReader(
      QdrantSegmentMetadata state,
      Map<String, VectorStorageFormat> formats,
      Map<String, Long> deletedAt,
      ImportMemoryTracker heap) {
    this.folder = state.folder();
    this.heap = heap;
    this.payloads = new Gridstore(folder.folder("payload_storage"), heap);
    var dense = state.dense();
    var sparse = state.sparse();
    for (var name : formats.keySet()) {
      // On a disk, a crash may have interrupted the addition of the vector.
      boolean isListed = dense.containsKey(name) || sparse.containsKey(name);
      if (!isListed && folder.isArchived() && VectorStorage.exists(folder, name)) {
        throw damaged("its settings lack the vector '" + name + "', which it stores");
      }
    }
    for (var names : List.of(dense.keySet(), sparse.keySet())) {
      names.removeIf(name -> deletedAt.getOrDefault(name, -1L) > state.version());
      removeDroppedVectors(names, state.version());
    }
    dense.forEach((name, its) -> vectors.put(name, VectorStorage.dense(folder, name, its, heap)));
    sparse.forEach((name, its) -> vectors.put(name, VectorStorage.sparse(folder, name, its, heap)));
    // Qdrant adds or deletes a named vector in the collection before the segments. Either the
    // collection or the segment may therefore have extra names, but not both. In a snapshot, a
    // segment's extra vector that no WAL entry deletes means that the settings are damaged.
    boolean hadMore = vectors.keySet().retainAll(formats.keySet());
    if ((hadMore && (folder.isArchived() || vectors.size() < formats.size()))
        || vectors.entrySet().stream()
            .anyMatch(each -> !each.getValue().format().equals(formats.get(each.getKey())))) {
      throw damaged("its vectors differ from the settings of its collection");
    } else if (hadMore) {
      LOG.warn("Skipping vectors in {} that the settings of its collection lack", folder.path());
    }
  }

  public void readIds(PointIdMappingListener events) {
    IdTracker.read(folder, events);
    forEachPending(
        "DeletePoint",
        change ->
            events.deleted(
                change.get("point_id").pointId(),
                change.get("versions").get("operation_version").integer(0, Long.MAX_VALUE)));
  }

  /** Removes the names of vectors that were deleted or replaced after this segment version. */
  private void removeDroppedVectors(Set<String> names, long version) {
    forEachPending(
        "VectorNameChange",
        change -> {
          for (var intent : change.get("intent").members().values()) {
            boolean drops =
                intent.name().equals("Absent")
                    || intent.get("supersedes_wrapped").as(Boolean.class);
            if (drops && intent.get("version").integer(0, Long.MAX_VALUE) > version) {
              names.remove(change.get("vector_name").text());
            }
          }
        });
  }

  /**
   * Reads the changes that reached the segment while it was frozen for an optimization or a
   * snapshot. Qdrant logs them next to the segment's files, as JSON with a 32-bit length prefix.
   * They may no longer be in the WAL.
   */
  private void forEachPending(String type, Consumer<ParsedJsonValue> action) {
    for (var name : folder.names()) {
      if (name.startsWith("proxy_changes.") && name.endsWith(".dat")) {
        var rest = folder.file(name);
        while (rest.has(0, Integer.BYTES) && rest.has(Integer.BYTES, rest.u32(0))) {
          var entry = rest.slice(Integer.BYTES, rest.u32(0));
          var change = ParsedJsonValue.borrowed(entry, Payloads.JSON, heap).get(type);
          if (!change.isNull()) {
            action.accept(change);
          }
          rest = rest.from(Integer.BYTES + entry.size());
        }
      }
    }
  }

  /** Reads the vectors and the payload in a row. */
  public Point read(PointId id, int row) {
    var payload = payloads.get(row).map(SegmentReader::payload).orElse(Payload.EMPTY);
    var values = new LinkedHashMap<String, VectorValue>();
    vectors.forEach((name, storage) -> {
      storage.get(row).ifPresent(value -> values.put(name, value));
      heap.borrow(folder.path(), 2 * ResultHeapSizeEstimator.of(payload, values));
    });
    return new Point(id, values, payload);
  }

  /** Converts a payload from Qdrant's stored JSON to CBOR. */
  public static Payload payload(SourceFile json) {
    try (var parser = Payloads.JSON.createParser(json.stream())) {
      parser.nextToken();
      var payload = Payloads.fromJson(parser);
      json.require(parser.nextToken() == null, "data follows a payload");
      return payload;
    } catch (IOException _) {
      throw json.damaged("a payload is not valid JSON");
    }
  }

  public UnreadableQdrantDataException damaged(String detail) {
    return UnreadableQdrantDataException.damaged(folder.path(), detail);
  }
}
