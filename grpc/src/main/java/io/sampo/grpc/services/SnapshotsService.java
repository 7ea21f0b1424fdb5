package io.sampo.grpc.services;

import static io.sampo.cluster.api.access.RequiredAccess.CHANGE_COLLECTION;
import static io.sampo.cluster.api.access.RequiredAccess.INSPECT;
import static io.sampo.cluster.api.access.RequiredAccess.MANAGE;
import static io.sampo.cluster.api.access.RequiredAccess.READ_ALL;
import static io.sampo.grpc.services.MethodResponses.method;

import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotsApi;
import io.sampo.grpc.call.Call;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.grpc.mapping.PointRequestValidator;
import io.sampo.grpc.mapping.ProtoFields;
import io.sampo.proto.SnapshotsGrpc;
import io.sampo.proto.SnapshotsService.CreateSnapshotResponse;
import io.sampo.proto.SnapshotsService.DeleteSnapshotResponse;
import io.sampo.proto.SnapshotsService.SnapshotDescription;
import io.sampo.runtime.Futures;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@code qdrant.Snapshots} service. */
public record SnapshotsService(SnapshotsApi snapshots) {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotsService.class);
  private static final SnapshotScope NODE = new SnapshotScope.OfNode();

  public List<GrpcMethod> methods() {
    return List.of(
        GrpcMethod.unary(
            CHANGE_COLLECTION,
            SnapshotsGrpc.getCreateMethod(),
            call -> create(call, collection(call))),
        method(INSPECT, SnapshotsGrpc.getListMethod(), call -> list(collection(call))),
        GrpcMethod.unary(
            CHANGE_COLLECTION,
            SnapshotsGrpc.getDeleteMethod(),
            call -> delete(call, collection(call), call.message().getSnapshotName())),
        GrpcMethod.unary(MANAGE, SnapshotsGrpc.getCreateFullMethod(), call -> create(call, NODE)),
        method(READ_ALL, SnapshotsGrpc.getListFullMethod(), _ -> list(NODE)),
        GrpcMethod.unary(
            MANAGE,
            SnapshotsGrpc.getDeleteFullMethod(),
            call -> delete(call, NODE, call.message().getSnapshotName())));
  }

  private static SnapshotScope collection(Call<?> call) {
    return new SnapshotScope.OfCollection(PointRequestValidator.collectionName(call));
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

  private CompletionStage<List<SnapshotDescription>> list(SnapshotScope scope) {
    return snapshots
        .list(scope)
        .thenApply(all -> all.stream().map(SnapshotsService::description).toList());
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
    if (!Objects.equals(ProtoFields.get(call.message(), "wait", Boolean.class), false)) {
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
