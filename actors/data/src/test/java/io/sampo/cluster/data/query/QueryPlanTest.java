package io.sampo.cluster.data.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryRequest.LookupLocation;
import io.sampo.cluster.api.points.QueryRequest.Prefetch;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.QueryVectorValidator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QueryPlanTest {
  private static final QueryVectorValidator VECTORS = validator(VectorParams.of(2, Distance.DOT));

  private static QueryVectorValidator validator(VectorParams vectors) {
    return new QueryVectorValidator(
        new CollectionParams(
            VectorsConfig.unnamed(vectors),
            Map.of(),
            1,
            null,
            1,
            1,
            null,
            null,
            true,
            null,
            null,
            null,
            null));
  }

  private static Query nearest(float... vector) {
    return new Query.Nearest(new VectorInput.Raw(new VectorValue.Dense(vector)), null);
  }

  private static Prefetch prefetch(@Nullable Query query, Filter filter, Prefetch... inner) {
    return new Prefetch(List.of(inner), query, "", filter, SearchParams.DEFAULT, null, 7, null);
  }

  private static QueryRequest request(@Nullable Query query, Filter filter, Prefetch... inner) {
    return new QueryRequest(
        List.of(inner),
        query,
        "",
        filter,
        SearchParams.DEFAULT,
        null,
        10,
        5,
        PayloadSelector.NONE,
        VectorSelector.NONE,
        null,
        null,
        false);
  }

  private static Filter only(long id) {
    return Filter.must(new Condition.HasId(Set.of(PointId.num(id))));
  }

  private static QueryStage plan(QueryRequest request) {
    return QueryPlan.of(request, VECTORS, ExcludedPoints.NONE, () -> 42);
  }

  @Test
  void theOffsetIsOfTheWholeAndNotOfWhatItIsMadeFrom() {
    var stage =
        plan(
            request(
                new Query.Fuse(Query.Fusion.RRF), Filter.ALL, prefetch(nearest(1, 0), Filter.ALL)));

    assertThat(stage)
        .isInstanceOfSatisfying(
            QueryStage.Fuse.class,
            fuse -> {
              assertThat(fuse.limit()).isEqualTo(15);
              assertThat(fuse.inner())
                  .singleElement()
                  .isInstanceOfSatisfying(
                      QueryStage.Find.class, find -> assertThat(find.limit()).isEqualTo(7));
            });
  }

  @Test
  void aThresholdIsRejectedBesideASampleWhichHasNoScores() {
    var sample =
        new Prefetch(List.of(), new Query.Sample(), "", null, SearchParams.DEFAULT, 0.5f, 7, null);

    assertThatThrownBy(() -> QueryValidator.check(request(nearest(1, 0), Filter.ALL, sample)))
        .hasMessageContaining("Can't use score_threshold with a sample query");
  }

  /** REST has no such numbers, but 1e39 is infinite as a float. */
  @ParameterizedTest
  @ValueSource(floats = {Float.NaN, Float.POSITIVE_INFINITY, Float.NEGATIVE_INFINITY})
  void aFactorOfScoresMustBeFinite(float number) {
    var input = new VectorInput.OfPoint(PointId.num(1));
    var rated = List.of(new Query.Feedback(input, 1));
    for (var query :
        List.of(
            new Query.Rrf(null, List.of(number)),
            new Query.Dbsf(List.of(number)),
            new Query.Text("a", number, null),
            new Query.RelevanceFeedback(input, List.of(new Query.Feedback(input, number)), 1, 1, 1),
            new Query.RelevanceFeedback(input, rated, number, 1, 1),
            new Query.RelevanceFeedback(input, rated, 1, number, 1),
            new Query.RelevanceFeedback(input, rated, 1, 1, number))) {
      var request = request(query, Filter.ALL, prefetch(nearest(1, 0), Filter.ALL));

      assertThatThrownBy(() -> QueryValidator.check(request), "%s", query)
          .hasMessageContaining("must be finite");
    }
  }

  @ParameterizedTest
  @CsvSource({"FLOAT16, 40000", "FLOAT32, 3e38"})
  void aRecommendationIsRejectedIfItsVectorOverflows(Datatype datatype, float large) {
    var vectors =
        validator(new VectorParams(2, Distance.DOT, null, null, null, null, datatype, false));
    var query =
        new Query.Recommend(
            List.of(new VectorInput.Raw(new VectorValue.Dense(new float[] {large, 0}))),
            List.of(new VectorInput.Raw(new VectorValue.Dense(new float[] {1, 0}))),
            Query.Strategy.AVERAGE_VECTOR);

    assertThatThrownBy(
            () -> QueryPlan.of(request(query, Filter.ALL), vectors, ExcludedPoints.NONE, () -> 42))
        .hasMessageContaining(
            "The vector that `average_vector` makes of the examples has a number");
  }

  @Test
  void mmrAlsoPicksTheHitsThatTheOffsetSkips() {
    var input = new VectorInput.Raw(new VectorValue.Dense(new float[] {1, 0}));
    var stage = plan(request(new Query.Nearest(input, new Query.Mmr(null, 50L)), Filter.ALL));

    assertThat(((QueryStage.Diversify) stage).limit()).isEqualTo(15);
  }

  @Test
  void filtersOfAllStagesHoldWhereShardsAreSearched() {
    var innermost = prefetch(null, only(3));
    var stage = plan(request(nearest(1, 0), only(1), prefetch(nearest(0, 1), only(2), innermost)));

    var middle = (QueryStage.Rescore) ((QueryStage.Rescore) stage).inner().getFirst();
    assertThat(middle.inner())
        .containsExactly(
            new QueryStage.Find(
                new ShardQuery.ById(only(1).and(only(2)).and(only(3))), 7, ExcludedPoints.NONE));
  }

  @Test
  void fewAreComparedAsTheyAre() {
    var stage = plan(request(nearest(1, 0), Filter.ALL, prefetch(nearest(0, 1), Filter.ALL)));

    var rescore = (QueryStage.Rescore) stage;
    assertThat(((ShardQuery.Nearest) rescore.request()).search().params().exact()).isTrue();
    var find = (QueryStage.Find) rescore.inner().getFirst();
    assertThat(((ShardQuery.Nearest) find.request()).search().params().exact()).isFalse();
  }

  @Test
  void vectorsOfAnotherSizeAreRejectedAtAllStages() {
    var request = request(nearest(1, 0), Filter.ALL, prefetch(nearest(1, 2, 3), Filter.ALL));

    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> plan(request))
        .withMessageContaining("expected dim: 2, got 3");
  }

  @Test
  void pointsThatStandForVectorsAreFoundAtAllStages() {
    var lookup = new LookupLocation("other", "image", null);
    var inner =
        new Prefetch(
            List.of(),
            new Query.Nearest(new VectorInput.OfPoint(PointId.num(2)), null),
            "text",
            null,
            SearchParams.DEFAULT,
            null,
            7,
            lookup);
    var request =
        request(
            new Query.Nearest(new VectorInput.OfPoint(PointId.num(1)), null), Filter.ALL, inner);
    var here = new QueryInputs.LookupTarget(null, "");
    var there = new QueryInputs.LookupTarget(lookup, "image");

    assertThat(QueryInputs.lookups(request))
        .isEqualTo(Map.of(here, Set.of(PointId.num(1)), there, Set.of(PointId.num(2))));

    var one = new VectorValue.Dense(new float[] {1, 0});
    var two = new VectorValue.Dense(new float[] {0, 1});
    var resolved =
        QueryInputs.resolved(
            request, Map.of(here, Map.of(PointId.num(1), one), there, Map.of(PointId.num(2), two)));
    assertThat(resolved.query()).isEqualTo(new Query.Nearest(new VectorInput.Raw(one), null));
    assertThat(resolved.prefetch().getFirst().query())
        .isEqualTo(new Query.Nearest(new VectorInput.Raw(two), null));
  }
}
