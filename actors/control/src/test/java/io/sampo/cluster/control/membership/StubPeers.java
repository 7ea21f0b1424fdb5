package io.sampo.cluster.control.membership;

import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/** A cluster whose peers have the health that a test gives them, beside a healthy majority. */
public final class StubPeers implements ClusterMembershipView {
  private final PeerId self;
  private final PeerHealth otherwise;
  private final Map<PeerId, PeerHealth> health = new ConcurrentHashMap<>();
  private volatile boolean hasMajority = true;

  /** Creates the view of a healthy peer, to which all others are {@code otherwise} at first. */
  public StubPeers(PeerId self, PeerHealth otherwise) {
    this.self = self;
    this.otherwise = otherwise;
    health.put(self, PeerHealth.HEALTHY);
  }

  public void hear(PeerId peer) {
    hear(peer, PeerHealth.Report.NORMAL);
  }

  public void hear(PeerId peer, PeerHealth.Report report) {
    health.put(peer, new PeerHealth(PeerHealth.Contact.HEARD, report, Duration.ZERO));
  }

  void loseMajority() {
    hasMajority = false;
  }

  public void silence(PeerId peer) {
    health.put(peer, PeerHealth.UNKNOWN);
  }

  @Override
  public PeerHealth health(PeerId peer) {
    return health.getOrDefault(peer, otherwise);
  }

  @Override
  public boolean hasHealthyMajority() {
    return hasMajority;
  }

  @Override
  public List<PeerId> known() {
    return List.of(self);
  }

  @Override
  public CompletionStage<Void> awaitCatalogExcept(Set<PeerId> except, long index, Duration limit) {
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Instant now() {
    return Instant.EPOCH;
  }

  @Override
  public boolean hasPassed(Instant moment, PeerId onClockOf) {
    return false;
  }

  @Override
  public boolean hasQuorum() {
    return true;
  }

  @Override
  public boolean isUpToDate() {
    return true;
  }

  @Override
  public boolean isRemoved() {
    return false;
  }
}
