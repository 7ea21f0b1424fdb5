package io.sampo.cluster.data.query;

import io.sampo.cluster.api.points.TextScorer;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.payload.Cbor;
import io.sampo.storage.payload.CborReader;
import io.sampo.storage.payload.PayloadPathEvaluator;
import io.sampo.storage.shard.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Orders the hits of prefetches by a model's score for their text in payload fields. */
public record TextReranker(
    List<JsonPath> fields, TextScorer scorer, @Nullable Float scoreThreshold) {
  /** Returns the distinct points of the prefetches. */
  public List<ScoredPoint> candidates(List<List<ScoredPoint>> lists, Deadline deadline) {
    return MergedPrefetchHits.of(lists, deadline).stream()
        .map(merged -> scored(merged.hit(), 0))
        .toList();
  }

  /** Selects the whole top-level fields, because selecting a nested path can change its shape. */
  public PayloadSelector payload() {
    return new PayloadSelector.Include(fields.stream().map(JsonPath::rootPath).distinct().toList());
  }

  /**
   * Returns the best candidates, without those that have no text. Their payloads must be loaded.
   */
  public CompletionStage<List<ScoredPoint>> choose(
      List<ScoredPoint> candidates, int limit, Deadline deadline) {
    var paths = fields.stream().map(PayloadPathEvaluator::new).toList();
    var texts = new ArrayList<String>(candidates.size());
    for (var hit : candidates) {
      var payload = Objects.requireNonNullElse(hit.payload(), Payload.EMPTY);
      deadline.memory().grow((long) Character.BYTES * payload.cbor().length * paths.size());
      var lines = new StringJoiner("\n");
      paths.forEach(path -> addLines(path, payload, lines));
      texts.add(lines.toString());
    }
    deadline.check();
    return scorer
        .score(texts, Duration.ofNanos(deadline.remainingNanos()))
        .thenApply(scores ->
            IntStream.range(0, scores.length)
                .filter(i ->
                    !Float.isNaN(scores[i])
                        && (scoreThreshold == null || scores[i] >= scoreThreshold))
                .mapToObj(i -> scored(candidates.get(i), scores[i]))
                .sorted(ScoredPoint.bestFirst(true))
                .limit(limit)
                .toList());
  }

  private static ScoredPoint scored(ScoredPoint hit, float score) {
    return new ScoredPoint(hit.id(), hit.version(), score, null, null, hit.shardKey(), null);
  }

  /** Adds the strings at the path. */
  private static void addLines(PayloadPathEvaluator path, Payload payload, StringJoiner lines) {
    path.visit(
        payload.cbor(),
        0,
        (bytes, at) -> {
          boolean isArray = Cbor.isArray(bytes, at);
          int value = isArray ? Cbor.content(bytes, at) : at;
          for (int left = isArray ? Cbor.count(bytes, at) : 1; left > 0; left--) {
            if (Cbor.type(bytes, value) == CborReader.Type.STRING) {
              lines.add(Cbor.string(bytes, value));
            }
            value = Cbor.skip(bytes, value);
          }
          return false;
        });
  }
}
