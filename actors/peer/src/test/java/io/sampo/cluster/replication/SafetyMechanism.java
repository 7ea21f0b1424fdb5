package io.sampo.cluster.replication;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Safety mechanisms of the replication protocol that a simulation can disable. Each has a case that
 * fails without it: a seed in {@link ReplicationSimTest} or {@link ReshardingSimTest}, or a
 * schedule in {@link TakenAloneTest}, {@link LateClaimTest}, {@link LateSnapshotTest}, {@link
 * LostMessageSimTest}, {@link HungDiskSimTest} or {@link OutdatedReplicaSimTest}.
 */
enum SafetyMechanism {
  /** Tombstones are retained while older writes may still arrive. */
  TOMBSTONES,
  /** A forwarded write starts before its deadline or not at all. */
  HANDOVER,
  /** A replica that was offline catches up with the others before it serves. */
  CAUGHT_UP_CHECK,
  /** A replica whose process was paused catches up before it serves. */
  STALL,
  /** A replica that failed to append a write to its WAL stops serving until it has that write. */
  LACKING,
  /** A replica on a hung disk is told to serve no reads before it is marked Dead. */
  WITHDRAWAL,
  /** Peers that regain quorum exchange the writes that each side accepted during the partition. */
  PARTITION_HEALING,
  /** In-sync replicas are compared periodically. */
  ANTI_ENTROPY,
  /**
   * A catch-up response also states whether the responder replicates its writes to the requester.
   */
  CLAIM,
  /** A snapshot replaces a replica's data only while the catalog lists it as a transfer target. */
  FILLED,
  /**
   * A replica becomes Active only after all potential write leaders know that they must replicate
   * to it.
   */
  KNOWN,
  /**
   * Writes that only a transfer's target has are sent to the other replicas before its data is
   * replaced.
   */
  GIVE_BACK,
  /**
   * If the WAL has been truncated past writes that only one replica has, its points are sent
   * instead.
   */
  JOIN,
  /** A dropped replica is retained until another replica has all its writes. */
  DEPARTURE,
  /** A replica that is itself out of sync cannot have others marked Dead. */
  CLAIMANT,
  /** The last in-sync replica of a shard is never marked Dead. */
  LAST_COPY,
  /** Replicas reject the writes of a deposed leader. */
  FENCING,

  /** A minority takes no writes. {@code cluster.serve_in_minority} switches this off. */
  MAJORITY,
  /** Receipts are replicated, so that any replica recognizes a write that has run. */
  RECEIPTS,

  /** A restore starts an incarnation, into which no stale replica is merged. */
  INCARNATION,

  /** A read is retried if resharding moved points while it ran. */
  REREAD,
  /** A peer that was offline catches up on metadata before it serves a read. */
  WAKING;

  /** Returns these mechanisms and {@link #MAJORITY}, for a cluster whose minorities take writes. */
  static Set<SafetyMechanism> andMajority(Set<SafetyMechanism> lacking) {
    var all = EnumSet.of(MAJORITY);
    all.addAll(lacking);
    return all;
  }

  /**
   * Returns a proxy of {@code whole} with one method overridden.
   *
   * @param instead receives a supplier that calls the original method, and the arguments
   */
  static <T> T change(
      Class<T> type,
      T whole,
      String method,
      BiFunction<Supplier<Object>, List<Object>, Object> instead) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, called, arguments) -> {
              List<Object> all = arguments == null ? List.of() : Arrays.asList(arguments);
              Supplier<Object> real = () -> call(whole, called, arguments);
              return called.getName().equals(method) ? instead.apply(real, all) : real.get();
            }));
  }

  private static Object call(Object whole, Method called, Object[] arguments) {
    try {
      return called.invoke(whole, arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof RuntimeException thrown) {
        throw thrown;
      }
      throw new IllegalStateException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }
}
