package io.sampo.grpc.services;

import static io.sampo.cluster.api.access.RequiredAccess.CHANGE_COLLECTION;
import static io.sampo.cluster.api.access.RequiredAccess.CHANGE_POINTS;
import static io.sampo.cluster.api.access.RequiredAccess.READ_SCOPED;
import static io.sampo.grpc.services.MethodResponses.method;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.DecodedUpsertRequest;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.CollectionRequestValidator;
import io.sampo.grpc.mapping.JsonPathMapper;
import io.sampo.grpc.mapping.PayloadIndexMapper;
import io.sampo.grpc.mapping.PointRequestValidator;
import io.sampo.grpc.mapping.ReadRequestMapper;
import io.sampo.grpc.mapping.RequestOptionsMapper;
import io.sampo.grpc.mapping.ResultMapper;
import io.sampo.grpc.mapping.UpdateMapper;
import io.sampo.grpc.mapping.UpsertDecoder;
import io.sampo.grpc.mapping.VectorConfigMapper;
import io.sampo.grpc.mapping.VectorOutputFormat;
import io.sampo.proto.Points;
import io.sampo.proto.Points.PointsOperationResponse;
import io.sampo.proto.PointsGrpc;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The methods of {@code qdrant.Points} that write, get, scroll and count points, and manage payload
 * indexes and named vectors.
 */
public record PointsService(CollectionsApi collections, PointsApi points) {

  /** Returns the methods. They admit tenant tokens, which {@code points} must restrict. */
  public List<GrpcMethod> methods() {
    return List.of(
        new GrpcMethod.Unary<>(
            PointsGrpc.getUpsertMethod().getFullMethodName(),
            CHANGE_POINTS,
            Points.UpsertPoints.getDefaultInstance(),
            DecodedUpsertRequest::parse,
            UpsertDecoder::tryDecode,
            this::upsert),
        update(PointsGrpc.getDeleteMethod(), UpdateMapper::delete),
        update(PointsGrpc.getUpdateVectorsMethod(), UpdateMapper::updateVectors),
        update(PointsGrpc.getDeleteVectorsMethod(), UpdateMapper::deleteVectors),
        update(PointsGrpc.getSetPayloadMethod(), UpdateMapper::setPayload),
        update(PointsGrpc.getOverwritePayloadMethod(), UpdateMapper::overwritePayload),
        update(PointsGrpc.getDeletePayloadMethod(), UpdateMapper::deletePayload),
        update(PointsGrpc.getClearPayloadMethod(), UpdateMapper::clearPayload),
        method(CHANGE_POINTS, PointsGrpc.getUpdateBatchMethod(), this::updateBatch),
        change(CHANGE_COLLECTION, PointsGrpc.getCreateFieldIndexMethod(), this::createFieldIndex),
        change(CHANGE_COLLECTION, PointsGrpc.getDeleteFieldIndexMethod(), this::deleteFieldIndex),
        change(CHANGE_COLLECTION, PointsGrpc.getCreateVectorNameMethod(), this::createVectorName),
        change(CHANGE_COLLECTION, PointsGrpc.getDeleteVectorNameMethod(), this::deleteVectorName),
        GrpcMethod.unary(READ_SCOPED, PointsGrpc.getGetMethod(), this::get),
        GrpcMethod.unary(READ_SCOPED, PointsGrpc.getScrollMethod(), this::scroll),
        method(READ_SCOPED, PointsGrpc.getCountMethod(), this::count));
  }

  private CompletionStage<PointsOperationResponse> upsert(Call<DecodedUpsertRequest> call) {
    var upsert = call.message();
    return changed(call, update(call, upsert.rest(), _ -> UpdateMapper.upsert(upsert)));
  }

  private <Q extends Message> GrpcMethod update(
      MethodDescriptor<Q, PointsOperationResponse> method,
      Function<Message, UpdateRequest> mapper) {
    return change(CHANGE_POINTS, method, call -> update(call, call.message(), mapper));
  }

  private CompletionStage<UpdateResult> update(
      Call<?> call, Message message, Function<Message, UpdateRequest> mapper) {
    PointRequestValidator.update(message);
    var update = mapper.apply(message);
    call.audit().add(update);
    return points.update(
        call.collection(), update, RequestOptionsMapper.update(message, call.context()));
  }

  private CompletionStage<List<Points.UpdateResult>> updateBatch(
      Call<Points.UpdateBatchPoints> call) {
    PointRequestValidator.update(call.message());
    var updates = UpdateMapper.batch(call.message());
    updates.forEach(call.audit()::add);
    return points
        .updateBatch(
            call.collection(), updates, RequestOptionsMapper.update(call.message(), call.context()))
        .thenApply(results -> results.stream().map(ResultMapper::update).toList());
  }

  private CompletionStage<UpdateResult> createFieldIndex(
      Call<Points.CreateFieldIndexCollection> call) {
    CollectionRequestValidator.createFieldIndex(call.message());
    var field = JsonPathMapper.path(call.message().getFieldName());
    var schema = PayloadIndexMapper.schema(call.message());
    return collections.createFieldIndex(
        call.collection(), field, schema, RequestOptionsMapper.write(call));
  }

  private CompletionStage<UpdateResult> deleteFieldIndex(
      Call<Points.DeleteFieldIndexCollection> call) {
    var name = PointRequestValidator.collectionName(call);
    var field = JsonPathMapper.path(call.message().getFieldName());
    return collections.deleteFieldIndex(name, field, RequestOptionsMapper.write(call));
  }

  private CompletionStage<UpdateResult> createVectorName(
      Call<Points.CreateVectorNameRequest> call) {
    CollectionRequestValidator.createVectorName(call.message());
    var vector = VectorConfigMapper.newVector(call.message());
    return collections.createVectorName(
        call.collection(),
        call.message().getVectorName(),
        vector,
        RequestOptionsMapper.write(call));
  }

  private CompletionStage<UpdateResult> deleteVectorName(
      Call<Points.DeleteVectorNameRequest> call) {
    var name = PointRequestValidator.collectionName(call);
    return collections.deleteVectorName(
        name, call.message().getVectorName(), RequestOptionsMapper.write(call));
  }

  private static <Q extends Message> GrpcMethod change(
      RequiredAccess access,
      MethodDescriptor<Q, PointsOperationResponse> method,
      Function<Call<Q>, CompletionStage<UpdateResult>> handler) {
    return GrpcMethod.unary(access, method, call -> changed(call, handler.apply(call)));
  }

  /** Builds an update's response. Its {@code usage} is empty unless usage reporting is on. */
  private static CompletionStage<PointsOperationResponse> changed(
      Call<?> call, CompletionStage<UpdateResult> change) {
    return change.thenApply(result ->
        PointsOperationResponse.newBuilder()
            .setResult(ResultMapper.update(result))
            .setTime(call.seconds())
            .setUsage(Points.Usage.getDefaultInstance())
            .build());
  }

  private CompletionStage<Points.GetResponse> get(Call<Points.GetPoints> call) {
    return QueryService.read(points, call, _ -> ReadRequestMapper.retrieve(call.message()))
        .thenApply(records ->
            VectorOutputFormat.ofRecords(
                call,
                records,
                form ->
                    MethodResponses.of(
                        PointsGrpc.getGetMethod(), call, ResultMapper.records(records, form))));
  }

  private CompletionStage<Points.ScrollResponse> scroll(Call<Points.ScrollPoints> call) {
    return QueryService.read(points, call, _ -> ReadRequestMapper.scroll(call.message()))
        .thenApply(page ->
            VectorOutputFormat.ofRecords(
                call,
                page.points(),
                form -> ResultMapper.page(page, form).setTime(call.seconds()).build()));
  }

  private CompletionStage<Points.CountResult> count(Call<Points.CountPoints> call) {
    return QueryService.read(points, call, _ -> ReadRequestMapper.count(call.message()))
        .thenApply(count -> Points.CountResult.newBuilder().setCount(count).build());
  }
}
