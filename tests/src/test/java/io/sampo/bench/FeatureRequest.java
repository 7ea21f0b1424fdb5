package io.sampo.bench;

import static io.qdrant.client.ConditionFactory.matchKeyword;
import static io.qdrant.client.ConditionFactory.matchText;
import static io.qdrant.client.ConditionFactory.range;
import static io.qdrant.client.ExpressionFactory.constant;
import static io.qdrant.client.ExpressionFactory.variable;
import static io.qdrant.client.QueryFactory.fusion;
import static io.qdrant.client.QueryFactory.nearest;
import static io.qdrant.client.QueryFactory.recommend;
import static io.qdrant.client.VectorInputFactory.vectorInput;
import static io.sampo.bench.FeaturePoints.COLLECTION;
import static io.sampo.bench.FeaturePoints.SPARSE;

import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import com.google.common.util.concurrent.ListenableFuture;
import io.qdrant.client.ExpressionFactory;
import io.qdrant.client.QdrantClient;
import io.qdrant.client.QueryFactory;
import io.qdrant.client.WithPayloadSelectorFactory;
import io.qdrant.client.grpc.Common.Condition;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.Common.Range;
import io.qdrant.client.grpc.Points.Direction;
import io.qdrant.client.grpc.Points.FacetCounts;
import io.qdrant.client.grpc.Points.Formula;
import io.qdrant.client.grpc.Points.Fusion;
import io.qdrant.client.grpc.Points.MultExpression;
import io.qdrant.client.grpc.Points.OrderBy;
import io.qdrant.client.grpc.Points.PrefetchQuery;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryPointGroups;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.RecommendInput;
import io.qdrant.client.grpc.Points.ScrollPoints;
import io.qdrant.client.grpc.Points.SumExpression;
import java.util.List;

/**
 * The request types of {@code ./dev bench features}, in output order. {@code
 * tests/bench/features.py} sends the same requests, under the same names, to Qdrant's engine.
 */
enum FeatureRequest {
  SPARSE_TERMS(1.2) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.queryAsync(query(sparse(points, i)).setUsing(SPARSE).build());
    }
  },
  SPARSE_FILTERED(0.6) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      var verbs = must(matchKeyword("pos", "verb"));
      return client.queryAsync(query(sparse(points, i)).setUsing(SPARSE).setFilter(verbs).build());
    }
  },
  HYBRID(2.9) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.queryAsync(
          query(fusion(Fusion.RRF))
              .addPrefetch(prefetch(dense(points, i), 50))
              .addPrefetch(prefetch(sparse(points, i), 50).setUsing(SPARSE))
              .build());
    }
  },
  FORMULA(2.6) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      var bonus =
          MultExpression.newBuilder().addMult(constant(0.001f)).addMult(variable("tag_count"));
      var sum =
          SumExpression.newBuilder()
              .addSum(variable("$score"))
              .addSum(ExpressionFactory.mult(bonus.build()));
      var formula = Formula.newBuilder().setExpression(ExpressionFactory.sum(sum.build()));
      return client.queryAsync(
          query(QueryFactory.formula(formula.build()))
              .addPrefetch(prefetch(dense(points, i), 100))
              .build());
    }
  },
  DENSE_WITH_TEXT(2.4) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      var text = must(matchText("gloss", word(i)));
      return client.queryAsync(query(dense(points, i)).setFilter(text).build());
    }
  },
  RECOMMEND(3.3) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      int one = i * 7_919;
      var examples =
          RecommendInput.newBuilder()
              .addPositive(vectorInput(points.id(one)))
              .addPositive(vectorInput(points.id(one + 1)))
              .addPositive(vectorInput(points.id(one + 2)))
              .addNegative(vectorInput(points.id(one + 20_011)));
      return client.queryAsync(query(recommend(examples.build())).build());
    }
  },
  GROUPS(8.4) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.queryGroupsAsync(
          QueryPointGroups.newBuilder()
              .setCollectionName(COLLECTION)
              .setQuery(dense(points, i))
              .setGroupBy("lexname")
              .setLimit(5)
              .setGroupSize(3)
              .build());
    }
  },
  FACET(0.8) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.facetAsync(facet().build());
    }
  },
  FACET_FILTERED(11.5) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.facetAsync(facet().setFilter(tagged(i)).setExact(true).build());
    }
  },
  ORDERED_SCROLL(3.1) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.scrollAsync(
          ScrollPoints.newBuilder()
              .setCollectionName(COLLECTION)
              .setOrderBy(OrderBy.newBuilder().setKey("tag_count").setDirection(Direction.Desc))
              .setLimit(100)
              .setWithPayload(WithPayloadSelectorFactory.enable(true))
              .build());
    }
  },
  COUNT(2.9) {
    @Override
    ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i) {
      return client.countAsync(COLLECTION, tagged(i), /* exact= */ true);
    }
  };

  /** Words that each occur in 0.2 to 3 % of the glosses. */
  private static final List<String> WORDS =
      List.of(
          "person", "water", "large", "family", "act", "small", "used", "body", "state", "tree");

  private static final int LIMIT = 10;
  private static final int FACETS = 45;

  /** CPU time of a Qdrant server for this request on a busy machine, in milliseconds. */
  final double reference;

  FeatureRequest(double reference) {
    this.reference = reference;
  }

  /** Returns the word that the text filter of request {@code i} requires. */
  static String word(int i) {
    return WORDS.get(i % WORDS.size());
  }

  /** Sends request number {@code i}, which determines the vectors, words and bounds used. */
  abstract ListenableFuture<?> ask(QdrantClient client, FeaturePoints points, int i);

  private static QueryPoints.Builder query(Query query) {
    return QueryPoints.newBuilder().setCollectionName(COLLECTION).setQuery(query).setLimit(LIMIT);
  }

  private static PrefetchQuery.Builder prefetch(Query query, int limit) {
    return PrefetchQuery.newBuilder().setQuery(query).setLimit(limit);
  }

  private static Query dense(FeaturePoints points, int i) {
    return nearest(points.denseQuery(i));
  }

  private static Query sparse(FeaturePoints points, int i) {
    var query = points.sparseQuery(i);
    return nearest(Floats.asList(query.values()), Ints.asList(query.indices()));
  }

  private static FacetCounts.Builder facet() {
    return FacetCounts.newBuilder()
        .setCollectionName(COLLECTION)
        .setKey("lexname")
        .setLimit(FACETS);
  }

  private static Filter tagged(int i) {
    return must(range("tag_count", Range.newBuilder().setGte(1 + i % 3).build()));
  }

  private static Filter must(Condition condition) {
    return Filter.newBuilder().addMust(condition).build();
  }
}
