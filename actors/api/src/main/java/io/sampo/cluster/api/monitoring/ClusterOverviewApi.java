package io.sampo.cluster.api.monitoring;

import io.sampo.cluster.api.access.Rights;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Provides the cluster overview, recent events and request statistics. The calls are cheap enough
 * for polling, and also work on a standalone node. Thread-safe.
 */
public interface ClusterOverviewApi {
  /**
   * Returns the peers and replicas that a client may see. Peers that do not respond in time have no
   * statistics.
   */
  CompletionStage<ClusterOverview> overview(Rights rights);

  /** Returns the latest events that this peer has observed, newest first. */
  List<ClusterEvent> events();

  /** Returns the recent request statistics of all peers by time interval, oldest first. */
  CompletionStage<RequestRates> history();
}
