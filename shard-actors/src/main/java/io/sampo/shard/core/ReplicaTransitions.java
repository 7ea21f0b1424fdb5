package io.sampo.shard.core;

import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static io.sampo.shard.model.ReplicaState.ACTIVE_READ;
import static io.sampo.shard.model.ReplicaState.DEAD;
import static io.sampo.shard.model.ReplicaState.LISTENER;
import static io.sampo.shard.model.ReplicaState.PARTIAL;
import static io.sampo.shard.model.ReplicaState.RECOVERY;
import static io.sampo.shard.model.ReplicaState.RESHARDING;

import io.sampo.shard.model.ReplicaState;
import java.util.EnumSet;
import java.util.Set;

/**
 * Which state of a replica may follow which, as all peers agree on it.
 *
 * <table>
 * <caption>Changes</caption>
 * <tr><th>from</th><th>to</th><th>when</th></tr>
 * <tr><td>any</td><td>Dead</td><td>it lacks a write, its data are damaged, or its transfer is given up</td></tr>
 * <tr><td>any</td><td>Recovery, Partial, Resharding</td><td>a transfer to it begins, or a lost shard begins anew with it</td></tr>
 * <tr><td>Initializing</td><td>Active</td><td>its peer has opened it</td></tr>
 * <tr><td>Recovery</td><td>Partial</td><td>it has what its source had, and gets new writes</td></tr>
 * <tr><td>Recovery</td><td>ActiveRead</td><td>it has the points that were chosen for another shard key</td></tr>
 * <tr><td>Partial, ActiveRead, Resharding, ReshardingScaleDown</td><td>Active</td><td>it has all</td></tr>
 * <tr><td>Active</td><td>Listener</td><td>its peer only listens, and another replica is Active</td></tr>
 * <tr><td>Listener</td><td>Active</td><td>its peer does not only listen any more, and no replica has more</td></tr>
 * </table>
 *
 * <p>So what is Dead serves again only by way of a transfer.
 */
public final class ReplicaTransitions {
  private static final Set<ReplicaState> FROM_ANY = EnumSet.of(DEAD, RECOVERY, PARTIAL, RESHARDING);

  private ReplicaTransitions() {}

  /** Whether a replica may go from one state to the other; it may always stay as it is. */
  public static boolean allows(ReplicaState from, ReplicaState to) {
    return from == to
        || FROM_ANY.contains(to)
        || switch (from) {
          case INITIALIZING, PARTIAL, ACTIVE_READ, RESHARDING, RESHARDING_SCALE_DOWN, LISTENER ->
              to == ACTIVE;
          case ACTIVE -> to == LISTENER;
          case RECOVERY -> to == ACTIVE_READ;
          case DEAD, PARTIAL_SNAPSHOT, MANUAL_RECOVERY -> false;
        };
  }
}
