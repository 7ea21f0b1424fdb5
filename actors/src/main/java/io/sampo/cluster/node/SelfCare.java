package io.sampo.cluster.node;

import io.sampo.cluster.balance.BalanceSettings;
import io.sampo.cluster.balance.Balancer;
import io.sampo.cluster.balance.ReplicaUse;
import io.sampo.cluster.catalog.CatalogCommand;
import io.sampo.cluster.formation.Liveness;
import io.sampo.cluster.metadata.Metadata;
import io.sampo.cluster.metadata.Peers;
import io.sampo.cluster.recovery.Recoveries;
import io.sampo.shard.replication.PeerView;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects replica recovery and the balancer to this peer's failure detector and coordinator
 * access. Thread-safe.
 */
final class SelfCare {
  private final PeerId self;
  private final LocalNode.Settings settings;
  private final Metadata metadata;
  private final Liveness liveness;
  private final PeerView peers;
  private final Function<CatalogCommand, CompletionStage<Boolean>> propose;
  private volatile @Nullable Balancer balancer;

  SelfCare(
      PeerId self,
      LocalNode.Settings settings,
      Metadata metadata,
      Liveness liveness,
      PeerView peers,
      Function<CatalogCommand, CompletionStage<Boolean>> propose) {
    this.self = self;
    this.settings = settings;
    this.metadata = metadata;
    this.liveness = liveness;
    this.peers = peers;
    this.propose = propose;
  }

  /**
   * Starts the balancer's liveness tracking.
   *
   * @param uses fetches replica sizes and search load from all peers
   */
  Balancer start(
      BalanceSettings balance,
      Supplier<CompletionStage<List<ReplicaUse>>> uses,
      Executor executor) {
    var started =
        new Balancer(
            new Balancer.Dependencies(
                self,
                balance,
                settings.mode().listener(),
                metadata,
                peer -> silence(peer).isPresent(),
                peers::isRemoved,
                propose,
                uses,
                settings.nanoTime(),
                executor));
    started.start();
    balancer = started;
    return started;
  }

  Recoveries.Dependencies recoveries() {
    var policy = settings.mode().transfers();
    return new Recoveries.Dependencies(
        () -> policy, this::silence, propose::apply, settings.nanoTime());
  }

  /** Requests replacements for the replicas of a peer that is about to be removed. */
  CompletionStage<Boolean> replace(PeerId gone) {
    var present = balancer;
    return present == null
        ? CompletableFuture.failedStage(new IllegalStateException("this peer is only starting"))
        : present
            .replacement(gone)
            .map(propose)
            .orElseGet(() -> CompletableFuture.completedStage(true));
  }

  /** Runs one balancing round, or nothing if the balancer has not started yet. */
  CompletionStage<Void> balance() {
    var present = balancer;
    return present == null ? CompletableFuture.completedStage(null) : present.act();
  }

  boolean opensNothing() {
    return settings.mode().recoveryMode().isPresent();
  }

  /**
   * Returns the time since a peer's last heartbeat. Empty if it is down or in recovery mode, which
   * excludes it from transfers.
   */
  private Optional<Duration> silence(PeerId peer) {
    long now = settings.nanoTime().getAsLong();
    return peer.equals(self)
        ? Optional.of(Duration.ZERO).filter(_ -> !opensNothing())
        : metadata
            .state()
            .peers()
            .of(peer)
            .map(Peers.Peer::memberId)
            .filter(member -> liveness.opensShards(member, now))
            .flatMap(member -> liveness.age(member, now));
  }
}
