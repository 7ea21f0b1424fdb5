package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogState;

/** The complete state of the Raft state machine. Immutable. */
public record ClusterState(
    CatalogState catalog,
    PeerRegistry peers,
    PekkoClusterGeneration formation,
    CoordinatorJournalState journal) {
  public static final ClusterState EMPTY =
      new ClusterState(
          CatalogState.EMPTY,
          PeerRegistry.NONE,
          PekkoClusterGeneration.NONE,
          CoordinatorJournalState.NONE);

  /** Returns the state of a peer that has joined but has not received the log yet. */
  public static ClusterState of(PeerRegistry peers) {
    return EMPTY.with(peers);
  }

  public ClusterState with(PeerRegistry changed) {
    return new ClusterState(catalog, changed, formation, journal);
  }

  ClusterState with(PekkoClusterGeneration changed) {
    return new ClusterState(catalog, peers, changed, journal);
  }

  ClusterState with(CoordinatorJournalState changed) {
    return new ClusterState(catalog, peers, formation, changed);
  }
}
