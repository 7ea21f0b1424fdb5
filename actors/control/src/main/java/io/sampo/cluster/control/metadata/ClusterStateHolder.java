package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.MetadataListenerNotifier;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.MemberDirectory;
import io.sampo.cluster.wire.PeerAddress;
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

  /** Shows the peer registry to the network. */
  public MemberDirectory addresses() {
    return new MemberDirectory(
        member -> state.peers().uriOf(new MemberId(member)).map(PeerAddress::of),
        address ->
            state.peers().known().values().stream()
                .filter(peer -> PeerAddress.of(peer.uri()).equals(address))
                .map(PeerRegistry.Peer::member)
                .findFirst());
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
