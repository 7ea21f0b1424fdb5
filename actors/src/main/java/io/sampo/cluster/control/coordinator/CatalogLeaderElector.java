package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.LeaderElector;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Elects the leaders of shards through the coordinator. Thread-safe. */
public final class CatalogLeaderElector implements LeaderElector {

  /** Every write asks, so a positive result is reused for this long. */
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(1);

  private final MetadataCommandClient commands;
  private final LongSupplier nanoTime;
  private volatile long availableUntilNanos;

  public CatalogLeaderElector(MetadataCommandClient commands, LongSupplier nanoTime) {
    this.commands = commands;
    this.nanoTime = nanoTime;
    this.availableUntilNanos = nanoTime.getAsLong();
  }

  @Override
  public boolean isAvailable() {
    long now = nanoTime.getAsLong();
    if (now - availableUntilNanos < 0) {
      return true;
    }
    boolean available = commands.allPeersSupport(PeerProtocolVersions.RELEASE_0_3);
    if (available) {
      availableUntilNanos = now + RECHECK_INTERVAL.toNanos();
    }
    return available;
  }

  @Override
  public CompletionStage<Boolean> claim(
      ReplicaId replica, PeerId peer, long epoch, Duration limit) {
    return commands.execute(
        new CatalogCommand.ClaimLeadership(replica.collection(), replica.shard(), peer, epoch),
        limit);
  }
}
