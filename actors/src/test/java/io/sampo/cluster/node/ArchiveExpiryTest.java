package io.sampo.cluster.node;

import static io.sampo.cluster.node.BackupsTest.write;
import static io.sampo.cluster.node.TestNode.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests what an archive keeps, and when data leave the store. */
class ArchiveExpiryTest extends ArchiveFixture {
  @Test
  void aLongerRetentionAlsoKeepsTheRangesThatHaveEnded() throws IOException {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var early = state(node);
    configure(node, "sampo_changes", Map.of());
    Polling.await(() -> ranges(node).getFirst().endReason() != null);
    assertThat(hasRangeRetainedForAnHour(node)).isTrue();

    configure(node, "sampo_changes", Map.of("retain_sec", 86_400L));
    clockOffsetMillis.addAndGet(Duration.ofHours(2).toMillis());
    Polling.await(() -> !hasRangeRetainedForAnHour(node));

    assertRestores(node, early);
  }

  private boolean hasRangeRetainedForAnHour(TestNode node) {
    return descriptors(node).stream()
        .map(LocalDisk.INSTANCE::read)
        .anyMatch(bytes -> new String(bytes, UTF_8).matches("(?s).*retain\\w+\": ?3600\\b.*"));
  }

  @Test
  void retentionKeepsWhatTheRangeNeedsAndFinallyDeletesAll() throws IOException {
    var node = start(1);
    var backups = node.node().snapshots().backups();
    node.create(1, 1, null);
    write(node, "c", 0, 50, 1);
    archive(node, 3600);
    long firstMoment = ranges(node).getFirst().fromMillis();
    write(node, "c", 0, 10, 2);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(61).toMillis());
    Polling.await(() -> get(backups.list()).size() == 2);
    awaitArchived(node);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(30).toMillis());
    delete(node, 3);
    var retained = state(node);
    awaitArchived(node);
    assertThat(ranges(node).getFirst().fromMillis()).isEqualTo(firstMoment);
    var oldest = get(backups.list()).getFirst().name();

    clockOffsetMillis.addAndGet(Duration.ofMinutes(40).toMillis());
    Polling.await(
        () -> get(backups.list()).stream().noneMatch(backup -> backup.name().equals(oldest)));

    assertThat(ranges(node).getFirst().fromMillis()).isBetween(firstMoment + 1, retained.millis());
    assertThat(storedFiles("archives")).noneMatch(name -> name.startsWith("0000000000_"));
    assertRestores(node, retained);
    get(node.node().collections().delete("c", null));
    get(node.node().collections().delete("r1", null));
    Polling.await(
        () ->
            get(archives(node).list()).stream()
                .flatMap(archive -> archive.ranges().stream())
                .allMatch(range -> range.endReason() != null));
    Polling.await(
        () -> {
          clockOffsetMillis.addAndGet(Duration.ofMinutes(5).toMillis());
          return node.node().catalog().keys().isEmpty();
        });
    assertThat(storedFiles("")).isEmpty();
  }
}
