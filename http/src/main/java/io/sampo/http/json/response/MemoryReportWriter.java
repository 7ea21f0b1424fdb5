package io.sampo.http.json.response;

import io.sampo.cluster.api.cluster.ClusterWideResult;
import io.sampo.storage.shard.ShardComponentMemoryUsage;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Kind;
import io.sampo.storage.shard.ShardComponentMemoryUsage.Usage;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes a collection's memory report as Qdrant does. */
public final class MemoryReportWriter {
  private final Map<Kind, Map<String, Usage>> byKind = new EnumMap<>(Kind.class);

  private record Vector(String name, Usage storage, Usage index, @Nullable Usage quantized) {}

  private record PayloadIndex(String name, Usage usage) {}

  private MemoryReportWriter(List<ShardComponentMemoryUsage> components) {
    components.forEach(
        component -> byName(component.kind()).put(component.name(), component.usage()));
  }

  public static void write(
      ClusterWideResult<ShardComponentMemoryUsage> report, JsonObjectWriter all)
      throws IOException {
    var writer = new MemoryReportWriter(report.items());
    var usages = report.items().stream().map(ShardComponentMemoryUsage::usage);
    var warnings =
        report.missingPeers().stream()
            .map(peer -> "Peer " + peer + " sent no report, so its replicas are not included");
    all.field("total", usages.reduce(Usage.NONE, Usage::plus))
        .field("vectors", writer.vectors(Kind.VECTORS, Kind.VECTOR_INDEX))
        .field("sparse_vectors", writer.vectors(Kind.SPARSE_VECTORS, Kind.SPARSE_INDEX))
        .field("payload", writer.usage(Kind.PAYLOAD, ""))
        .field("payload_index", writer.payloadIndexes())
        .field("other", Map.of("id_tracker", writer.usage(Kind.ID_TRACKER, "")))
        .unlessEmpty("warnings", warnings.toList());
  }

  private Map<String, Usage> byName(Kind kind) {
    return byKind.computeIfAbsent(kind, _ -> new TreeMap<>());
  }

  private List<Vector> vectors(Kind storage, Kind index) {
    var quantized = byName(Kind.QUANTIZED_VECTORS);
    return byName(storage).keySet().stream()
        .map(
            name -> new Vector(name, usage(storage, name), usage(index, name), quantized.get(name)))
        .toList();
  }

  private List<PayloadIndex> payloadIndexes() {
    return byName(Kind.PAYLOAD_INDEX).entrySet().stream()
        .map(index -> new PayloadIndex(index.getKey(), index.getValue()))
        .toList();
  }

  private Usage usage(Kind kind, String name) {
    return byName(kind).getOrDefault(name, Usage.NONE);
  }
}
