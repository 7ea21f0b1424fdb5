package io.sampo.cluster.data.strict;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.data.query.QueryInputs;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.VectorValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes a query's cost in rate limit tokens, using Qdrant's rules. A stage that searches the
 * collection is charged for each query vector and each filter condition. Any rescoring and fusion
 * stages are free. Each point that is looked up by id costs one extra token.
 */
public final class QueryCost {
  /** The number of sparse vector dimensions that cost one rate limit token, as in Qdrant. */
  private static final int SPARSE_DIMENSIONS_PER_TOKEN = 64;

  private final Set<PointId> lookedUp = new HashSet<>();
  private final List<StoredVector> stored = new ArrayList<>();
  private long searches;
  private long searchTokens;

  /** A stored vector of the queried collection that a search references by point id. */
  public record StoredVector(String name, PointId id) {}

  private QueryCost() {}

  public static QueryCost of(QueryRequest query) {
    var cost = new QueryCost();
    cost.add(query.root(), 0);
    return cost;
  }

  /** Returns the rate limit tokens that a search with this vector costs. */
  public static long of(VectorValue vector) {
    return switch (vector) {
      case VectorValue.Dense _, VectorValue.Pending _ -> 1;
      case VectorValue.Multi multi -> multi.rows();
      case VectorValue.Sparse(var indices, var _) ->
          Math.max(1, Math.ceilDiv(indices.length, SPARSE_DIMENSIONS_PER_TOKEN));
    };
  }

  /**
   * Returns the cost of a read that is no query. Each stage costs one token, plus one for each
   * condition of its filter.
   */
  public static long ofStages(List<Filter> stages) {
    return stages.stream().mapToLong(filter -> 1 + FilterLimits.conditions(filter)).sum();
  }

  /** Returns the query's rate limit cost, counting one token per vector referenced by point id. */
  public long tokens() {
    // Each search gets one more condition, which excludes the points that were looked up.
    return searchTokens + (lookedUp.isEmpty() ? 0 : lookedUp.size() + searches);
  }

  /**
   * Returns the query vectors that are given as point ids. Their exact cost is known only after
   * they are fetched.
   */
  public List<StoredVector> stored() {
    return List.copyOf(stored);
  }

  private void add(Prefetch stage, long outerConditions) {
    long conditions = outerConditions + FilterLimits.conditions(stage.filter());
    var inputs = QueryInputs.of(stage.query());
    for (var input : inputs) {
      if (input instanceof VectorInput.OfPoint(var id) && stage.lookupFrom() == null) {
        lookedUp.add(id);
      }
    }
    if (!stage.prefetch().isEmpty()) {
      stage.prefetch().forEach(inner -> add(inner, conditions));
      return;
    }
    long vectors = 0;
    if (!isAverage(stage.query())) {
      for (var input : inputs) {
        vectors += add(input, stage.using(), stage.lookupFrom());
      }
    }
    searches++;
    searchTokens += Math.max(1, vectors) + conditions;
  }

  private long add(VectorInput input, String using, @Nullable LookupLocation lookupFrom) {
    return switch (input) {
      case VectorInput.Raw(var vector) -> of(vector);
      case VectorInput.OfPoint(var id) -> {
        if (lookupFrom == null) {
          stored.add(new StoredVector(using, id));
        }
        yield 1;
      }
    };
  }

  private static boolean isAverage(@Nullable Query query) {
    return query instanceof Query.Recommend recommend
        && recommend.strategy() == Query.Strategy.AVERAGE_VECTOR;
  }
}
