package io.sampo.cluster.node;

import io.sampo.cluster.catalog.TransferPolicy;
import io.sampo.cluster.upkeep.Upkeep;
import io.sampo.storage.schema.OptimizersConfig;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How far a node takes part.
 *
 * @param listener its replicas follow the others' writes and answer nobody, as long as another one
 *     can
 * @param recoveryMode what all are told who ask for points, while no shard is opened; empty = all
 *     shards are opened
 * @param updatesAtOnce requests of clients that change points, at one time; empty = no limit
 * @param resharding whether clients may have the number of shards changed
 * @param transfers how replicas are brought back and moved
 * @param optimizers what holds for its replicas, whatever their collections say
 * @param upkeep what it watches for its operators
 */
public record NodeMode(
    boolean listener,
    Optional<String> recoveryMode,
    OptionalInt updatesAtOnce,
    boolean resharding,
    TransferPolicy transfers,
    OptimizersConfig optimizers,
    Upkeep.Settings upkeep) {
  /** Takes part in everything. */
  public static final NodeMode NORMAL =
      new NodeMode(
          false,
          Optional.empty(),
          OptionalInt.empty(),
          true,
          TransferPolicy.DEFAULT,
          OptimizersConfig.UNSET,
          Upkeep.Settings.DEFAULTS);
}
