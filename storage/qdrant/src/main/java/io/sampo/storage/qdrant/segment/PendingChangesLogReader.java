package io.sampo.storage.qdrant.segment;

import io.sampo.storage.payload.Payloads;
import io.sampo.storage.qdrant.source.ImportMemoryTracker;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFolder;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Changes that reached a segment while it was frozen for an optimization or a snapshot. Qdrant logs
 * them next to the segment's files, as JSON with a 32-bit length prefix. They may no longer be in
 * the WAL.
 */
record PendingChangesLogReader(SourceFolder segment, ImportMemoryTracker heap) {
  void readDeletions(PointIdMappingListener events) {
    forEach(
        "DeletePoint",
        change ->
            events.deleted(
                change.get("point_id").pointId(),
                change.get("versions").get("operation_version").integer(0, Long.MAX_VALUE)));
  }

  /** Removes the names of vectors that were deleted or replaced after this segment version. */
  void removeDroppedVectors(Set<String> names, long version) {
    forEach(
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

  private void forEach(String type, Consumer<ParsedJsonValue> action) {
    for (var name : segment.names()) {
      if (name.startsWith("proxy_changes.") && name.endsWith(".dat")) {
        var rest = segment.file(name);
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
}
