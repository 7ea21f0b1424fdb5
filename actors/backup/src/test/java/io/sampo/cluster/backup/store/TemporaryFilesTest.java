package io.sampo.cluster.backup.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.runtime.ClockHistory;
import io.sampo.runtime.ClusterClock;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryFilesTest {
  private static final UUID OPERATION = new UUID(1, 2);

  @TempDir Path folder;

  private TemporaryFiles node(long peer, String storage) {
    return new TemporaryFiles(folder, new PeerId(peer), Path.of(storage), () -> OPERATION);
  }

  @Test
  void aStartDeletesTheFilesOfOtherNodesOnlyAfterAWeek() throws IOException {
    var starting = node(1, "storage/former/1");
    var own = Files.createFile(starting.next());
    var ofSameId = Files.createFile(node(1, "storage").next());
    var ofOtherId = Files.createFile(node(12, "storage/former/1").next());
    Files.setLastModifiedTime(ofOtherId, FileTime.fromMillis(0)); // like a link to an old segment

    starting.deleteLeftovers(after(Duration.ofDays(6), Duration.ZERO));

    assertThat(own).doesNotExist();
    assertThat(ofSameId).exists();
    assertThat(ofOtherId).exists();
    assertThat(starting.operations()).isEmpty();

    starting.deleteLeftovers(after(Duration.ofDays(8), Duration.ZERO));

    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aClockThatIsAheadDeletesNoFileOfAnotherNode() throws IOException {
    var other = Files.createFile(node(2, "other").next());
    var year = Duration.ofDays(365);

    node(1, "new").deleteLeftovers(ClusterClock.trusting(() -> Instant.now().plus(year)));
    node(1, "old").deleteLeftovers(after(Duration.ofDays(6), year));

    assertThat(other).exists();
  }

  /** Returns the clock of a node that has run for a month and {@code passed}, and then stepped. */
  private static ClusterClock after(Duration passed, Duration step) {
    long elapsed = Duration.ofDays(30).plus(passed).toMillis();
    var now = Instant.now().plus(passed);
    long offset = now.toEpochMilli() - elapsed;
    var history = new ClockHistory(List.of(new ClockHistory.Span(elapsed, offset, offset)));
    return new ClusterClock(() -> now.plus(step), () -> 0, history);
  }

  @Test
  void anOperationOutlastsAnUpgradeAndAMoveOfTheStorage() throws IOException {
    var released = Files.createFile(folder.resolve("1_" + OPERATION));
    var moved = Files.createFile(node(2, "before").next());

    assertThat(node(1, "storage").operations()).containsExactly(OPERATION);
    assertThat(node(1, "storage").find(OPERATION)).contains(released);
    assertThat(node(2, "after").find(OPERATION)).contains(moved);
  }
}
