package io.sampo.grpc.services;

import com.google.protobuf.Message;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.collections.CollectionsApi;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.CollectionRequestValidator;
import io.sampo.grpc.mapping.DecodedUpsertRequest;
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
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The methods of {@code qdrant.Points} that write, get, scroll and count points, and manage payload
 * indexes and named vectors.
 */
public final class PointsService {
  private final CollectionsApi collections;
  private final PointsApi points;

  private PointsService(CollectionsApi collections, PointsApi points) {
    this.collections = collections;
    this.points = points;
  }

  /** Returns the methods. They admit tenant tokens, which {@code points} must restrict. */
  public static List<GrpcMethod> methods(CollectionsApi collections, PointsApi points) {
    var service = new PointsService(collections, points);
    return List.of(
        new GrpcMethod.Unary<>(
            PointsGrpc.getUpsertMethod().getFullMethodName(),
            RequiredAccess.CHANGE_POINTS,
            Points.UpsertPoints.getDefaultInstance(),
            DecodedUpsertRequest::parse,
            UpsertDecoder::tryDecode,
            upsert -> Optional.of(upsert.rest().getCollectionName()),
            service::upsert),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS, PointsGrpc.getDeleteMethod(), service::delete),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS,
            PointsGrpc.getUpdateVectorsMethod(),
            service::updateVectors),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS,
            PointsGrpc.getDeleteVectorsMethod(),
            service::deleteVectors),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS, PointsGrpc.getSetPayloadMethod(), service::setPayload),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS,
            PointsGrpc.getOverwritePayloadMethod(),
            service::overwritePayload),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS,
            PointsGrpc.getDeletePayloadMethod(),
            service::deletePayload),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS,
            PointsGrpc.getClearPayloadMethod(),
            service::clearPayload),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_POINTS, PointsGrpc.getUpdateBatchMethod(), service::updateBatch),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_COLLECTION,
            PointsGrpc.getCreateFieldIndexMethod(),
            service::createFieldIndex),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_COLLECTION,
            PointsGrpc.getDeleteFieldIndexMethod(),
            service::deleteFieldIndex),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_COLLECTION,
            PointsGrpc.getCreateVectorNameMethod(),
            service::createVectorName),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_COLLECTION,
            PointsGrpc.getDeleteVectorNameMethod(),
            service::deleteVectorName),
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, PointsGrpc.getGetMethod(), service::get),
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, PointsGrpc.getScrollMethod(), service::scroll),
        GrpcMethod.unary(RequiredAccess.READ_SCOPED, PointsGrpc.getCountMethod(), service::count));
  }

  private CompletionStage<PointsOperationResponse> upsert(Call<DecodedUpsertRequest> call) {
    var m = call.message().rest();
    PointRequestValidator.filtered(
        m.getCollectionName(), "update_filter", m.hasUpdateFilter(), m.getUpdateFilter());
    return update(call.withMessage(m), m.getCollectionName(), UpdateMapper.upsert(call.message()));
  }

  private CompletionStage<PointsOperationResponse> delete(Call<Points.DeletePoints> call) {
    var m = call.message();
    PointRequestValidator.selected(m.getCollectionName(), "points", m.getPoints());
    return update(call, m.getCollectionName(), UpdateMapper.delete(m));
  }

  private CompletionStage<PointsOperationResponse> updateVectors(
      Call<Points.UpdatePointVectors> call) {
    var m = call.message();
    PointRequestValidator.updateVectors(m);
    return update(call, m.getCollectionName(), UpdateMapper.updateVectors(m));
  }

  private CompletionStage<PointsOperationResponse> deleteVectors(
      Call<Points.DeletePointVectors> call) {
    var m = call.message();
    PointRequestValidator.deleteVectors(m);
    return update(call, m.getCollectionName(), UpdateMapper.deleteVectors(m));
  }

  private CompletionStage<PointsOperationResponse> setPayload(Call<Points.SetPayloadPoints> call) {
    var m = call.message();
    PointRequestValidator.selected(m.getCollectionName(), "points_selector", m.getPointsSelector());
    return update(call, m.getCollectionName(), UpdateMapper.setPayload(m));
  }

  private CompletionStage<PointsOperationResponse> overwritePayload(
      Call<Points.SetPayloadPoints> call) {
    var m = call.message();
    PointRequestValidator.selected(m.getCollectionName(), "points_selector", m.getPointsSelector());
    return update(call, m.getCollectionName(), UpdateMapper.overwritePayload(m));
  }

  private CompletionStage<PointsOperationResponse> deletePayload(
      Call<Points.DeletePayloadPoints> call) {
    var m = call.message();
    PointRequestValidator.selected(m.getCollectionName(), "points_selector", m.getPointsSelector());
    return update(call, m.getCollectionName(), UpdateMapper.deletePayload(m));
  }

  private CompletionStage<PointsOperationResponse> clearPayload(
      Call<Points.ClearPayloadPoints> call) {
    var m = call.message();
    PointRequestValidator.selected(m.getCollectionName(), "points", m.getPoints());
    return update(call, m.getCollectionName(), UpdateMapper.clearPayload(m));
  }

  private CompletionStage<Points.UpdateBatchResponse> updateBatch(
      Call<Points.UpdateBatchPoints> call) {
    var m = call.message();
    PointRequestValidator.updateBatch(m);
    var updates = UpdateMapper.batch(m);
    updates.forEach(call.audit()::add);
    return points
        .updateBatch(m.getCollectionName(), updates, RequestOptionsMapper.update(call))
        .thenApply(results ->
            Points.UpdateBatchResponse.newBuilder()
                .addAllResult(results.stream().map(ResultMapper::update).toList())
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<PointsOperationResponse> createFieldIndex(
      Call<Points.CreateFieldIndexCollection> call) {
    var m = call.message();
    CollectionRequestValidator.createFieldIndex(m);
    return changed(
        call,
        collections.createFieldIndex(
            m.getCollectionName(),
            JsonPathMapper.path(m.getFieldName()),
            PayloadIndexMapper.schema(m),
            RequestOptionsMapper.write(call)));
  }

  private CompletionStage<PointsOperationResponse> deleteFieldIndex(
      Call<Points.DeleteFieldIndexCollection> call) {
    var m = call.message();
    PointRequestValidator.collectionName(m.getCollectionName());
    return changed(
        call,
        collections.deleteFieldIndex(
            m.getCollectionName(),
            JsonPathMapper.path(m.getFieldName()),
            RequestOptionsMapper.write(call)));
  }

  private CompletionStage<PointsOperationResponse> createVectorName(
      Call<Points.CreateVectorNameRequest> call) {
    var m = call.message();
    CollectionRequestValidator.createVectorName(m);
    return changed(
        call,
        collections.createVectorName(
            m.getCollectionName(),
            m.getVectorName(),
            VectorConfigMapper.newVector(m),
            RequestOptionsMapper.write(call)));
  }

  private CompletionStage<PointsOperationResponse> deleteVectorName(
      Call<Points.DeleteVectorNameRequest> call) {
    var m = call.message();
    PointRequestValidator.collectionName(m.getCollectionName());
    return changed(
        call,
        collections.deleteVectorName(
            m.getCollectionName(), m.getVectorName(), RequestOptionsMapper.write(call)));
  }

  private CompletionStage<PointsOperationResponse> update(
      Call<? extends Message> call, String collection, UpdateRequest operation) {
    call.audit().add(operation);
    return changed(call, points.update(collection, operation, RequestOptionsMapper.update(call)));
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
    var m = call.message();
    PointRequestValidator.read(m);
    return points
        .read(m.getCollectionName(), ReadRequestMapper.retrieve(m), RequestOptionsMapper.read(call))
        .thenApply(records ->
            VectorOutputFormat.ofRecords(
                call,
                records,
                form ->
                    Points.GetResponse.newBuilder()
                        .addAllResult(ResultMapper.records(records, form))
                        .setTime(call.seconds())
                        .build()));
  }

  private CompletionStage<Points.ScrollResponse> scroll(Call<Points.ScrollPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return points
        .read(m.getCollectionName(), ReadRequestMapper.scroll(m), RequestOptionsMapper.read(call))
        .thenApply(page ->
            VectorOutputFormat.ofRecords(
                call,
                page.points(),
                form -> ResultMapper.page(page, form).setTime(call.seconds()).build()));
  }

  private CompletionStage<Points.CountResponse> count(Call<Points.CountPoints> call) {
    var m = call.message();
    PointRequestValidator.read(m);
    return points
        .read(m.getCollectionName(), ReadRequestMapper.count(m), RequestOptionsMapper.read(call))
        .thenApply(count ->
            Points.CountResponse.newBuilder()
                .setResult(Points.CountResult.newBuilder().setCount(count))
                .setTime(call.seconds())
                .build());
  }
}
