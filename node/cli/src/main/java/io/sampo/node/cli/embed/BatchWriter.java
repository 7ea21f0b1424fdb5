package io.sampo.node.cli.embed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.node.cli.admin.AdminException;
import io.sampo.node.cli.admin.AdminException.Kind;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.collection.BatchSender;
import io.sampo.node.cli.collection.CollectionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Writes batches of conditional updates, and counts their results. Thread-safe. */
final class BatchWriter {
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
  private final EmbedOptions options;
  private final ObjectNode document;
  private final BatchSender<VectorUpdate> sender;

  /** Creates a writer; {@code document} has the model and its options. */
  BatchWriter(CollectionClient target, EmbedOptions options, ObjectNode document) {
    this.target = target;
    this.options = options;
    this.document = document;
    this.sender = new BatchSender<>(target, VectorUpdate::id, this::vectors);
  }

  Outcome write(JsonNode shardKey, List<VectorUpdate> batch) {
    var outcome = new Outcome();
    sender.send(
        shardKey,
        batch,
        part -> attempt(shardKey, part, outcome),
        (update, reason) -> outcome.failures.add(new Failure(update, reason)));
    return outcome;
  }

  private void attempt(JsonNode shardKey, List<VectorUpdate> batch, Outcome outcome) {
    var points =
        batch.stream()
            .map(update -> Map.of("id", update.id(), "vector", vectors(update.text())))
            .toList();
    var request =
        CollectionClient.withShardKey(
            shardKey, Map.of("points", points, "update_filter", VectorUpdate.filter(batch)));
    try {
      int stored = target.once().update("PUT", "/points/vectors", request).path("changed").asInt();
      outcome.stored += stored;
      outcome.changed += batch.size() - stored;
    } catch (AdminException e) {
      e.throwUnless(Kind.NOT_FOUND);
      recount(shardKey, batch, outcome);
    }
  }

  /**
   * Counts a batch's results by reading the points' hashes. This is needed after one of its points
   * was deleted or has expired: the request then fails, although the other points are written.
   */
  private void recount(JsonNode shardKey, List<VectorUpdate> batch, Outcome outcome) {
    var ids = batch.stream().map(VectorUpdate::id).toList();
    for (var point : target.lookUp(shardKey, ids, false, List.of(options.hashVector()))) {
      var stored = TextHash.parse(point.vectors().get(options.hashVector()));
      if (stored.equals(Optional.of(batch.get(ids.indexOf(point.id())).hash()))) {
        outcome.stored++;
      } else {
        outcome.changed++;
      }
    }
  }

  /**
   * Deletes a point's vector and its hash. A point without a hash is left alone, because a client
   * has then replaced it, and the vector is that client's.
   */
  void discard(JsonNode shardKey, Object id) {
    var conditions =
        List.of(Map.of("has_id", List.of(id)), Map.of("has_vector", options.hashVector()));
    var vectors = List.of(options.vector(), options.hashVector());
    var request = Map.of("filter", Map.of("must", conditions), "vector", vectors);
    target.update(
        "POST", "/points/vectors/delete", CollectionClient.withShardKey(shardKey, request));
  }

  private Map<String, ?> vectors(String text) {
    return Map.of(
        options.vector(),
        document.deepCopy().put("text", text),
        options.hashVector(),
        TextHash.of(text).toVector());
  }
}
