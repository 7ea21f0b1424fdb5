package io.sampo.storage.search;

import io.sampo.storage.filter.FilterPlan;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardRecommendRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A query by several example vectors (recommend, discover, context, feedback). A weighted sum of
 * dot products reduces to one nearest-neighbor search, {@code best_score} searches the graph around
 * each positive example, and discovery and context queries search it by their own score. All other
 * cases scan every matching row.
 */
record RecommendTopKQuery(
    VectorField field,
    ShardRecommendRequest search,
    RecommendScoreFunction score,
    Deadline deadline)
    implements TopKQuery {

  /** Validates the example vectors against the field and creates the query. */
  static RecommendTopKQuery of(VectorField field, ShardRecommendRequest search, Deadline deadline) {
    var score = RecommendScoreFunction.of(search.examples());
    score.vectors().forEach(field::checkQueried);
    return new RecommendTopKQuery(field, search, score, deadline);
  }

  @Override
  public int limit() {
    return search.limit();
  }

  @Override
  public float minScore() {
    return Float.NEGATIVE_INFINITY;
  }

  @Override
  public Distance scale() {
    return Distance.DOT;
  }

  @Override
  public List<SegmentSearchStrategy> searchers(List<SegmentView> views) {
    var one = asNearestQuery();
    if (one != null) {
      return SearchPlan.of(views, one);
    }
    var withIdf = withIdf(views);
    var searchers = new ArrayList<SegmentSearchStrategy>();
    for (int i = 0; i < views.size(); i++) {
      var view = views.get(i);
      int slot = view.slot(field);
      if (slot >= 0 && view.bound() > 0 && search.limit() > 0) {
        searchers.add(withIdf.searcher(view, i, slot));
      }
    }
    return searchers;
  }

  /** Returns an equivalent single-vector query, or {@code null} if the score is not linear. */
  private @Nullable NearestQuery asNearestQuery() {
    var pulls = score.weights();
    if (pulls == null
        || !field.isPlain()
        || !field.encoding().equals(DenseVectorEncoding.of(null))
        || (field.distance() != Distance.DOT && field.distance() != Distance.COSINE)) {
      return null;
    }
    var sum = new float[field.size()];
    for (int i = 0; i < pulls.length; i++) {
      var vector = VectorField.dense(field.toQuery(score.vectors().get(i)));
      for (int at = 0; at < sum.length; at++) {
        sum[at] += pulls[i] * vector[at];
      }
    }
    var value = new VectorValue.Dense(sum);
    var nearest =
        new ShardVectorSearchRequest(
            search.using(), value, search.filter(), search.params(), null, search.limit());
    return new NearestQuery(field, nearest, value, Float.NEGATIVE_INFINITY, deadline);
  }

  private SegmentSearchStrategy searcher(SegmentView view, int index, int slot) {
    var filter = FilterPlan.of(search.filter(), view, deadline);
    var segment = new SearchedSegment(view, index, slot, filter);
    var scan = new RecommendQueryFullScan(this, segment);
    var vectors = segment.vectors();
    var graph = vectors.graph();
    long scannedRows = graph == null || search.params().exact() ? scan.size() : 0;
    vectors.verifier().verifyCached(view.segment(), scannedRows, deadline);
    if ((score.positives() == 0 && score.start() < 0)
        || !field.isPlain()
        || graph == null
        || !graph.isReliable()
        || graph.settings().group() != 0
        || search.params().exact()) {
      return scan;
    }
    var asked = search.params().hnswEf();
    long ef = Math.max(asked == null ? graph.settings().ef() : asked, search.limit());
    double accepted =
        FilterMatchingRows.estimate(view, FilterMatchingRows.sample(view, filter)) / view.bound();
    int width = (int) Math.min(ef, graph.linked());
    var target = new ExampleSegment(segment, graph, width, accepted, scan);
    var walk =
        score.start() < 0
            ? new BestScoreRecommendSearch(this, target)
            : new ContextGraphSearch(this, target);
    return walk.costNanos() < scan.costNanos() ? walk : scan;
  }

  /** Creates a top-k collector for the hits of this one segment. */
  TopHits newHits(SegmentView view) {
    return new TopHits(List.of(view), limit(), scale(), minScore());
  }

  /** Applies IDF weights to the examples if the field has the IDF modifier. */
  private RecommendTopKQuery withIdf(List<SegmentView> views) {
    if (!IdfWeighting.appliesTo(views, field)) {
      return this;
    }
    var corpus = search.params().idfCorpus();
    List<VectorValue> vectors =
        score.vectors().stream()
            .map(field::toQuery)
            .map(VectorValue.Sparse.class::cast)
            .<VectorValue>map(one -> IdfWeighting.weigh(views, field, one, corpus, deadline))
            .toList();
    return new RecommendTopKQuery(field, search, score.with(vectors), deadline);
  }

  @Override
  public @Nullable Float scoreThreshold() {
    return search.scoreThreshold();
  }
}
