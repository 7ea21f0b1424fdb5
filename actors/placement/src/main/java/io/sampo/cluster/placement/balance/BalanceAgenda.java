package io.sampo.cluster.placement.balance;

import io.sampo.cluster.placement.balance.core.BalancePlanner;
import io.sampo.cluster.placement.balance.core.BalanceStep;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The steps of the last plan that have not started. Planning visits every shard, so it is repeated
 * only when enough has changed to be worth that. A step stays valid until then, because it is
 * discarded as soon as its shard or any peer changes. Not thread-safe.
 */
final class BalanceAgenda {
  /** A new plan is due once one shard in this many has changed. */
  private static final int SHARDS_PER_CHANGE = 64;

  /** After fewer changes, a new plan is due when the last one is this old per shard. */
  private static final Duration DELAY_PER_SHARD = Duration.ofMillis(10);

  /** The most steps that a round considers. Some have to wait for others. */
  private static final int MAX_STEPS_PER_ROUND = 128;

  /** The first step of each shard, and the removal of each peer, by the id of either. */
  private final Map<Object, BalanceStep> steps = new LinkedHashMap<>();

  private @Nullable BalancerClusterSnapshot seen;
  private int shards;
  private long plannedNanos;
  private long changes;

  /** True if the last plan had steps, or left out the shards of running transfers. */
  private boolean hadWork;

  /** Discards the steps that are outdated, and returns true if a new plan is due. */
  boolean follow(BalancerClusterSnapshot now, long nowNanos) {
    if (seen == null || !now.hasSameConditions(seen)) {
      seen = null;
      return true;
    }
    for (var change : now.catalog().changesSince(seen.catalog())) {
      for (var shard : change.shardsAffectedBy(entry -> Optional.ofNullable(entry.resharding()))) {
        steps.remove(change.entry().replica(shard));
        changes++;
      }
    }
    seen = now;
    return changes > 0
        && (changes * SHARDS_PER_CHANGE >= shards
            || nowNanos - plannedNanos >= shards * DELAY_PER_SHARD.toNanos()
            || (hadWork && steps.isEmpty() && now.transfers().isEmpty()));
  }

  /** Makes a new plan, with enough steps to last until the next one. */
  void plan(BalancerClusterSnapshot now, boolean spreads, long nowNanos) {
    steps.clear();
    shards = 0;
    if (spreads || now.mayNeedRepair()) {
      var layout = now.layout(spreads);
      shards = layout.shards().size();
      int maxSteps = Math.max(MAX_STEPS_PER_ROUND, 2 * shards / SHARDS_PER_CHANGE);
      BalancePlanner.plan(layout, spreads, maxSteps)
          .forEach(step -> steps.putIfAbsent(subject(step), step));
    }
    seen = now;
    plannedNanos = nowNanos;
    changes = 0;
    hadWork = !steps.isEmpty() || !now.transfers().isEmpty();
  }

  private static Object subject(BalanceStep step) {
    return switch (step) {
      case BalanceStep.Replicate replicate -> replicate.shard();
      case BalanceStep.Move move -> move.shard();
      case BalanceStep.Drop drop -> drop.shard();
      case BalanceStep.Remove remove -> remove.peer();
    };
  }

  /** Returns the steps to consider in this round, in order. */
  List<BalanceStep> next(BalancerClusterSnapshot now) {
    return steps.values().stream()
        .limit(MAX_STEPS_PER_ROUND)
        .filter(step -> !(step instanceof BalanceStep.Remove(var peer, _) && now.hasReplicas(peer)))
        .toList();
  }
}
