package io.sampo.cluster.data.strict;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueryCostTest {
  private static final VectorInput DENSE = new VectorInput.Raw(new VectorValue.Dense(new float[2]));
  private static final VectorInput MULTI =
      new VectorInput.Raw(new VectorValue.Multi(new float[10], 2));

  private static QueryCost cost(Query query, Filter filter, Prefetch... prefetch) {
    return QueryCost.of(
        new QueryRequest(
            List.of(prefetch),
            query,
            "v",
            filter,
            SearchParams.DEFAULT,
            null,
            10,
            0,
            PayloadSelector.NONE,
            VectorSelector.NONE,
            null,
            null,
            false));
  }

  private static long tokens(Query query) {
    return cost(query, Filter.ALL).tokens();
  }

  private static Query nearest(VectorInput input) {
    return new Query.Nearest(input, null);
  }

  private static Prefetch prefetch(VectorInput input) {
    return new Prefetch(List.of(), nearest(input), "v", null, SearchParams.DEFAULT, null, 10, null);
  }

  @Test
  void eachVectorCostsOneToken() {
    var sparse = new VectorInput.Raw(new VectorValue.Sparse(new int[65], new float[65]));
    var pair = List.of(new Query.ContextPair(DENSE, DENSE));
    assertThat(tokens(nearest(DENSE))).isEqualTo(1);
    assertThat(tokens(nearest(MULTI))).isEqualTo(5);
    assertThat(tokens(nearest(sparse))).isEqualTo(2);
    assertThat(tokens(new Query.Discover(DENSE, pair))).isEqualTo(3);
    assertThat(tokens(new Query.Context(pair))).isEqualTo(2);
    assertThat(tokens(new Query.Sample())).isEqualTo(1);
  }

  @Test
  void anAverageOfExamplesIsOneVector() {
    var two = List.of(DENSE, DENSE);
    assertThat(tokens(new Query.Recommend(two, two, Query.Strategy.BEST_SCORE))).isEqualTo(4);
    assertThat(tokens(new Query.Recommend(two, two, Query.Strategy.AVERAGE_VECTOR))).isEqualTo(1);
  }

  @Test
  void onlyInnermostStagesCostAndEachPaysForTheOuterFilter() {
    var filter = Filter.must(new Condition.HasVector("v"));
    var fused = cost(new Query.Fuse(Query.Fusion.RRF), filter, prefetch(DENSE), prefetch(MULTI));
    assertThat(fused.tokens()).isEqualTo((1 + 1) + (5 + 1));
  }

  @Test
  void aPointCostsItsLookupItsVectorAndItsExclusion() {
    var cost = cost(nearest(new VectorInput.OfPoint(PointId.num(7))), Filter.ALL);
    assertThat(cost.tokens()).isEqualTo(3);
    assertThat(cost.stored()).containsExactly(new QueryCost.StoredVector("v", PointId.num(7)));
  }
}
