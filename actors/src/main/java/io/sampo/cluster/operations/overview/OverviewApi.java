package io.sampo.cluster.operations.overview;

import io.sampo.cluster.operations.diagnostics.ClusterResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Reports on the whole cluster that are cheap enough to poll. Thread-safe; works standalone. */
public interface OverviewApi {
  /** Returns all peers and replicas. Peers that do not respond in time have no statistics. */
  CompletionStage<ClusterOverview> overview();

  /** Returns the latest events that this peer has observed, newest first. */
  List<ClusterEvent> events();

  /** Returns the recent request statistics of all peers by time interval, oldest first. */
  CompletionStage<ClusterResult<RequestIntervalStats>> history();
}
