package io.sampo.grpc.services;

import static io.sampo.cluster.api.access.RequiredAccess.READ_SCOPED;
import static io.sampo.grpc.services.MethodResponses.method;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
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
import io.sampo.grpc.mapping.PointRequestValidator;
import io.sampo.grpc.mapping.QueryMapper;
import io.sampo.grpc.mapping.RequestOptionsMapper;
import io.sampo.grpc.mapping.ResponseHeapEstimator;
import io.sampo.grpc.mapping.ResultMapper;
import io.sampo.proto.Points;
import io.sampo.proto.PointsGrpc;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The methods of {@code qdrant.Points} that search, group, facet and compute distance matrices. */
public record QueryService(PointsApi points) {

  /** Returns the methods. They admit tenant tokens, which {@code points} must restrict. */
  public List<GrpcMethod> methods() {
    return List.of(
        hits(PointsGrpc.getQueryMethod(), call -> QueryMapper.query(call.message())),
        batch(PointsGrpc.getQueryBatchMethod(), call -> QueryMapper.batch(call.message())),
        groups(PointsGrpc.getQueryGroupsMethod(), call -> AggregationMapper.groups(call.message())),
        hits(PointsGrpc.getSearchMethod(), call -> QueryMapper.search(call.message())),
        batch(
            PointsGrpc.getSearchBatchMethod(),
            call -> each(call.message().getSearchPointsList(), QueryMapper::search)),
        groups(
            PointsGrpc.getSearchGroupsMethod(), call -> AggregationMapper.groups(call.message())),
        hits(PointsGrpc.getRecommendMethod(), legacy(QueryMapper::recommend)),
        batch(
            PointsGrpc.getRecommendBatchMethod(),
            legacy(batch -> each(batch.getRecommendPointsList(), QueryMapper::recommend))),
        groups(PointsGrpc.getRecommendGroupsMethod(), legacy(AggregationMapper::groups)),
        hits(PointsGrpc.getDiscoverMethod(), legacy(QueryMapper::discover)),
        batch(
            PointsGrpc.getDiscoverBatchMethod(),
            legacy(batch -> each(batch.getDiscoverPointsList(), QueryMapper::discover))),
        method(READ_SCOPED, PointsGrpc.getFacetMethod(), this::facet),
        method(READ_SCOPED, PointsGrpc.getSearchMatrixPairsMethod(), this::pairs),
        method(READ_SCOPED, PointsGrpc.getSearchMatrixOffsetsMethod(), this::offsets));
  }

  /** Validates a call's request, maps it, and runs it. */
  static <Q extends Message, R> CompletionStage<R> read(
      PointsApi points, Call<Q> call, Function<Call<Q>, ? extends PointRead<R>> mapper) {
    PointRequestValidator.read(call.message());
    return points.read(call.collection(), mapper.apply(call), RequestOptionsMapper.read(call));
  }

  private static <Q, S extends PointRead.Search<?>> Function<Call<Q>, S> legacy(
      Function<Q, S> mapper) {
    return call -> LegacyQueryValidator.check(mapper.apply(call.message()), call.rights());
  }

  private static <Q> QueryBatchRequest each(List<Q> requests, Function<Q, QueryRequest> mapper) {
    return new QueryBatchRequest(requests.stream().map(mapper).toList());
  }

  private <Q extends Message, A extends Message> GrpcMethod hits(
      MethodDescriptor<Q, A> method, Function<Call<Q>, QueryRequest> mapper) {
    return GrpcMethod.unary(
        READ_SCOPED,
        method,
        call ->
            read(points, call, mapper)
                .thenApply(hits ->
                    MethodResponses.ofHits(
                        method, call, List.of(hits), form -> ResultMapper.hits(hits, form))));
  }

  private <Q extends Message, A extends Message> GrpcMethod batch(
      MethodDescriptor<Q, A> method, Function<Call<Q>, QueryBatchRequest> mapper) {
    return GrpcMethod.unary(
        READ_SCOPED,
        method,
        call ->
            read(points, call, mapper)
                .thenApply(batch -> {
                  var hits = batch.items().stream().map(QueryResult::hits).toList();
                  return MethodResponses.ofHits(
                      method, call, hits, form -> ResultMapper.batch(batch.items(), form));
                }));
  }

  private <Q extends Message, A extends Message> GrpcMethod groups(
      MethodDescriptor<Q, A> method, Function<Call<Q>, GroupRequest> mapper) {
    return GrpcMethod.unary(
        READ_SCOPED,
        method,
        call ->
            read(points, call, mapper)
                .thenApply(page -> {
                  ResponseHeapEstimator.reserveGroups(call.memory(), page.items());
                  var hits = page.items().stream().map(PointGroup::hits).toList();
                  return MethodResponses.ofHits(
                      method, call, hits, form -> AggregationMapper.groups(page.items(), form));
                }));
  }

  private CompletionStage<List<Points.FacetHit>> facet(Call<Points.FacetCounts> call) {
    return read(points, call, _ -> AggregationMapper.facet(call.message()))
        .thenApply(hits -> ResponseHeapEstimator.reserveFacet(call.memory(), hits))
        .thenApply(hits -> hits.stream().map(AggregationMapper::facet).toList());
  }

  private CompletionStage<Points.SearchMatrixPairs> pairs(Call<Points.SearchMatrixPoints> call) {
    return read(points, call, _ -> AggregationMapper.matrix(call.message()))
        .thenApply(matrix -> ResponseHeapEstimator.reservePairs(call.memory(), matrix))
        .thenApply(AggregationMapper::pairs);
  }

  private CompletionStage<Points.SearchMatrixOffsets> offsets(
      Call<Points.SearchMatrixPoints> call) {
    return read(points, call, _ -> AggregationMapper.matrix(call.message()))
        .thenApply(matrix -> ResponseHeapEstimator.reserveOffsets(call.memory(), matrix))
        .thenApply(AggregationMapper::offsets);
  }
}
