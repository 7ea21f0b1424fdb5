package io.sampo.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.backup.SnapshotCounts;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SnapshotOperationCountersTest {
  private final SnapshotOperationCounters counts = new SnapshotOperationCounters();

  @Test
  void aSnapshotCountsWhileItIsMadeAndAfterwardsIfItWas() {
    assertThat(counts.creating("c", () -> counts.of("c"))).isEqualTo(new SnapshotCounts(1, 0, 0));
    assertThatThrownBy(() ->
            counts.creating(
                "c",
                () -> {
                  throw new IllegalStateException("the disk is full");
                }))
        .hasMessage("the disk is full");
    assertThat(counts.of("c")).isEqualTo(new SnapshotCounts(0, 0, 1));
  }

  @Test
  void oneThatIsRestoredCountsMeanwhileAlsoWhereTheCollectionIsNotThereYet() {
    counts.restoring(
        "c",
        () -> {
          counts.retainOnly(Set.of());
          assertThat(counts.of("c")).isEqualTo(new SnapshotCounts(0, 1, 0));
        });
    counts.retainOnly(Set.of());
    assertThat(counts.of("c")).isEqualTo(SnapshotCounts.NONE);
  }
}
