package io.sampo.cluster.node;

import static io.sampo.cluster.node.BackupsTest.points;
import static io.sampo.cluster.node.BackupsTest.write;
import static io.sampo.cluster.node.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.operations.snapshot.store.TestBucket;
import io.sampo.cluster.operations.telemetry.TestInstruments;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.actor.ResidencySettings;
import java.nio.file.Files;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a node and a copy of its disks that share a store. */
class ArchiveCopyTest extends ArchiveFixture {
  /** A copy of a running node looks like its successor. That of a stopped one starts first. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyOfTheNodeGetsNoWriteIntoItsMoments(boolean isRunning) throws Exception {
    bucket = TestBucket.start();
    var original = start(1);
    original.create(1, 1, null);
    archive(original, 3600);
    write(original, "c", 0, 10, 1);
    var before = state(original);
    awaitArchived(original);
    if (!isRunning) {
      stopPeers();
    }
    var clone = Files.createDirectory(folder.resolve("clone"));
    try (var files = Files.walk(folder.resolve("peer-1"))) {
      for (var file : files.toList()) {
        Files.copy(file, clone.resolve(folder.relativize(file)));
      }
    }

    try (var copy =
        TestNode.start(
            clone,
            1,
            FreePortAllocator.next(),
            Optional.empty(),
            0,
            Optional.of(bucket.settings()),
            clock,
            new TestInstruments(),
            ResidencySettings.UNLIMITED,
            disk)) {
      get(copy.node().loaded());
      write(copy, "c", 5, 20, 2);
      awaitArchived(copy);
      var node = isRunning ? original : start(1, original.port(), ResidencySettings.UNLIMITED);
      if (isRunning) {
        assertRestores(node, state(node));
      }
      Polling.await(() -> damage(node) != null);
      awaitArchived(node);
      write(node, "c", 0, 3, 3);
      write(copy, "c", 30, 40, 4);
      awaitArchived(copy);

      assertThat(damage(node)).contains("a copy of this cluster");
      assertRestores(node, before);
      assertRestores(node, state(node));
      assertRestores(copy, state(copy));
      get(archives(node).restore("c", "latest", "last"));
      assertThat(points(node, "last")).isEqualTo(points(node, "c"));
    }
  }
}
