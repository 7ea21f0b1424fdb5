package io.sampo.storage.search;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.vector.VectorLimits;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A validated nearest-neighbor search, with its vector preprocessed for scoring.
 *
 * @param minScore the minimum internal score of a hit
 */
public record NearestQuery(
    VectorField field,
    ShardVectorSearchRequest search,
    VectorValue vector,
    float minScore,
    Deadline deadline)
    implements TopKQuery {

  /** Validates the search against the field and preprocesses its vector. */
  public static NearestQuery of(
      VectorField field, ShardVectorSearchRequest search, Deadline deadline) {
    field.checkQueried(search.query());
    var vector = field.toQuery(search.query());
    // The estimates of an index would overflow, even where the scores do not.
    boolean needsScan = field.size() > 0 && !VectorLimits.isIndexable(vector.numbers());
    return new NearestQuery(
        field,
        needsScan ? search.withParams(search.params().asExact()) : search,
        vector,
        minScore(field.distance(), search.scoreThreshold()),
        deadline);
  }

  /** Converts the score threshold to an internal score, with slack for rounding in Euclid. */
  private static float minScore(Distance distance, @Nullable Float threshold) {
    if (threshold == null) {
      return Float.NEGATIVE_INFINITY;
    }
    return switch (distance) {
      case COSINE, DOT -> threshold;
      case MANHATTAN -> -threshold;
      case EUCLID -> -(threshold * threshold) * (1 + 1e-6f);
    };
  }

  /** Applies IDF weights, computed from the given segments, if the field has the IDF modifier. */
  NearestQuery withIdf(List<SegmentView> views) {
    if (!IdfWeighting.appliesTo(views, field)) {
      if (search.params().idfCorpus() != null) {
        throw RejectedException.badInput(
            "Validation failed: search param `idf` requires a sparse vector with the `idf`"
                + " modifier, which vector \""
                + field.name()
                + "\" is not");
      }
      return this;
    }
    var weights =
        IdfWeighting.weigh(
            views, field, (VectorValue.Sparse) vector, search.params().idfCorpus(), deadline);
    return new NearestQuery(field, search, weights, minScore, deadline);
  }

  /**
   * Keeps only the {@code max_sparse_dims} highest-weighted dimensions of a sparse query. Call this
   * after applying IDF, because all BM25 query terms have the same weight until then.
   */
  NearestQuery pruned() {
    var count = search.params().maxSparseDims();
    return count != null && vector instanceof VectorValue.Sparse sparse
        ? new NearestQuery(field, search, sparse.heaviest(count), minScore, deadline)
        : this;
  }

  /** Returns this query as if all hits of the merge had to come from this shard. */
  NearestQuery unshared() {
    var whole = search.withLimit(search.mergedLimit()).withShare(null);
    return new NearestQuery(field, whole, vector, minScore, deadline);
  }

  /** Returns this query with its limit capped at {@code rows}, for sizing allocations. */
  NearestQuery limitedTo(int rows) {
    return search.limit() <= rows
        ? this
        : new NearestQuery(field, search.withLimit(rows), vector, minScore, deadline);
  }

  /** Returns the query vector. The field must be dense. */
  float[] dense() {
    return VectorField.dense(vector);
  }

  Distance distance() {
    return field.distance();
  }

  @Override
  public Distance scale() {
    return distance();
  }

  @Override
  public int limit() {
    return search.limit();
  }

  @Override
  public @Nullable Float scoreThreshold() {
    return search.scoreThreshold();
  }

  @Override
  public List<SegmentSearchStrategy> searchers(List<SegmentView> views) {
    return SearchPlan.of(views, this);
  }
}
