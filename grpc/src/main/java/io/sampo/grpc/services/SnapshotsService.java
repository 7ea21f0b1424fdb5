package io.sampo.grpc.services;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.PointRequestValidator;
import io.sampo.proto.SnapshotsGrpc;
import io.sampo.proto.SnapshotsService.CreateFullSnapshotRequest;
import io.sampo.proto.SnapshotsService.CreateSnapshotRequest;
import io.sampo.proto.SnapshotsService.CreateSnapshotResponse;
import io.sampo.proto.SnapshotsService.DeleteFullSnapshotRequest;
import io.sampo.proto.SnapshotsService.DeleteSnapshotRequest;
import io.sampo.proto.SnapshotsService.DeleteSnapshotResponse;
import io.sampo.proto.SnapshotsService.ListFullSnapshotsRequest;
import io.sampo.proto.SnapshotsService.ListSnapshotsRequest;
import io.sampo.proto.SnapshotsService.ListSnapshotsResponse;
import io.sampo.proto.SnapshotsService.SnapshotDescription;
import io.sampo.runtime.Futures;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code qdrant.Snapshots} service. */
public final class SnapshotsService {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotsService.class);

  private final SnapshotsApi snapshots;

  private SnapshotsService(SnapshotsApi snapshots) {
    this.snapshots = snapshots;
  }

  public static List<GrpcMethod> methods(SnapshotsApi snapshots) {
    var service = new SnapshotsService(snapshots);
    return List.of(
        GrpcMethod.unary(
            RequiredAccess.CHANGE_COLLECTION, SnapshotsGrpc.getCreateMethod(), service::create),
        GrpcMethod.unary(RequiredAccess.INSPECT, SnapshotsGrpc.getListMethod(), service::list),
        GrpcMethod.unary(
            RequiredAccess.CHANGE_COLLECTION, SnapshotsGrpc.getDeleteMethod(), service::delete),
        GrpcMethod.unary(
            RequiredAccess.MANAGE, SnapshotsGrpc.getCreateFullMethod(), service::createFull),
        GrpcMethod.unary(
            RequiredAccess.READ_ALL, SnapshotsGrpc.getListFullMethod(), service::listFull),
        GrpcMethod.unary(
            RequiredAccess.MANAGE, SnapshotsGrpc.getDeleteFullMethod(), service::deleteFull));
  }

  private CompletionStage<CreateSnapshotResponse> create(Call<CreateSnapshotRequest> call) {
    return create(call, collection(call.message().getCollectionName()));
  }

  private CompletionStage<ListSnapshotsResponse> list(Call<ListSnapshotsRequest> call) {
    return list(call, collection(call.message().getCollectionName()));
  }

  private CompletionStage<DeleteSnapshotResponse> delete(Call<DeleteSnapshotRequest> call) {
    return delete(
        call, collection(call.message().getCollectionName()), call.message().getSnapshotName());
  }

  private CompletionStage<CreateSnapshotResponse> createFull(Call<CreateFullSnapshotRequest> call) {
    return create(call, new SnapshotScope.OfNode());
  }

  private CompletionStage<ListSnapshotsResponse> listFull(Call<ListFullSnapshotsRequest> call) {
    return list(call, new SnapshotScope.OfNode());
  }

  private CompletionStage<DeleteSnapshotResponse> deleteFull(Call<DeleteFullSnapshotRequest> call) {
    return delete(call, new SnapshotScope.OfNode(), call.message().getSnapshotName());
  }

  private static SnapshotScope collection(String name) {
    PointRequestValidator.collectionName(name);
    return new SnapshotScope.OfCollection(name);
  }

  private CompletionStage<CreateSnapshotResponse> create(
      Call<? extends Message> call, SnapshotScope scope) {
    return awaited(call, snapshots.create(scope))
        .thenApply(created -> {
          var response = CreateSnapshotResponse.newBuilder().setTime(call.seconds());
          created.map(SnapshotsService::description).ifPresent(response::setSnapshotDescription);
          return response.build();
        });
  }

  private CompletionStage<ListSnapshotsResponse> list(Call<?> call, SnapshotScope scope) {
    return snapshots
        .list(scope)
        .thenApply(all ->
            ListSnapshotsResponse.newBuilder()
                .addAllSnapshotDescriptions(
                    all.stream().map(SnapshotsService::description).toList())
                .setTime(call.seconds())
                .build());
  }

  private CompletionStage<DeleteSnapshotResponse> delete(
      Call<? extends Message> call, SnapshotScope scope, String name) {
    return awaited(call, snapshots.delete(scope, name))
        .thenApply(_ -> DeleteSnapshotResponse.newBuilder().setTime(call.seconds()).build());
  }

  /**
   * Returns the result of {@code work}. If the request sets wait=false, returns empty at once. The
   * work then continues in the background, and any failure is logged.
   */
  private static <T> CompletionStage<Optional<T>> awaited(
      Call<? extends Message> call, CompletionStage<T> work) {
    var request = call.message();
    var wait = request.getDescriptorForType().findFieldByName("wait");
    if (!request.hasField(wait) || (Boolean) request.getField(wait)) {
      return work.thenApply(Optional::of);
    }
    work.whenComplete((_, failure) -> {
      if (failure != null) {
        LOG.warn("A background snapshot operation failed: {}", Futures.cause(failure).getMessage());
      }
    });
    return CompletableFuture.completedStage(Optional.empty());
  }

  /** Maps a snapshot's description. Its wall-clock creation time is sent as UTC, to match REST. */
  private static SnapshotDescription description(SnapshotEntry snapshot) {
    var description =
        SnapshotDescription.newBuilder()
            .setName(snapshot.name())
            .setCreationTime(
                Timestamp.newBuilder().setSeconds(snapshot.created().toEpochSecond(ZoneOffset.UTC)))
            .setSize(snapshot.sizeBytes());
    if (snapshot.checksum() != null) {
      description.setChecksum(snapshot.checksum());
    }
    return description.build();
  }
}
