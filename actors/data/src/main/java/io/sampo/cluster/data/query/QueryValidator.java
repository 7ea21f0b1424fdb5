package io.sampo.cluster.data.query;

import static io.sampo.storage.model.RejectedException.badInput;
import static io.sampo.storage.model.RejectedException.badRequest;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.storage.model.JsonPath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the structure of a query, independently of any collection. */
public final class QueryValidator {
  private static final int MAX_PREFETCH_DEPTH = 64;

  private QueryValidator() {}

  public static void check(QueryRequest request) {
    check(request.prefetch(), request.query(), request.using(), request.scoreThreshold() != null);
    int depth = depth(request.prefetch());
    if (depth > MAX_PREFETCH_DEPTH) {
      throw badInput(
          "Validation failed: prefetches depth %d exceeds max depth %d"
              .formatted(depth, MAX_PREFETCH_DEPTH));
    }
  }

  private static void check(
      List<Prefetch> prefetch, @Nullable Query query, String using, boolean threshold) {
    for (var inner : prefetch) {
      check(inner.prefetch(), inner.query(), inner.using(), inner.scoreThreshold() != null);
    }
    switch (query) {
      case null -> {
        if (!prefetch.isEmpty()) {
          throw badRequest(
              "A query is needed to merge the prefetches. Can't have prefetches without defining"
                  + " a query.");
        }
        if (threshold) {
          throw badRequest(
              "A query is needed to use the score_threshold. Can't have score_threshold without"
                  + " defining a query.");
        }
      }
      case Query.Ordered _ -> {
        if (threshold) {
          throw badRequest("Can't use score_threshold with an order_by query.");
        }
      }
      case Query.Sample _ -> {
        if (threshold) {
          throw badRequest("Can't use score_threshold with a sample query.");
        }
      }
      case Query.Fuse _ -> fusion(prefetch, using);
      case Query.Rrf(_, var weights) -> {
        fusion(prefetch, using);
        oneWeightPerPrefetch("RRF", weights, prefetch);
        if (weights != null) {
          weights.forEach(weight -> finite("RRF weights", weight));
        }
      }
      case Query.Dbsf(var weights) -> {
        fusion(prefetch, using);
        oneWeightPerPrefetch("DBSF", weights, prefetch);
        if (weights != null && !weights.stream().allMatch(w -> Float.isFinite(w) && w >= 0)) {
          throw badInput("Validation failed: DBSF weights must be finite and non-negative");
        }
      }
      case Query.Formula _ -> {
        if (prefetch.isEmpty()) {
          throw badInput("Validation failed: cannot apply Formula without prefetches");
        }
      }
      case Query.Rerank _ -> {
        if (prefetch.isEmpty()) {
          throw badInput("Validation failed: cannot rerank without prefetches");
        }
      }
      case Query.Text(_, var k, _) -> {
        if (k != null) {
          finite("BM25 k", k);
        }
        if (using.isEmpty() || JsonPath.parse(using).isEmpty()) {
          throw badInput("Validation failed: a text query needs the path of a field in `using`");
        }
      }
      case Query.RelevanceFeedback(_, var feedback, var a, var b, var c) -> {
        feedback.forEach(item -> finite("feedback scores", item.score()));
        List.of(a, b, c).forEach(factor -> finite("feedback coefficients", factor.floatValue()));
      }
      case Query.Nearest _, Query.Recommend _, Query.Discover _, Query.Context _ -> {}
    }
  }

  /** Rejects a factor that would spoil the scores of all points. */
  private static void finite(String what, float factor) {
    if (!Float.isFinite(factor)) {
      throw badInput("Validation failed: " + what + " must be finite as float32");
    }
  }

  private static void fusion(List<Prefetch> prefetch, String using) {
    if (!using.isEmpty()) {
      throw badRequest("Fusion queries cannot be combined with the 'using' field.");
    }
    if (prefetch.isEmpty()) {
      throw badInput("Validation failed: cannot apply Fusion without prefetches");
    }
  }

  private static void oneWeightPerPrefetch(
      String fusion, @Nullable List<Float> weights, List<Prefetch> prefetch) {
    if (weights != null && weights.size() != prefetch.size()) {
      throw badInput(
          "Validation failed: %s weights length (%d) does not match number of prefetches (%d)"
              .formatted(fusion, weights.size(), prefetch.size()));
    }
  }

  private static int depth(List<Prefetch> prefetch) {
    return prefetch.stream().mapToInt(inner -> 1 + depth(inner.prefetch())).max().orElse(0);
  }
}
