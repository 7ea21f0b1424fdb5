package io.sampo.node.cli.collection;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.node.cli.admin.AdminException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends batches of writes. If a batch fails, it halves it until it has found the items that cause
 * the failure. The status code does not tell whether a text is the cause: Ollama responds with 500
 * to a text that its model fails on, and a full collection with 400 to any text. A text is
 * therefore blamed only if a <i>probe</i> with a harmless one succeeds. Thread-safe.
 *
 * @param idOf returns the id of an item's point
 * @param probeVectors returns the vectors to send for a text; null if the writes call no model
 */
public record BatchSender<T>(
    CollectionClient target,
    Function<T, Object> idOf,
    @Nullable Function<String, Map<String, ?>> probeVectors) {
  /** How often a single text may fail with a transient error, although probes succeed. */
  private static final int MAX_ATTEMPTS = 3;

  /**
   * Sends items that share a shard key, and returns when each is written or rejected.
   *
   * @param attempt writes some items, without repeating a failed request
   * @param rejects receives each item that cannot be written, with the reason
   */
  public void send(
      JsonNode shardKey, List<T> batch, Consumer<List<T>> attempt, BiConsumer<T, String> rejects) {
    for (int attempts = 1; ; attempts++) {
      var failure = target.poller().retry(() -> sendOnce(batch, attempt));
      if (failure.isEmpty()) {
        return;
      }
      boolean mayBeOutage = failure.get().kind().isTransient();
      if (probeVectors != null && (mayBeOutage || batch.size() == 1)) {
        // Each probe has a new text, so that the model is asked and not a cache.
        var vectors = probeVectors.apply("probe " + UUID.randomUUID());
        probe(shardKey, idOf.apply(batch.getFirst()), vectors);
      }
      if (batch.size() > 1) {
        send(shardKey, batch.subList(0, batch.size() / 2), attempt, rejects);
        send(shardKey, batch.subList(batch.size() / 2, batch.size()), attempt, rejects);
        return;
      } else if (!mayBeOutage || attempts == MAX_ATTEMPTS) {
        rejects.accept(batch.getFirst(), failure.get().getMessage());
        return;
      }
    }
  }

  /** Returns the attempt's failure if an item may have caused it, and throws any other. */
  private Optional<AdminException> sendOnce(List<T> batch, Consumer<List<T>> attempt) {
    target.poller().checkTimeout();
    try {
      attempt.accept(batch);
      return Optional.empty();
    } catch (AdminException e) {
      boolean mayBeItem =
          switch (e.kind()) {
            case REJECTED, TOO_LARGE -> true;
            case UNAVAILABLE, REQUEST_TIMEOUT, DISCONNECTED -> probeVectors != null;
            case UNREACHABLE, THROTTLED, TLS, BAD_RESPONSE, DENIED -> false;
            case NOT_FOUND, GONE, ABORTED, OPERATION_TIMEOUT -> false;
          };
      if (!mayBeItem) {
        throw e;
      }
      return Optional.of(e);
    }
  }

  /**
   * Sends an update whose filter matches nothing. It retries until an outage has ended, and throws
   * a failure that any update would meet.
   */
  private void probe(JsonNode shardKey, Object id, Map<String, ?> vectors) {
    var points = List.of(Map.of("id", id, "vector", vectors));
    var never = Map.of("must_not", Map.of("has_id", List.of(id)));
    var request = Map.of("points", points, "update_filter", never);
    try {
      target.update("PUT", "/points/vectors", CollectionClient.withShardKey(shardKey, request));
    } catch (AdminException e) {
      e.throwUnless(AdminException.Kind.NOT_FOUND);
    }
  }
}
