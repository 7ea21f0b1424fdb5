package io.sampo.cluster.replication;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * What keeps replicas from losing, forgetting or inventing writes, and what a simulation can do
 * without. For each there is a case that fails then: a seed in {@link ReplicationSimTest} or {@link
 * ReshardingSimTest}, or a schedule in {@link TakenAloneTest} or {@link LateClaimTest}.
 */
enum Guard {
  /** Deletions are remembered while older writes may still come. */
  TOMBSTONES,
  /** A write that was handed on begins soon, or never. */
  HANDOVER,
  /** A replica that was away asks the others for what it lacks before it serves. */
  CAUGHT_UP_CHECK,
  /** So does one whose process stood still. */
  STALL,
  /** A replica that could not log a write does not serve until it has it. */
  LACKING,
  /** Peers that hear a majority again exchange what either side took alone. */
  PARTITION_HEALING,
  /** Complete replicas are compared now and then. */
  ANTI_ENTROPY,
  /** Who is asked what another lacks also says whether it sends that one its writes. */
  CLAIM,
  /** Files replace a replica only while all agree that it is filled. */
  FILLED,
  /** A replica becomes Active when all that may lead writes know that it gets them. */
  KNOWN,
  /** What a replica took alone is given to the others before it is filled. */
  GIVE_BACK,
  /** Where its log has given that up, they get its points. */
  JOIN,
  /** A replica that goes stays until another one has all that it took. */
  DEPARTURE,
  /** Who lacks writes itself has no say about others. */
  CLAIMANT,
  /** The last complete replica of a shard is not declared Dead. */
  LAST_COPY,
  /** A read is repeated when points have changed their shards meanwhile. */
  REREAD,
  /** A peer that was away learns the metadata before it answers a read. */
  WAKING;

  /**
   * The same object, of which one method does something else.
   *
   * @param instead gets what does as the method did, and its arguments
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
