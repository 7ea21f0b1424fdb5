package io.sampo.node.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.admin.AdminException.Kind;
import java.util.Map;
import java.util.TreeMap;

/**
 * Changes the number of a collection's shards to a target. The server adds or removes one shard per
 * request, so this client starts each step when the previous one has finished.
 */
public final class Resharder {
  private final RestClient client;
  private final Poller poller;
  private final String collection;

  public Resharder(RestClient client, Poller poller, String collection) {
    this.client = client;
    this.poller = poller;
    this.collection = collection;
  }

  /**
   * Adds or removes shards one at a time until there are {@code target}, after waiting for any
   * running resharding. Idempotent.
   *
   * @param key the shard key, or a JSON {@code MissingNode} with automatic sharding
   * @return the number of shards that this call added or removed
   */
  public int run(JsonNode key, int target) throws AdminException, InterruptedException {
    int shards =
        awaitIdle(Progress.indeterminate("Waiting for a running resharding")).shardsOf(key);
    int steps = Math.abs(target - shards);
    for (int step = 0; step < steps; step++) {
      int from = shards;
      int to = from + Integer.signum(target - from);
      var progress =
          new Progress(
              step,
              steps,
              "Resharding from %s to %s (step %s of %s)".formatted(from, to, step + 1, steps));
      poller.report(progress);
      poller.retry(() -> startUnlessStarted(key, from, to));
      poller.pause();
      shards = awaitIdle(progress).shardsOf(key);
      if (shards != to) {
        throw new AdminException(
            Kind.ABORTED,
            "Resharding was aborted or overtaken by another one: the shard count is %s, not %s"
                .formatted(shards, to));
      }
    }
    return steps;
  }

  /** Aborts the running resharding, and waits until it is rolled back. */
  public void abort() throws AdminException, InterruptedException {
    client.post(CollectionLayout.path(collection), Map.of("abort_resharding", Map.of()));
    awaitIdle(Progress.indeterminate("Rolling back the resharding"));
  }

  /**
   * Starts adding or removing a shard. Does nothing and returns false if a resharding is running or
   * the shard count has changed. An earlier request may have taken effect even though it reported
   * an error.
   */
  private boolean startUnlessStarted(JsonNode key, int from, int to)
      throws AdminException, InterruptedException {
    var layout = CollectionLayout.read(client, collection);
    if (layout.resharding() != null || layout.shardsOf(key) != from) {
      return false;
    }
    var start = new TreeMap<String, Object>(Map.of("direction", to > from ? "up" : "down"));
    if (!key.isMissingNode()) {
      start.put("shard_key", key);
    }
    client.post(CollectionLayout.path(collection), Map.of("start_resharding", start));
    return true;
  }

  private CollectionLayout awaitIdle(Progress progress)
      throws AdminException, InterruptedException {
    while (true) {
      var layout = poller.retry(() -> CollectionLayout.read(client, collection));
      if (layout.resharding() == null) {
        return layout;
      }
      poller.report(progress);
      poller.pause();
    }
  }
}
