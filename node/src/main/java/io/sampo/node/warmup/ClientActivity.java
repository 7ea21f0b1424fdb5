package io.sampo.node.warmup;

import io.sampo.cluster.operations.telemetry.RequestKind;
import io.sampo.cluster.operations.telemetry.ResponseRecorder;

/** What clients have requested from the node's public servers since its start. */
public record ClientActivity(ResponseRecorder rest, ResponseRecorder grpc) {
  /** The least share of the warm-up that an API gets, even if no client has used it. */
  private static final double MIN_SHARE = 0.08;

  long searches() {
    return rest.count(RequestKind.QUERY) + grpc.count(RequestKind.QUERY);
  }

  long updates() {
    return rest.count(RequestKind.UPDATE) + grpc.count(RequestKind.UPDATE);
  }

  /** Estimates which fraction of future searches will use gRPC; a half without any evidence. */
  double grpcShare() {
    long calls = grpc.count(RequestKind.QUERY) + grpc.count(RequestKind.UPDATE);
    return Math.clamp((calls + 1.0) / (searches() + updates() + 2), MIN_SHARE, 1 - MIN_SHARE);
  }
}
