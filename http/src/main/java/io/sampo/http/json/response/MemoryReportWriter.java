package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Kind;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Usage;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Writes a collection's memory report as Qdrant does. */
public final class MemoryReportWriter {
  private final Map<Kind, Map<String, Usage>> byKind = new EnumMap<>(Kind.class);
  private final JsonGenerator out;

  private MemoryReportWriter(List<ShardComponentMemoryUsage> components, JsonGenerator out) {
    this.out = out;
    components.forEach(
        component -> byName(component.kind()).put(component.name(), component.usage()));
  }

  public static void write(ClusterWideResult<ShardComponentMemoryUsage> report, JsonGenerator out)
      throws IOException {
    var writer = new MemoryReportWriter(report.items(), out);
    out.writeStartObject();
    writer.usage(
        "total",
        report.items().stream()
            .map(ShardComponentMemoryUsage::usage)
            .reduce(Usage.NONE, Usage::plus));
    writer.vectors("vectors", Kind.VECTORS, Kind.VECTOR_INDEX);
    writer.vectors("sparse_vectors", Kind.SPARSE_VECTORS, Kind.SPARSE_INDEX);
    writer.component("payload", Kind.PAYLOAD, "");
    writer.payloadIndexes();
    out.writeObjectFieldStart("other");
    writer.component("id_tracker", Kind.ID_TRACKER, "");
    out.writeEndObject();
    writer.warnings(report.missingPeers());
    out.writeEndObject();
  }

  private Map<String, Usage> byName(Kind kind) {
    return byKind.computeIfAbsent(kind, _ -> new TreeMap<>());
  }

  private void vectors(String field, Kind storage, Kind index) throws IOException {
    out.writeArrayFieldStart(field);
    for (var name : byName(storage).keySet()) {
      out.writeStartObject();
      out.writeStringField("name", name);
      component("storage", storage, name);
      component("index", index, name);
      if (byName(Kind.QUANTIZED_VECTORS).containsKey(name)) {
        component("quantized", Kind.QUANTIZED_VECTORS, name);
      }
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  private void payloadIndexes() throws IOException {
    out.writeArrayFieldStart("payload_index");
    for (var index : byName(Kind.PAYLOAD_INDEX).entrySet()) {
      out.writeStartObject();
      out.writeStringField("name", index.getKey());
      usage("usage", index.getValue());
      out.writeEndObject();
    }
    out.writeEndArray();
  }

  private void warnings(List<PeerId> missing) throws IOException {
    if (!missing.isEmpty()) {
      out.writeArrayFieldStart("warnings");
      for (var peer : missing) {
        out.writeString("Peer " + peer + " sent no report, so its replicas are not included");
      }
      out.writeEndArray();
    }
  }

  private void component(String field, Kind kind, String name) throws IOException {
    usage(field, byName(kind).getOrDefault(name, Usage.NONE));
  }

  private void usage(String field, Usage usage) throws IOException {
    out.writeObjectFieldStart(field);
    out.writeNumberField("disk_bytes", usage.diskBytes());
    out.writeNumberField("ram_bytes", usage.ramBytes());
    out.writeNumberField("cached_bytes", usage.cachedBytes());
    out.writeNumberField("expected_cache_bytes", usage.expectedCacheBytes());
    out.writeEndObject();
  }
}
