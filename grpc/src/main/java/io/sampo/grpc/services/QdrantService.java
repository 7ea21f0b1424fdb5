package io.sampo.grpc.services;

import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.call.GrpcMethod;
import io.sampo.proto.QdrantGrpc;
import io.sampo.proto.QdrantOuterClass.HealthCheckReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The {@code qdrant.Qdrant} service, which reports the server's name and version. */
public final class QdrantService {
  private QdrantService() {}

  /**
   * Returns the HealthCheck method.
   *
   * @param version the Qdrant API version, which clients check
   * @param commit the 40-digit commit hash
   */
  public static List<GrpcMethod> methods(String title, String version, String commit) {
    var reply =
        HealthCheckReply.newBuilder().setTitle(title).setVersion(version).setCommit(commit).build();
    return List.of(
        GrpcMethod.unary(
            RequiredAccess.OPEN,
            QdrantGrpc.getHealthCheckMethod(),
            _ -> CompletableFuture.completedFuture(reply)));
  }
}
