package io.sampo.cluster.data.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.memory.Spillable;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionParams;
import io.sampo.storage.schema.VectorsConfig;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ShardCreationMemoryCheckTest {
  @Test
  void aSmallHeapTakesAThousandShardsButNotTenThousand() {
    var budget = MemoryBudget.ofHeap(256 << 20, 60);
    var capacity = new ShardCreationMemoryCheck(budget);
    var params =
        new CollectionParams(
            VectorsConfig.NONE, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null);
    var here = List.of(new PeerId(1));

    capacity.check(params, Collections.nCopies(1_024, here));
    assertThatThrownBy(() -> capacity.check(params, Collections.nCopies(10_000, here)))
        .hasMessageContainingAll("10000 more shards", "-Xmx");
    assertThat(budget.usedBytes(MemoryBudget.Use.INDEX)).isZero();
  }

  @Test
  void admitsShardsIntoTheMemoryOfIndexesThatCanSpill() {
    var budget = MemoryBudget.ofHeap(256 << 20, 60);
    var capacity = new ShardCreationMemoryCheck(budget);
    var params =
        new CollectionParams(
            VectorsConfig.NONE, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null);
    var placement = Collections.nCopies(3_000, List.of(new PeerId(1)));
    var indexes = budget.open(MemoryBudget.Use.INDEX);
    indexes.grow(40 << 20);
    assertThatThrownBy(() -> capacity.check(params, placement)).hasMessageContaining("3000 more");

    budget
        .spiller()
        .register(
            new Spillable() {
              @Override
              public long spillableBytes() {
                return indexes.bytes();
              }

              @Override
              public void spill() {
                indexes.close();
              }
            });

    assertThatCode(() -> capacity.check(params, placement)).doesNotThrowAnyException();
  }
}
