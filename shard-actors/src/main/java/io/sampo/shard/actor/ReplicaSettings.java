package io.sampo.shard.actor;

import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.shard.port.Replicator;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.shard.port.TombstonePolicy;
import io.sampo.shard.port.WalTruncator;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Settings and dependencies of a replica actor.
 *
 * @param flushInterval time between flushes while there are unflushed changes
 * @param flushAfterBytes logged bytes that trigger an early flush, which bounds the replay after a
 *     restart
 * @param self this peer, recorded in the stamps of new operations
 */
public record ReplicaSettings(
    Duration flushInterval,
    long flushAfterBytes,
    FreeDiskSpaceProvider space,
    WalTruncator truncation,
    RetainedWalReader history,
    Replicator copying,
    TombstonePolicy deletions,
    PeerId self,
    InstantSource time) {
  public ReplicaSettings {
    if (!flushInterval.isPositive() || flushAfterBytes <= 0) {
      throw new IllegalArgumentException("flush interval and flush bytes must be positive");
    }
  }
}
