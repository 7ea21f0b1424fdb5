package io.sampo.shard.core;

import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.ACTIVE_READ;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static io.sampo.shard.model.ReplicaState.RECOVERY;

import io.sampo.shard.model.ReplicaState;
import java.util.EnumSet;
import java.util.Set;

/**
 * The replica state transitions that the cluster metadata allow.
 *
 * <table>
 * <caption>Transitions; "in sync" is Active, Resharding or ReshardingScaleDown</caption>
 * <tr><th>from</th><th>to</th><th>when</th></tr>
 * <tr><td>any</td><td>Dead</td><td>the replica missed a write, its data are damaged, or its transfer is aborted</td></tr>
 * <tr><td>any</td><td>Recovery, Partial</td><td>a transfer to it starts, or a shard with no surviving copy is recreated on it</td></tr>
 * <tr><td>Initializing</td><td>Active</td><td>its peer has opened it</td></tr>
 * <tr><td>Recovery</td><td>Partial</td><td>it has the source's data, and receives new writes</td></tr>
 * <tr><td>Recovery</td><td>ActiveRead</td><td>it has the points selected for another shard key</td></tr>
 * <tr><td>Partial, ActiveRead</td><td>Active</td><td>it has every write</td></tr>
 * <tr><td>in sync</td><td>in sync</td><td>its shard starts or stops receiving the points of a resharding</td></tr>
 * <tr><td>in sync</td><td>Listener</td><td>its peer is a listener node, and another replica is in sync</td></tr>
 * <tr><td>Listener</td><td>Active</td><td>its peer is a normal node again, and no replica is in sync</td></tr>
 * </table>
 *
 * <p>A Dead replica therefore serves again only after a transfer.
 */
public final class ReplicaTransitions {
  private static final Set<ReplicaState> FROM_ANY = EnumSet.of(DEAD, RECOVERY, PARTIAL);

  private ReplicaTransitions() {}

  /**
   * Returns true if a replica may change from state {@code from} to state {@code to}. Staying in
   * the same state is always allowed.
   */
  public static boolean allows(ReplicaState from, ReplicaState to) {
    return from == to
        || FROM_ANY.contains(to)
        || switch (from) {
          case INITIALIZING, PARTIAL, ACTIVE_READ, LISTENER -> to == ACTIVE;
          case ACTIVE, RESHARDING, RESHARDING_SCALE_DOWN -> to.isActive() || to == LISTENER;
          case RECOVERY -> to == ACTIVE_READ;
          case DEAD, PARTIAL_SNAPSHOT, MANUAL_RECOVERY -> false;
        };
  }
}
