package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.Poller;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.collection.CollectionClient;
import io.sampo.node.cli.collection.StoredPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Sends batches of conditional updates. If a batch fails, it halves it until it has found the texts
 * that cause the failure. The status code does not tell whether a text is the cause: llama.cpp
 * responds with 500 to a text that is too long, and a full collection with 400 to any text. A text
 * is therefore blamed only if a <i>probe</i> with a harmless one succeeds. Thread-safe.
 */
final class BatchWriter {
  /**
   * How often a single text is sent while it fails with a transient error, although probes succeed.
   * It then counts as rejected.
   */
  private static final int MAX_ATTEMPTS = 3;

  private static final int MAX_HASHES_BYTES = 8 << 20;

  /**
   * What became of a batch: how many points were stored, had changed since they were read, or were
   * rejected. Points that were deleted meanwhile are not counted.
   */
  static final class Outcome {
    int stored;
    int changed;
    final List<Failure> failures = new ArrayList<>();
  }

  record Failure(VectorUpdate update, String reason) {}

  private final CollectionClient target;
  private final Poller poller;
  private final EmbedOptions options;
  private final ObjectNode document;
  private final AtomicLong probes = new AtomicLong();

  /** Creates a writer; {@code document} has the model and its options. */
  BatchWriter(CollectionClient target, EmbedOptions options, ObjectNode document) {
    this.target = target;
    this.poller = target.poller();
    this.options = options;
    this.document = document;
  }

  Outcome write(JsonNode shardKey, List<VectorUpdate> batch)
      throws AdminException, InterruptedException {
    var outcome = new Outcome();
    write(shardKey, batch, outcome);
    return outcome;
  }

  private void write(JsonNode shardKey, List<VectorUpdate> batch, Outcome outcome)
      throws AdminException, InterruptedException {
    for (int attempts = 1; ; attempts++) {
      var failure = poller.retry(() -> attempt(shardKey, batch, outcome));
      if (failure.isEmpty()) {
        return;
      }
      boolean mayBeOutage = failure.get().kind().isTransient();
      if (mayBeOutage || batch.size() == 1) {
        probe(shardKey, batch.getFirst().id());
      }
      if (batch.size() > 1) {
        write(shardKey, batch.subList(0, batch.size() / 2), outcome);
        write(shardKey, batch.subList(batch.size() / 2, batch.size()), outcome);
        return;
      } else if (!mayBeOutage || attempts == MAX_ATTEMPTS) {
        outcome.failures.add(new Failure(batch.getFirst(), failure.get().getMessage()));
        return;
      }
    }
  }

  /** Sends a batch once. Returns its failure if a text may have caused it, and throws any other. */
  private Optional<AdminException> attempt(
      JsonNode shardKey, List<VectorUpdate> batch, Outcome outcome)
      throws AdminException, InterruptedException {
    var points = batch.stream().map(update -> point(update.id(), update.text())).toList();
    try {
      int stored = updateVectors(shardKey, points, VectorUpdate.filter(batch));
      outcome.stored += stored;
      outcome.changed += batch.size() - stored;
    } catch (AdminException e) {
      switch (e.kind()) {
        case NOT_FOUND -> recount(shardKey, batch, outcome);
        case REJECTED, TOO_LARGE, UNAVAILABLE, REQUEST_TIMEOUT, DISCONNECTED -> {
          return Optional.of(e);
        }
        case UNREACHABLE, THROTTLED, TLS, BAD_RESPONSE, DENIED, GONE, ABORTED, OPERATION_TIMEOUT ->
            throw e;
      }
    }
    return Optional.empty();
  }

  /**
   * Counts a batch's results by reading the points' hashes. This is needed after one of its points
   * was deleted or has expired: the request then fails, although the other points are written.
   */
  private void recount(JsonNode shardKey, List<VectorUpdate> batch, Outcome outcome)
      throws AdminException, InterruptedException {
    var ids = batch.stream().map(VectorUpdate::id).toList();
    var hashes =
        Map.of("ids", ids, "with_payload", false, "with_vector", List.of(options.hashVector()));
    var request = CollectionClient.withShardKey(shardKey, hashes);
    for (var point : target.retrieve(request, MAX_HASHES_BYTES, StoredPoint.DECODER)) {
      var stored = TextHash.parse(point.vectors().get(options.hashVector()));
      if (stored.equals(Optional.of(batch.get(ids.indexOf(point.id())).hash()))) {
        outcome.stored++;
      } else {
        outcome.changed++;
      }
    }
  }

  /**
   * Sends a probe: an update with a harmless text, and a filter that matches nothing. It retries
   * until an outage has ended, and throws a failure that any update would meet. Each probe has a
   * new text, so that the model is asked and not a cache.
   */
  private void probe(JsonNode shardKey, Object id) throws AdminException, InterruptedException {
    var points = List.of(point(id, "probe " + probes.incrementAndGet()));
    var never = Map.of("must_not", Map.of("has_id", List.of(id)));
    try {
      poller.retry(() -> updateVectors(shardKey, points, never));
    } catch (AdminException e) {
      if (e.kind() != Kind.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Makes one attempt to update vectors, and returns how many points met the filter. */
  private int updateVectors(JsonNode shardKey, List<?> points, Map<String, ?> filter)
      throws AdminException, InterruptedException {
    poller.checkTimeout();
    var request =
        CollectionClient.withShardKey(shardKey, Map.of("points", points, "update_filter", filter));
    return target.once().update("PUT", "/points/vectors", request).path("changed").asInt();
  }

  /**
   * Deletes a point's vector and its hash. A point without a hash is left alone, because a client
   * has then replaced it, and the vector is that client's.
   */
  void discard(JsonNode shardKey, Object id) throws AdminException, InterruptedException {
    var conditions =
        List.of(Map.of("has_id", List.of(id)), Map.of("has_vector", options.hashVector()));
    var vectors = List.of(options.vector(), options.hashVector());
    var request = Map.of("filter", Map.of("must", conditions), "vector", vectors);
    target.update(
        "POST", "/points/vectors/delete", CollectionClient.withShardKey(shardKey, request));
  }

  private Map<String, ?> point(Object id, String text) {
    var vectors =
        Map.of(
            options.vector(),
            document.deepCopy().put("text", text),
            options.hashVector(),
            TextHash.of(text).toVector());
    return Map.of("id", id, "vector", vectors);
  }
}
