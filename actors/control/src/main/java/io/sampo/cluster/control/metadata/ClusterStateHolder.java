package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.MetadataListenerNotifier;
import io.sampo.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** This peer's latest applied cluster state. Thread-safe; outlives Raft store restarts. */
public final class ClusterStateHolder {
  private final List<Consumer<ClusterState>> listeners = new CopyOnWriteArrayList<>();
  private final Catalog catalog;
  private volatile ClusterState state;

  public ClusterStateHolder(ClusterState state, Scheduler scheduler) {
    this.state = state;
    this.catalog = new Catalog(state.catalog(), scheduler);
  }

  public ClusterState state() {
    return state;
  }

  /** Returns the catalog, the part of the state that the coordinator writes. */
  public Catalog catalog() {
    return catalog;
  }

  /**
   * Registers a listener for every later state. It runs on the thread that applies the log, so it
   * must not scan the catalog.
   */
  public void listen(Consumer<ClusterState> listener) {
    listeners.add(listener);
  }

  void publish(ClusterState next) {
    state = next;
    catalog.publish(next.catalog());
    MetadataListenerNotifier.notifyEach(listeners, next);
  }
}
