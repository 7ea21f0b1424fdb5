package io.sampo.cluster.data.upkeep;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.segment.ShardHeapOverhead;
import java.util.Collection;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Checks that there is enough heap for new shards before they are created. It assumes that every
 * peer has as much free heap as this one.
 */
public record ShardCreationMemoryCheck(MemoryBudget memory) {
  /**
   * Throws a {@link RejectedException} if the new replicas would not fit in the heap of the peer
   * that is assigned the most of them.
   *
   * @param placement the peers of each new shard
   */
  public void check(CollectionParams params, Collection<? extends Collection<PeerId>> placement) {
    long replicas =
        placement.stream()
            .flatMap(Collection::stream)
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
            .values()
            .stream()
            .reduce(0L, Math::max);
    long bytes = replicas * ShardHeapOverhead.of(params);
    try (var probe = memory.open(MemoryBudget.Use.INDEX)) {
      if (replicas > 0 && !probe.tryGrow(bytes) && !fitsAfterSpill(probe, bytes)) {
        throw new RejectedException(
            new Rejection.TooLarge(
                ("%d more shards need %d KiB, which the existing shards and indexes do not leave of"
                        + " this node's memory budget; raise the heap (SAMPO_JAVA_OPTS=-Xmx...) or"
                        + " service.memory_budget_percent")
                    .formatted(replicas, bytes >> 10)));
      }
    }
  }

  private boolean fitsAfterSpill(Reservation probe, long bytes) {
    long missingBytes = bytes - memory.spiller().spillableBytes();
    return missingBytes <= 0 || probe.tryGrow(missingBytes);
  }
}
