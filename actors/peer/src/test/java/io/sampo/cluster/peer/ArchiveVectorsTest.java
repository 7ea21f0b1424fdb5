package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.NewVector;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.Test;

/** Tests archives and backups while named vectors are created and deleted. */
class ArchiveVectorsTest extends ArchiveFixture {
  @Test
  void keepsTheValuesOfAVectorThatIsCreatedAgainWhileTheBaseIsTaken() {
    var node = start(1);
    node.create(2, 1, null);
    recreateVector(node, 0, 10);
    var copies = (ThreadPoolExecutor) node.node().parts.executors.copies();
    var release = occupy(copies);
    try {
      configure(node, "sampo_changes", Map.of("retain_sec", 3600L));
      Polling.await(() -> !copies.getQueue().isEmpty());
      // The drop is stamped after the start of the base, and the base has it.
      clockOffsetMillis.set(60_000);
      recreateVector(node, 5, 8);
      clockOffsetMillis.set(0);
    } finally {
      release.complete(null);
    }
    Polling.await(() -> !ranges(node).isEmpty());
    clockOffsetMillis.set(60_000);

    assertThat(restoredWithVector(node)).containsExactly(5L, 6L, 7L);
  }

  @Test
  void ordersADropAndTheWritesAroundItWhileTheClockIsBehind() {
    var node = start(1);
    node.create(2, 1, null);
    recreateVector(node, 0, 10);
    clockOffsetMillis.set(60_000);
    archive(node, 3600);

    clockOffsetMillis.set(0); // before the base
    recreateVector(node, 5, 8);
    clockOffsetMillis.set(120_000);
    assertThat(restoredWithVector(node)).containsExactly(5L, 6L, 7L);

    recreateVector(node, 10, 20);
    clockOffsetMillis.set(60_000); // all stamps have the same millisecond
    recreateVector(node, 0, 2);
    clockOffsetMillis.set(180_000);
    assertThat(restoredWithVector(node)).containsExactly(0L, 1L);
  }

  @Test
  void aBackupStartsOverIfAVectorIsCreatedWhileItPinsTheShards() {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    var flushes = (ThreadPoolExecutor) node.node().parts.executors.flushes();
    var release = occupy(flushes);
    var backup = node.node().snapshots().backups().create(List.of("c"));
    try {
      Polling.await(() -> !flushes.getQueue().isEmpty());
      var _ = node.node().collections().createVectorName("c", "v", VECTOR, WriteOptions.WAIT);
      Polling.await(() -> NewVector.of(entry(node).config().params()).containsKey("v"));
    } finally {
      release.complete(null);
    }
    var taken = get(backup);
    get(node.node().collections().delete("c", null));

    BackupsTest.restore(node, taken);

    assertThat(NewVector.of(entry(node).config().params())).containsKey("v");
  }

  /** Restores the present, and returns the ids of the points with vector {@code v}. */
  private List<Long> restoredWithVector(TestNode peer) {
    var name = "r" + ++restores;
    get(archives(peer).restore("c", "latest", name, _ -> {}));
    var scroll =
        new PointRead.Scroll(
            null, 100, Filter.ALL, PayloadSelector.NONE, VectorSelector.ALL, null, null);
    return get(peer.node().points().read(name, scroll, ReadOptions.DEFAULT)).points().stream()
        .filter(point -> Objects.requireNonNull(point.vectors()).containsKey("v"))
        .map(point -> Long.valueOf(point.id().toString()))
        .toList();
  }
}
