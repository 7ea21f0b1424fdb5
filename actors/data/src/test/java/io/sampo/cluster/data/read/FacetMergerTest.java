package io.sampo.cluster.data.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetValue;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class FacetMergerTest {
  private static final int VALUES = 10_000;

  /** Every shard has this value twice, which is among the top counts of none. */
  private static final long COMMON = 9_000;

  private static FacetHit hit(long value, long count) {
    return new FacetHit(new FacetValue.Int(value), count);
  }

  private static List<FacetHit> createShard(int shard) {
    return LongStream.range(0, VALUES)
        .filter(value -> value % 3 == shard || value == COMMON)
        .mapToObj(value -> hit(value, value == COMMON ? 2 : 3))
        .toList();
  }

  private static FacetMerger.Source paged(List<FacetHit> hits) {
    return (page, memory) -> {
      memory.grow(page.size() * 1_000L);
      return CompletableFuture.completedFuture(
          hits.stream()
              .filter(hit -> page.after() == null || hit.value().compareTo(page.after()) > 0)
              .limit(page.size())
              .toList());
    };
  }

  private static CompletableFuture<List<FacetHit>> merge(FacetMerger.Source third) {
    var memory = new MemoryBudget(2 << 20, Duration.ZERO).open(MemoryBudget.Use.REQUEST);
    var sources = List.of(paged(createShard(0)), paged(createShard(1)), third);
    return new FacetMerger(sources, 600, 2, memory, Runnable::run).run().toCompletableFuture();
  }

  @Test
  void countsExactlyWhileHoldingOnePagePerShard() {
    assertThat(merge(paged(createShard(2))))
        .isCompletedWithValue(List.of(hit(COMMON, 6), hit(0, 3)));
  }

  @Test
  void failsIfLaterPageFails() {
    var shard = paged(createShard(2));
    assertThat(
            merge((page, memory) ->
                page.after() == null
                    ? shard.read(page, memory)
                    : CompletableFuture.failedFuture(new IllegalStateException())))
        .isCompletedExceptionally();
  }
}
