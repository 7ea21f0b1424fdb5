package io.sampo.grpc.services;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.sampo.cluster.access.Access;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.Method;
import io.sampo.grpc.mapping.Answers;
import io.sampo.grpc.mapping.GatherRules;
import io.sampo.grpc.mapping.Gathered;
import io.sampo.grpc.mapping.OlderQueries;
import io.sampo.grpc.mapping.Options;
import io.sampo.grpc.mapping.Queries;
import io.sampo.grpc.mapping.ResponseCost;
import io.sampo.grpc.mapping.Rules;
import io.sampo.grpc.mapping.VectorForm;
import io.sampo.proto.Points;
import io.sampo.proto.PointsGrpc;
import io.sampo.storage.model.DistanceMatrix;
import io.sampo.storage.model.GroupRequest;
import io.sampo.storage.model.PointGroup;
import io.sampo.storage.model.QueryRequest;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The methods of {@code qdrant.Points} that search, group, facet and compute distance matrices. */
public final class QueryService {
  private final PointsApi points;

  private QueryService(PointsApi points) {
    this.points = points;
  }

  public static List<Method> methods(PointsApi points) {
    var service = new QueryService(points);
    return List.of(
        Method.unary(Access.READ, PointsGrpc.getQueryMethod(), service::query),
        Method.unary(Access.READ, PointsGrpc.getQueryBatchMethod(), service::queryBatch),
        Method.unary(Access.READ, PointsGrpc.getQueryGroupsMethod(), service::queryGroups),
        Method.unary(Access.READ, PointsGrpc.getSearchMethod(), service::search),
        Method.unary(Access.READ, PointsGrpc.getSearchBatchMethod(), service::searchBatch),
        Method.unary(Access.READ, PointsGrpc.getSearchGroupsMethod(), service::searchGroups),
        Method.unary(Access.READ, PointsGrpc.getRecommendMethod(), service::recommend),
        Method.unary(Access.READ, PointsGrpc.getRecommendBatchMethod(), service::recommendBatch),
        Method.unary(Access.READ, PointsGrpc.getRecommendGroupsMethod(), service::recommendGroups),
        Method.unary(Access.READ, PointsGrpc.getDiscoverMethod(), service::discover),
        Method.unary(Access.READ, PointsGrpc.getDiscoverBatchMethod(), service::discoverBatch),
        Method.unary(Access.READ, PointsGrpc.getFacetMethod(), service::facet),
        Method.unary(Access.READ, PointsGrpc.getSearchMatrixPairsMethod(), service::pairs),
        Method.unary(Access.READ, PointsGrpc.getSearchMatrixOffsetsMethod(), service::offsets));
  }

  // Single queries.

  private CompletionStage<Points.QueryResponse> query(Call<Points.QueryPoints> call) {
    var m = call.message();
    Rules.query(m);
    return hits(
        call,
        m.getCollectionName(),
        Queries.query(m),
        hits ->
            Points.QueryResponse.newBuilder().addAllResult(hits).setTime(call.seconds()).build());
  }

  private CompletionStage<Points.SearchResponse> search(Call<Points.SearchPoints> call) {
    var m = call.message();
    Rules.search(m);
    return hits(
        call,
        m.getCollectionName(),
        Queries.search(m),
        hits ->
            Points.SearchResponse.newBuilder().addAllResult(hits).setTime(call.seconds()).build());
  }

  private CompletionStage<Points.RecommendResponse> recommend(Call<Points.RecommendPoints> call) {
    var m = call.message();
    GatherRules.recommend(m);
    return hits(
        call,
        m.getCollectionName(),
        OlderQueries.recommend(m),
        hits ->
            Points.RecommendResponse.newBuilder()
                .addAllResult(hits)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.DiscoverResponse> discover(Call<Points.DiscoverPoints> call) {
    var m = call.message();
    GatherRules.discover(m);
    return hits(
        call,
        m.getCollectionName(),
        OlderQueries.discover(m),
        hits ->
            Points.DiscoverResponse.newBuilder()
                .addAllResult(hits)
                .setTime(call.seconds())
                .build());
  }

  private <A extends MessageLite> CompletionStage<A> hits(
      Call<? extends Message> call,
      String collection,
      QueryRequest query,
      Function<List<Points.ScoredPoint>, A> answer) {
    return points
        .query(collection, query, Options.read(call))
        .thenApply(
            hits -> VectorForm.ofHits(call, hits, form -> answer.apply(Answers.hits(hits, form))));
  }

  // Batch queries.

  private CompletionStage<Points.QueryBatchResponse> queryBatch(
      Call<Points.QueryBatchPoints> call) {
    var m = call.message();
    Rules.queryBatch(m);
    return batch(
        call,
        m.getCollectionName(),
        m.getQueryPointsList().stream().map(Queries::query).toList(),
        results ->
            Points.QueryBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.SearchBatchResponse> searchBatch(
      Call<Points.SearchBatchPoints> call) {
    var m = call.message();
    Rules.searchBatch(m);
    return batch(
        call,
        m.getCollectionName(),
        m.getSearchPointsList().stream().map(Queries::search).toList(),
        results ->
            Points.SearchBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.RecommendBatchResponse> recommendBatch(
      Call<Points.RecommendBatchPoints> call) {
    var m = call.message();
    GatherRules.recommendBatch(m);
    return batch(
        call,
        m.getCollectionName(),
        m.getRecommendPointsList().stream().map(OlderQueries::recommend).toList(),
        results ->
            Points.RecommendBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.DiscoverBatchResponse> discoverBatch(
      Call<Points.DiscoverBatchPoints> call) {
    var m = call.message();
    GatherRules.discoverBatch(m);
    return batch(
        call,
        m.getCollectionName(),
        m.getDiscoverPointsList().stream().map(OlderQueries::discover).toList(),
        results ->
            Points.DiscoverBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private <A extends MessageLite> CompletionStage<A> batch(
      Call<? extends Message> call,
      String collection,
      List<QueryRequest> queries,
      Function<List<Points.BatchResult>, A> answer) {
    return points
        .queryBatch(collection, queries, Options.read(call))
        .thenApply(
            batch ->
                VectorForm.ofBatch(call, batch, form -> answer.apply(Answers.batch(batch, form))));
  }

  // Grouped queries.

  private CompletionStage<Points.QueryGroupsResponse> queryGroups(
      Call<Points.QueryPointGroups> call) {
    var m = call.message();
    GatherRules.queryGroups(m);
    return groups(
        call,
        m.getCollectionName(),
        Gathered.groups(m),
        result ->
            Points.QueryGroupsResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.SearchGroupsResponse> searchGroups(
      Call<Points.SearchPointGroups> call) {
    var m = call.message();
    GatherRules.searchGroups(m);
    return groups(
        call,
        m.getCollectionName(),
        Gathered.groups(m),
        result ->
            Points.SearchGroupsResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.RecommendGroupsResponse> recommendGroups(
      Call<Points.RecommendPointGroups> call) {
    var m = call.message();
    GatherRules.recommendGroups(m);
    return groups(
        call,
        m.getCollectionName(),
        Gathered.groups(m),
        result ->
            Points.RecommendGroupsResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private <A extends MessageLite> CompletionStage<A> groups(
      Call<? extends Message> call,
      String collection,
      GroupRequest request,
      Function<Points.GroupsResult, A> answer) {
    return points
        .queryGroups(collection, request, Options.read(call))
        .thenApply(
            groups -> {
              ResponseCost.reserveGroups(call.memory(), groups);
              return VectorForm.ofBatch(
                  call,
                  groups.stream().map(PointGroup::hits).toList(),
                  form -> answer.apply(Gathered.groups(groups, form)));
            });
  }

  // Facets and distance matrices.

  private CompletionStage<Points.FacetResponse> facet(Call<Points.FacetCounts> call) {
    var m = call.message();
    GatherRules.facet(m);
    return points
        .facet(m.getCollectionName(), Gathered.facet(m), Options.read(call))
        .thenApply(hits -> ResponseCost.reserveFacet(call.memory(), hits))
        .thenApply(
            hits ->
                Points.FacetResponse.newBuilder()
                    .addAllHits(hits.stream().map(Gathered::facet).toList())
                    .setTime(call.seconds())
                    .build());
  }

  private CompletionStage<Points.SearchMatrixPairsResponse> pairs(
      Call<Points.SearchMatrixPoints> call) {
    return matrix(call)
        .thenApply(matrix -> ResponseCost.reservePairs(call.memory(), matrix))
        .thenApply(
            matrix ->
                Points.SearchMatrixPairsResponse.newBuilder()
                    .setResult(Gathered.pairs(matrix))
                    .setTime(call.seconds())
                    .build());
  }

  private CompletionStage<Points.SearchMatrixOffsetsResponse> offsets(
      Call<Points.SearchMatrixPoints> call) {
    return matrix(call)
        .thenApply(matrix -> ResponseCost.reserveOffsets(call.memory(), matrix))
        .thenApply(
            matrix ->
                Points.SearchMatrixOffsetsResponse.newBuilder()
                    .setResult(Gathered.offsets(matrix))
                    .setTime(call.seconds())
                    .build());
  }

  private CompletionStage<DistanceMatrix> matrix(Call<Points.SearchMatrixPoints> call) {
    var m = call.message();
    GatherRules.matrix(m);
    return points.matrix(m.getCollectionName(), Gathered.matrix(m), Options.read(call));
  }
}
