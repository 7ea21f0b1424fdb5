package io.sampo.cluster.metadata;

import io.sampo.cluster.catalog.CatalogState;

/** The complete state of the Raft state machine. Immutable. */
public record ClusterState(
    CatalogState catalog, Peers peers, Formation formation, JournalHead journal) {
  public static final ClusterState EMPTY =
      new ClusterState(CatalogState.EMPTY, Peers.NONE, Formation.NONE, JournalHead.NONE);

  /** Returns the state of a peer that has joined but has not received the log yet. */
  public static ClusterState of(Peers peers) {
    return EMPTY.with(peers);
  }

  public ClusterState with(Peers changed) {
    return new ClusterState(catalog, changed, formation, journal);
  }

  ClusterState with(Formation changed) {
    return new ClusterState(catalog, peers, changed, journal);
  }

  ClusterState with(JournalHead changed) {
    return new ClusterState(catalog, peers, formation, changed);
  }
}
