package io.sampo.cluster.peer;

import io.sampo.cluster.control.catalog.ShardTransferSettings;
import io.sampo.cluster.data.upkeep.QuotaAndIssueServices;
import io.sampo.shard.actor.ResidencySettings;
import io.sampo.storage.engine.Scrubber;
import io.sampo.storage.schema.OptimizersConfig;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A node's role and operating limits.
 *
 * @param listener true for a listener node, whose replicas receive writes but serve reads only if
 *     no other replica can
 * @param recoveryMode the error message for point requests in recovery mode, which opens no shards;
 *     empty in normal mode
 * @param maxConcurrentUpdates the limit on concurrent client updates; empty means unlimited
 * @param resharding true if resharding is enabled
 * @param transfers the transfer method and limits for replica recovery
 * @param optimizers overrides of every collection's optimizer settings
 * @param scrubBytesPerSecond rate at which sealed files are verified; 0 turns that off
 * @param residency when replicas close
 * @param upkeep the settings for quotas and issues
 */
public record NodeRoleAndLimits(
    boolean listener,
    Optional<String> recoveryMode,
    OptionalInt maxConcurrentUpdates,
    boolean resharding,
    ShardTransferSettings transfers,
    OptimizersConfig optimizers,
    long scrubBytesPerSecond,
    ResidencySettings residency,
    QuotaAndIssueServices.Settings upkeep) {
  /** The default mode, without restrictions. */
  public static final NodeRoleAndLimits NORMAL =
      new NodeRoleAndLimits(
          false,
          Optional.empty(),
          OptionalInt.empty(),
          true,
          ShardTransferSettings.DEFAULT,
          OptimizersConfig.UNSET,
          Scrubber.DEFAULT_BYTES_PER_SECOND,
          ResidencySettings.UNLIMITED,
          QuotaAndIssueServices.Settings.DEFAULTS);
}
