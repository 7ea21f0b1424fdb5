package io.sampo.grpc.services;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.points.DistanceMatrix;
import io.sampo.cluster.api.points.GroupRequest;
import io.sampo.cluster.api.points.LegacyQueryValidator;
import io.sampo.cluster.api.points.PointGroup;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.QueryBatchRequest;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.QueryResult;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.AggregationMapper;
import io.sampo.grpc.mapping.LegacyQueryMapper;
import io.sampo.grpc.mapping.PointRequestValidator;
import io.sampo.grpc.mapping.QueryMapper;
import io.sampo.grpc.mapping.RequestOptionsMapper;
import io.sampo.grpc.mapping.ResponseHeapEstimator;
import io.sampo.grpc.mapping.ResultMapper;
import io.sampo.grpc.mapping.VectorOutputFormat;
import io.sampo.proto.Points;
import io.sampo.proto.PointsGrpc;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The methods of {@code qdrant.Points} that search, group, facet and compute distance matrices. */
public final class QueryService {
  private final PointsApi points;

  private QueryService(PointsApi points) {
    this.points = points;
  }

  /** Returns the methods. They admit tenant tokens, which {@code points} must restrict. */
  public static List<GrpcMethod> methods(PointsApi points) {
    var service = new QueryService(points);
    return List.of(
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, PointsGrpc.getQueryMethod(), service::query),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getQueryBatchMethod(), service::queryBatch),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getQueryGroupsMethod(), service::queryGroups),
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, PointsGrpc.getSearchMethod(), service::search),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getSearchBatchMethod(), service::searchBatch),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getSearchGroupsMethod(), service::searchGroups),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getRecommendMethod(), service::recommend),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            PointsGrpc.getRecommendBatchMethod(),
            service::recommendBatch),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            PointsGrpc.getRecommendGroupsMethod(),
            service::recommendGroups),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getDiscoverMethod(), service::discover),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            PointsGrpc.getDiscoverBatchMethod(),
            service::discoverBatch),
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, PointsGrpc.getFacetMethod(), service::facet),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED, PointsGrpc.getSearchMatrixPairsMethod(), service::pairs),
        GrpcMethod.unary(
            RequiredAccess.READ_SCOPED,
            PointsGrpc.getSearchMatrixOffsetsMethod(),
            service::offsets));
  }

  private static <S extends PointRead.Search<?>> S checkLegacy(Call<?> call, S request) {
    return LegacyQueryValidator.check(request, call.rights());
  }

  // Single queries.

  private CompletionStage<Points.QueryResponse> query(Call<Points.QueryPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return hits(
        call,
        m.getCollectionName(),
        QueryMapper.query(m),
        hits ->
            Points.QueryResponse.newBuilder().addAllResult(hits).setTime(call.seconds()).build());
  }

  private CompletionStage<Points.SearchResponse> search(Call<Points.SearchPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return hits(
        call,
        m.getCollectionName(),
        QueryMapper.search(m),
        hits ->
            Points.SearchResponse.newBuilder().addAllResult(hits).setTime(call.seconds()).build());
  }

  private CompletionStage<Points.RecommendResponse> recommend(Call<Points.RecommendPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return hits(
        call,
        m.getCollectionName(),
        checkLegacy(call, LegacyQueryMapper.recommend(m)),
        hits ->
            Points.RecommendResponse.newBuilder()
                .addAllResult(hits)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.DiscoverResponse> discover(Call<Points.DiscoverPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return hits(
        call,
        m.getCollectionName(),
        checkLegacy(call, LegacyQueryMapper.discover(m)),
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
      Function<List<Points.ScoredPoint>, A> buildResponse) {
    return points
        .read(collection, query, RequestOptionsMapper.read(call))
        .thenApply(hits ->
            VectorOutputFormat.ofHits(
                call, hits, form -> buildResponse.apply(ResultMapper.hits(hits, form))));
  }

  // Batch queries.

  private CompletionStage<Points.QueryBatchResponse> queryBatch(
      Call<Points.QueryBatchPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return batch(
        call,
        m.getCollectionName(),
        QueryMapper.batch(m),
        results ->
            Points.QueryBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.SearchBatchResponse> searchBatch(
      Call<Points.SearchBatchPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return batch(
        call,
        m.getCollectionName(),
        new QueryBatchRequest(m.getSearchPointsList().stream().map(QueryMapper::search).toList()),
        results ->
            Points.SearchBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.RecommendBatchResponse> recommendBatch(
      Call<Points.RecommendBatchPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return batch(
        call,
        m.getCollectionName(),
        checkLegacy(
            call,
            new QueryBatchRequest(
                m.getRecommendPointsList().stream().map(LegacyQueryMapper::recommend).toList())),
        results ->
            Points.RecommendBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.DiscoverBatchResponse> discoverBatch(
      Call<Points.DiscoverBatchPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return batch(
        call,
        m.getCollectionName(),
        checkLegacy(
            call,
            new QueryBatchRequest(
                m.getDiscoverPointsList().stream().map(LegacyQueryMapper::discover).toList())),
        results ->
            Points.DiscoverBatchResponse.newBuilder()
                .addAllResult(results)
                .setTime(call.seconds())
                .build());
  }

  private <A extends MessageLite> CompletionStage<A> batch(
      Call<? extends Message> call,
      String collection,
      QueryBatchRequest queries,
      Function<List<Points.BatchResult>, A> buildResponse) {
    return points
        .read(collection, queries, RequestOptionsMapper.read(call))
        .thenApply(batch ->
            VectorOutputFormat.ofBatch(
                call,
                batch.items().stream().map(QueryResult::hits).toList(),
                form -> buildResponse.apply(ResultMapper.batch(batch.items(), form))));
  }

  // Grouped queries.

  private CompletionStage<Points.QueryGroupsResponse> queryGroups(
      Call<Points.QueryPointGroups> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return groups(
        call,
        m.getCollectionName(),
        AggregationMapper.groups(m),
        result ->
            Points.QueryGroupsResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.SearchGroupsResponse> searchGroups(
      Call<Points.SearchPointGroups> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return groups(
        call,
        m.getCollectionName(),
        AggregationMapper.groups(m),
        result ->
            Points.SearchGroupsResponse.newBuilder()
                .setResult(result)
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.RecommendGroupsResponse> recommendGroups(
      Call<Points.RecommendPointGroups> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return groups(
        call,
        m.getCollectionName(),
        checkLegacy(call, AggregationMapper.groups(m)),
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
      Function<Points.GroupsResult, A> buildResponse) {
    return points
        .read(collection, request, RequestOptionsMapper.read(call))
        .thenApply(result -> {
          var groups = result.items();
          ResponseHeapEstimator.reserveGroups(call.memory(), groups);
          return VectorOutputFormat.ofBatch(
              call,
              groups.stream().map(PointGroup::hits).toList(),
              form -> buildResponse.apply(AggregationMapper.groups(groups, form)));
        });
  }

  // Facets and distance matrices.

  private CompletionStage<Points.FacetResponse> facet(Call<Points.FacetCounts> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return points
        .read(m.getCollectionName(), AggregationMapper.facet(m), RequestOptionsMapper.read(call))
        .thenApply(hits -> ResponseHeapEstimator.reserveFacet(call.memory(), hits))
        .thenApply(hits ->
            Points.FacetResponse.newBuilder()
                .addAllHits(hits.stream().map(AggregationMapper::facet).toList())
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.SearchMatrixPairsResponse> pairs(
      Call<Points.SearchMatrixPoints> call) {
    return matrix(call)
        .thenApply(matrix -> ResponseHeapEstimator.reservePairs(call.memory(), matrix))
        .thenApply(matrix ->
            Points.SearchMatrixPairsResponse.newBuilder()
                .setResult(AggregationMapper.pairs(matrix))
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<Points.SearchMatrixOffsetsResponse> offsets(
      Call<Points.SearchMatrixPoints> call) {
    return matrix(call)
        .thenApply(matrix -> ResponseHeapEstimator.reserveOffsets(call.memory(), matrix))
        .thenApply(matrix ->
            Points.SearchMatrixOffsetsResponse.newBuilder()
                .setResult(AggregationMapper.offsets(matrix))
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<DistanceMatrix> matrix(Call<Points.SearchMatrixPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return points.read(
        m.getCollectionName(), AggregationMapper.matrix(m), RequestOptionsMapper.read(call));
  }
}
