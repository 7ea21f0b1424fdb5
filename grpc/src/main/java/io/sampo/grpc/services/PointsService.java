package io.sampo.grpc.services;

import com.google.protobuf.Message;
import io.sampo.cluster.access.Access;
import io.sampo.cluster.collection.api.CollectionsApi;
import io.sampo.cluster.collection.api.PointsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.Method;
import io.sampo.grpc.mapping.Answers;
import io.sampo.grpc.mapping.CollectionRules;
import io.sampo.grpc.mapping.FieldSchemas;
import io.sampo.grpc.mapping.Options;
import io.sampo.grpc.mapping.Paths;
import io.sampo.grpc.mapping.Reads;
import io.sampo.grpc.mapping.Rules;
import io.sampo.grpc.mapping.Updates;
import io.sampo.grpc.mapping.UpsertDecoder;
import io.sampo.grpc.mapping.UpsertMessage;
import io.sampo.grpc.mapping.VectorConfigs;
import io.sampo.grpc.mapping.VectorForm;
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

  public static List<Method> methods(CollectionsApi collections, PointsApi points) {
    var service = new PointsService(collections, points);
    return List.of(
        new Method.Unary<>(
            PointsGrpc.getUpsertMethod().getFullMethodName(),
            Access.CHANGE_POINTS,
            Points.UpsertPoints.getDefaultInstance(),
            UpsertMessage::parse,
            UpsertDecoder::tryDecode,
            upsert -> Optional.of(upsert.rest().getCollectionName()),
            service::upsert),
        Method.unary(Access.CHANGE_POINTS, PointsGrpc.getDeleteMethod(), service::delete),
        Method.unary(
            Access.CHANGE_POINTS, PointsGrpc.getUpdateVectorsMethod(), service::updateVectors),
        Method.unary(
            Access.CHANGE_POINTS, PointsGrpc.getDeleteVectorsMethod(), service::deleteVectors),
        Method.unary(Access.CHANGE_POINTS, PointsGrpc.getSetPayloadMethod(), service::setPayload),
        Method.unary(
            Access.CHANGE_POINTS,
            PointsGrpc.getOverwritePayloadMethod(),
            service::overwritePayload),
        Method.unary(
            Access.CHANGE_POINTS, PointsGrpc.getDeletePayloadMethod(), service::deletePayload),
        Method.unary(
            Access.CHANGE_POINTS, PointsGrpc.getClearPayloadMethod(), service::clearPayload),
        Method.unary(Access.CHANGE_POINTS, PointsGrpc.getUpdateBatchMethod(), service::updateBatch),
        Method.unary(
            Access.CHANGE_COLLECTION,
            PointsGrpc.getCreateFieldIndexMethod(),
            service::createFieldIndex),
        Method.unary(
            Access.CHANGE_COLLECTION,
            PointsGrpc.getDeleteFieldIndexMethod(),
            service::deleteFieldIndex),
        Method.unary(
            Access.CHANGE_COLLECTION,
            PointsGrpc.getCreateVectorNameMethod(),
            service::createVectorName),
        Method.unary(
            Access.CHANGE_COLLECTION,
            PointsGrpc.getDeleteVectorNameMethod(),
            service::deleteVectorName),
        Method.unary(Access.READ, PointsGrpc.getGetMethod(), service::get),
        Method.unary(Access.READ, PointsGrpc.getScrollMethod(), service::scroll),
        Method.unary(Access.READ, PointsGrpc.getCountMethod(), service::count));
  }

  private CompletionStage<PointsOperationResponse> upsert(Call<UpsertMessage> call) {
    var m = call.message().rest();
    Rules.filtered(
        m.getCollectionName(), "update_filter", m.hasUpdateFilter(), m.getUpdateFilter());
    return update(call.about(m), m.getCollectionName(), Updates.upsert(call.message()));
  }

  private CompletionStage<PointsOperationResponse> delete(Call<Points.DeletePoints> call) {
    var m = call.message();
    Rules.selected(m.getCollectionName(), "points", m.getPoints());
    return update(call, m.getCollectionName(), Updates.delete(m));
  }

  private CompletionStage<PointsOperationResponse> updateVectors(
      Call<Points.UpdatePointVectors> call) {
    var m = call.message();
    Rules.updateVectors(m);
    return update(call, m.getCollectionName(), Updates.updateVectors(m));
  }

  private CompletionStage<PointsOperationResponse> deleteVectors(
      Call<Points.DeletePointVectors> call) {
    var m = call.message();
    Rules.deleteVectors(m);
    return update(call, m.getCollectionName(), Updates.deleteVectors(m));
  }

  private CompletionStage<PointsOperationResponse> setPayload(Call<Points.SetPayloadPoints> call) {
    var m = call.message();
    Rules.selected(m.getCollectionName(), "points_selector", m.getPointsSelector());
    return update(call, m.getCollectionName(), Updates.setPayload(m));
  }

  private CompletionStage<PointsOperationResponse> overwritePayload(
      Call<Points.SetPayloadPoints> call) {
    var m = call.message();
    Rules.selected(m.getCollectionName(), "points_selector", m.getPointsSelector());
    return update(call, m.getCollectionName(), Updates.overwritePayload(m));
  }

  private CompletionStage<PointsOperationResponse> deletePayload(
      Call<Points.DeletePayloadPoints> call) {
    var m = call.message();
    Rules.selected(m.getCollectionName(), "points_selector", m.getPointsSelector());
    return update(call, m.getCollectionName(), Updates.deletePayload(m));
  }

  private CompletionStage<PointsOperationResponse> clearPayload(
      Call<Points.ClearPayloadPoints> call) {
    var m = call.message();
    Rules.selected(m.getCollectionName(), "points", m.getPoints());
    return update(call, m.getCollectionName(), Updates.clearPayload(m));
  }

  private CompletionStage<Points.UpdateBatchResponse> updateBatch(
      Call<Points.UpdateBatchPoints> call) {
    var m = call.message();
    Rules.updateBatch(m);
    return points
        .updateBatch(m.getCollectionName(), Updates.batch(m), Options.write(call))
        .thenApply(
            results ->
                Points.UpdateBatchResponse.newBuilder()
                    .addAllResult(results.stream().map(Answers::update).toList())
                    .setTime(call.seconds())
                    .build());
  }

  private CompletionStage<PointsOperationResponse> createFieldIndex(
      Call<Points.CreateFieldIndexCollection> call) {
    var m = call.message();
    CollectionRules.createFieldIndex(m);
    return changed(
        call,
        collections.createFieldIndex(
            m.getCollectionName(),
            Paths.path(m.getFieldName()),
            FieldSchemas.schema(m),
            Options.write(call)));
  }

  private CompletionStage<PointsOperationResponse> deleteFieldIndex(
      Call<Points.DeleteFieldIndexCollection> call) {
    var m = call.message();
    Rules.named(m.getCollectionName());
    return changed(
        call,
        collections.deleteFieldIndex(
            m.getCollectionName(), Paths.path(m.getFieldName()), Options.write(call)));
  }

  private CompletionStage<PointsOperationResponse> createVectorName(
      Call<Points.CreateVectorNameRequest> call) {
    var m = call.message();
    CollectionRules.createVectorName(m);
    return changed(
        call,
        collections.createVectorName(
            m.getCollectionName(),
            m.getVectorName(),
            VectorConfigs.newVector(m),
            Options.write(call)));
  }

  private CompletionStage<PointsOperationResponse> deleteVectorName(
      Call<Points.DeleteVectorNameRequest> call) {
    var m = call.message();
    Rules.named(m.getCollectionName());
    return changed(
        call,
        collections.deleteVectorName(
            m.getCollectionName(), m.getVectorName(), Options.write(call)));
  }

  private CompletionStage<PointsOperationResponse> update(
      Call<? extends Message> call, String collection, UpdateRequest operation) {
    return changed(call, points.update(collection, operation, Options.write(call)));
  }

  /**
   * Builds the response to a single update. Its {@code usage} is empty unless usage reporting is
   * on.
   */
  private static CompletionStage<PointsOperationResponse> changed(
      Call<?> call, CompletionStage<UpdateResult> change) {
    return change.thenApply(
        result ->
            PointsOperationResponse.newBuilder()
                .setResult(Answers.update(result))
                .setTime(call.seconds())
                .setUsage(Points.Usage.getDefaultInstance())
                .build());
  }

  private CompletionStage<Points.GetResponse> get(Call<Points.GetPoints> call) {
    var m = call.message();
    Rules.get(m);
    return points
        .retrieve(m.getCollectionName(), Reads.retrieve(m), Options.read(call))
        .thenApply(
            records ->
                VectorForm.ofRecords(
                    call,
                    records,
                    form ->
                        Points.GetResponse.newBuilder()
                            .addAllResult(Answers.records(records, form))
                            .setTime(call.seconds())
                            .build()));
  }

  private CompletionStage<Points.ScrollResponse> scroll(Call<Points.ScrollPoints> call) {
    var m = call.message();
    Rules.scroll(m);
    return points
        .scroll(m.getCollectionName(), Reads.scroll(m), Options.read(call))
        .thenApply(
            page ->
                VectorForm.ofRecords(
                    call,
                    page.points(),
                    form -> Answers.page(page, form).setTime(call.seconds()).build()));
  }

  private CompletionStage<Points.CountResponse> count(Call<Points.CountPoints> call) {
    var m = call.message();
    Rules.count(m);
    return points
        .count(m.getCollectionName(), Reads.count(m), Options.read(call))
        .thenApply(
            count ->
                Points.CountResponse.newBuilder()
                    .setResult(Points.CountResult.newBuilder().setCount(count))
                    .setTime(call.seconds())
                    .build());
  }
}
