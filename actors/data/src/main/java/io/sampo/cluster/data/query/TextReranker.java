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

/** Orders the hits of prefetches by a model's score for their text in a payload field. */
public record TextReranker(JsonPath field, TextScorer scorer, @Nullable Float scoreThreshold) {
  /** Returns the distinct points of the prefetches. */
  public List<ScoredPoint> candidates(List<List<ScoredPoint>> lists, Deadline deadline) {
    return MergedPrefetchHits.of(lists, deadline).stream()
        .map(merged -> scored(merged.hit(), 0))
        .toList();
  }

  /** Selects the whole top-level field, because selecting a nested path can change its shape. */
  public PayloadSelector payload() {
    return new PayloadSelector.Include(List.of(field.rootPath()));
  }

  /**
   * Returns the best candidates, without those that have no text. Their payloads must be loaded.
   */
  public CompletionStage<List<ScoredPoint>> choose(
      List<ScoredPoint> candidates, int limit, Deadline deadline) {
    var path = new PayloadPathEvaluator(field);
    var texts = new ArrayList<String>(candidates.size());
    for (var hit : candidates) {
      var payload = Objects.requireNonNullElse(hit.payload(), Payload.EMPTY);
      deadline.memory().grow((long) Character.BYTES * payload.cbor().length);
      texts.add(text(path, payload));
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

  /** Returns the strings at the path, one a line. */
  private static String text(PayloadPathEvaluator path, Payload payload) {
    var lines = new StringJoiner("\n");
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
    return lines.toString();
  }
}
