package io.sampo.extreme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Patience;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads what a node stores and whether it is idle. */
final class NodeState {
  private static final String REQUEST_MEMORY = "sampo_memory_budget_used_bytes{use=\"request\"}";

  private final Client client;

  NodeState(Client client) {
    this.client = client;
  }

  List<String> collections() {
    return client.require("GET", "/collections", null).findValuesAsText("name");
  }

  /** Waits until all acknowledged writes are applied; false if that times out. */
  boolean awaitWritesApplied() {
    return Patience.LONG.allows(() ->
        collections().stream()
            .allMatch(name -> info(name).at("/update_queue/length").asLong() == 0));
  }

  /** Waits until no request holds a part of the memory budget; false if that times out. */
  boolean awaitRequestMemoryReleased() {
    return Patience.LONG.allows(() -> requestMemoryBytes() == 0);
  }

  long requestMemoryBytes() {
    var metrics = client.fetch(new Request.Rest("GET", "/metrics", null)).text();
    return metrics
        .lines()
        .filter(line -> line.startsWith(REQUEST_MEMORY))
        .map(line -> (long) Double.parseDouble(line.substring(REQUEST_MEMORY.length())))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("The metrics lack " + REQUEST_MEMORY));
  }

  /** The settings, aliases, indexes and content digest of every collection, by a description. */
  Map<String, JsonNode> contents() {
    var contents = new TreeMap<String, JsonNode>();
    for (var name : collections()) {
      var info = info(name);
      var path = Target.path(name);
      info.path("payload_schema").forEach(index -> ((ObjectNode) index).remove("points"));
      contents.put("settings of " + path, info.path("config"));
      contents.put("indexes of " + path, info.path("payload_schema"));
      contents.put("aliases of " + path, client.require("GET", path + "/aliases", null));
      contents.put("points of " + path, client.require("GET", path + "/digest", null));
    }
    return contents;
  }

  private JsonNode info(String collection) {
    return client.require("GET", Target.path(collection), null);
  }
}
