package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.AdminException.Kind;
import java.util.Map;
import java.util.TreeMap;

/** Changes the number of a collection's shards to a target, in one operation. */
public record Resharder(RestClient client, Poller poller, String collection) {

  /**
   * Adds or removes shards until there are {@code target}, after waiting for any running
   * resharding. Idempotent.
   *
   * @param key the shard key, or a JSON {@code MissingNode} with automatic sharding
   * @return false if the collection already had that number
   */
  public boolean run(JsonNode key, int target) {
    int from = awaitIdle(Progress.indeterminate("Waiting for a running resharding")).shardsOf(key);
    if (from == target) {
      return false;
    }
    var progress =
        Progress.indeterminate("Resharding from %s to %s shards".formatted(from, target));
    poller.report(progress);
    poller.retry(() -> startUnlessStarted(key, from, target));
    poller.pause();
    int shards = awaitIdle(progress).shardsOf(key);
    if (shards != target) {
      throw new AdminException(
          Kind.ABORTED,
          "Resharding was aborted or overtaken by another one: the shard count is %s, not %s"
              .formatted(shards, target));
    }
    return true;
  }

  /** Aborts the running resharding, and waits until it is rolled back. */
  public void abort() {
    if (!CollectionReplicaPlacement.read(client, collection).rollsBack()) {
      client.post(
          CollectionReplicaPlacement.path(collection), Map.of("abort_resharding", Map.of()));
    }
    awaitIdle(Progress.indeterminate("Rolling back the resharding"));
  }

  /**
   * Starts adding or removing shards. Does nothing and returns false if a resharding is running or
   * the shard count has changed. An earlier request may have taken effect even though it reported
   * an error.
   */
  private boolean startUnlessStarted(JsonNode key, int from, int to) {
    var layout = CollectionReplicaPlacement.read(client, collection);
    if (layout.reshards() || layout.shardsOf(key) != from) {
      return false;
    }
    var start =
        new TreeMap<String, Object>(
            Map.of("direction", to > from ? "up" : "down", "shard_number", to));
    if (!key.isMissingNode()) {
      start.put("shard_key", key);
    }
    client.post(CollectionReplicaPlacement.path(collection), Map.of("start_resharding", start));
    return true;
  }

  private CollectionReplicaPlacement awaitIdle(Progress progress) {
    while (true) {
      var layout = poller.retry(() -> CollectionReplicaPlacement.read(client, collection));
      if (!layout.reshards()) {
        return layout;
      }
      poller.report(progress);
      poller.pause();
    }
  }
}
