package io.sampo.node.warmup;

import io.sampo.cluster.api.requests.RequestKind;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;

/** Counts the requests that clients have sent to the public REST and gRPC servers since startup. */
public record ClientRequestCounts(ResponseMetricsRecorder rest, ResponseMetricsRecorder grpc) {
  /**
   * The minimum fraction of warm-up searches sent over each API (REST and gRPC), even if no client
   * has used that API.
   */
  private static final double MIN_SHARE = 0.08;

  long searches() {
    return rest.count(RequestKind.QUERY) + grpc.count(RequestKind.QUERY);
  }

  long updates() {
    return rest.count(RequestKind.UPDATE) + grpc.count(RequestKind.UPDATE);
  }

  /**
   * Estimates the fraction of future searches that will use gRPC. Returns 0.5 before any client has
   * searched or written.
   */
  double grpcShare() {
    long calls = grpc.count(RequestKind.QUERY) + grpc.count(RequestKind.UPDATE);
    return Math.clamp((calls + 1.0) / (searches() + updates() + 2), MIN_SHARE, 1 - MIN_SHARE);
  }
}
