package io.sampo.storage.qdrant.segment;

import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.TarIndex;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A segment's folder and the settings in its {@code segment.json}.
 *
 * @param version the WAL index of its last change, or -1 if it was never changed
 */
public record QdrantSegmentMetadata(SourceFolder folder, long version, ParsedJsonValue config) {
  private static final Logger LOG = LoggerFactory.getLogger(QdrantSegmentMetadata.class);
  private static final int NEWEST_MINOR_VERSION = 6;

  /**
   * Lists a shard's segments, least recently changed first. Each is a folder or a nested archive.
   */
  public static List<QdrantSegmentMetadata> list(SourceFolder shard, ImportMemoryTracker heap) {
    var parent = shard.folder("segments");
    var segments = new ArrayList<QdrantSegmentMetadata>();
    for (var name : parent.names()) {
      if (name.startsWith(".") || name.endsWith(".deleted")) {
        continue;
      }
      var folder =
          name.endsWith(".tar")
              ? TarIndex.openUnterminated(parent.file(name), heap)
              : parent.folder(name);
      if (folder.isArchived() || folder.has(FormatVersion.FILE) || folder.has("files")) {
        segments.add(read(folder.has("snapshot") ? folder.folder("snapshot") : folder, heap));
      } else {
        LOG.warn("Skipping {}, which is not a finished segment", folder.path());
      }
    }
    if (segments.isEmpty()) {
      throw UnreadableQdrantDataException.missing(parent.path());
    }
    segments.sort(Comparator.comparingLong(QdrantSegmentMetadata::version));
    return segments;
  }

  /**
   * Reads a segment's version and settings. In a snapshot, the segment's files are in the "files"
   * subfolder, next to the RocksDB backup if there is one.
   */
  private static QdrantSegmentMetadata read(SourceFolder outer, ImportMemoryTracker heap) {
    var folder = outer.has("files") ? outer.folder("files") : outer;
    folder.find("segment_manifest.json").ifPresent(file -> requireAll(folder, file, heap));
    FormatVersion.requireAtMost(folder.file(FormatVersion.FILE), "segment", NEWEST_MINOR_VERSION);
    var state = ParsedJsonValue.json(folder.file("segment.json"), heap);
    var version = state.get("version");
    var config = state.get("config");
    if (config.isNull()) {
      throw config.invalid();
    }
    var payloads = config.get("payload_storage_type").get("type").textOr("in_memory");
    boolean hasDatabase = outer.has("db_backup") || folder.has("CURRENT");
    if (Set.of("in_memory", "on_disk").contains(payloads)
        || (hasDatabase && !version.isNull() && !IdTracker.exists(folder))) {
      throw UnreadableQdrantDataException.rocksDb(folder.path());
    }
    if (!Set.of("mmap", "in_ram_mmap").contains(payloads)) {
      throw UnreadableQdrantDataException.unsupported(
          folder.path(), "the payload storage `" + payloads + "`");
    }
    return new QdrantSegmentMetadata(
        folder, version.isNull() ? -1 : version.integer(0, Long.MAX_VALUE), config);
  }

  private static void requireAll(
      SourceFolder folder, SourceFile manifest, ImportMemoryTracker heap) {
    var names = ParsedJsonValue.json(manifest, heap).get("file_versions").members().keySet();
    if (names.stream().anyMatch(name -> folder.find(name).isEmpty())) {
      throw new UnreadableQdrantDataException(
          "it is a partial snapshot of Qdrant, which only Qdrant can complete. Take a snapshot of"
              + " the whole shard");
    }
  }

  /** Returns the settings of the segment's dense vectors by name. */
  public Map<String, ParsedJsonValue> dense() {
    return config.get("vector_data").members();
  }

  /** Returns the settings of the segment's sparse vectors by name. */
  public Map<String, ParsedJsonValue> sparse() {
    return config.get("sparse_vector_data").members();
  }

  /** Returns the schemas of the segment's payload indexes by field. */
  public Map<String, ParsedJsonValue> indexes(ImportMemoryTracker heap) {
    return ParsedJsonValue.jsonOrNull(folder.folder("payload_index"), "config.json", heap)
        .get("indexed_fields")
        .members();
  }
}
