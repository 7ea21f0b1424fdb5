package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.shard.residency.ResidencySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests archives under a clock that steps, while the node runs or across a restart. */
class ArchiveClockTest extends ArchiveFixture {
  private static final Duration YEAR = Duration.ofDays(365);

  private final SteppingClock wall = new SteppingClock(clock);

  @Override
  InstantSource nodeClock() {
    return wall;
  }

  private TestNode startArchived() {
    var node = start(1);
    node.create(1, 1, null);
    write(node, "c", 0, 10, 1);
    archive(node, 604_800);
    return node;
  }

  /** Sets the clock's error, and waits until the archive has a moment by that clock. */
  private TestNode step(TestNode node, Duration error, boolean restarts) {
    if (restarts) {
      stopPeers();
    }
    wall.setError(error);
    var running = restarts ? start(1, node.port(), ResidencySettings.UNLIMITED) : node;
    awaitPresent(running);
    return running;
  }

  private void awaitPresent(TestNode node) {
    var now = wall.instant();
    Polling.await(() ->
        ranges(node).stream()
            .anyMatch(range ->
                range.endReason() == null
                    && range.to().isAfter(now)
                    && !range.to().isAfter(wall.instant())));
  }

  private void passMinute(TestNode node) {
    clockOffsetMillis.addAndGet(60_000);
    awaitPresent(node);
  }

  private void assertLatestIsPresent(TestNode node) {
    var name = "r" + ++restores;
    get(archives(node).restore("c", "latest", name, _ -> {}));
    assertThat(points(node, name)).isEqualTo(points(node, "c"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowClockChangesNoListedMoment(boolean restarts) {
    var node = startArchived();
    var listed = state(node);
    passMinute(node);

    node = step(node, Duration.ofSeconds(-90), restarts);
    delete(node, 1);
    assertLatestIsPresent(node);
    passMinute(node); // the slow clock passes the listed moment
    assertRestores(node, listed);

    node = step(node, Duration.ZERO, restarts);
    var corrected = state(node);
    delete(node, 2);
    assertRestores(node, listed);
    assertRestores(node, corrected);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theArchiveGoesOnAfterAFastClockAndLosesNothing(boolean restarts) {
    var node = startArchived();
    var early = state(node);
    awaitPresent(node);

    node = step(node, YEAR, restarts);
    delete(node, 1);
    passMinute(node);
    var skipped = state(node);
    var misdated = new State(wall.millis(), skipped.points());
    awaitPresent(node);

    var corrected = step(node, Duration.ZERO, restarts);
    write(corrected, "c", 10, 20, 1);
    var later = state(corrected);
    delete(corrected, 2);

    assertRestores(corrected, early);
    assertRestores(corrected, misdated);
    assertRestores(corrected, later);
    assertLatestIsPresent(corrected);
    assertThatThrownBy(
            () -> assertRestores(corrected, new State(skipped.millis() - 30_000, early.points())))
        .hasMessageContaining("cannot be restored to");
    assertThat(get(archives(corrected).status()).getFirst().overdue()).isFalse();
  }

  @Test
  void aChainThatAnEarlierReleaseLeftInTheFutureGivesWayToNewMoments() throws IOException {
    var node = startArchived();
    var early = state(node);
    passMinute(node);
    node = step(node, Duration.ofDays(2), false);
    var descriptor = descriptors(node).getFirst();
    stopPeers();
    var json = new ObjectMapper();
    var stored = (ObjectNode) json.readTree(descriptor.toFile());
    assertThat(stored.remove("timeline")).isNotNull();
    assertThat(stored.remove("crc32c")).isNotNull();
    Files.write(descriptor, json.writeValueAsBytes(stored));

    node = step(node, Duration.ZERO, true);
    delete(node, 1);

    assertRestores(node, state(node));
    assertRestores(node, early);
  }

  @Test
  void aStartWithAFastClockDelaysTheExpiryOfADeletedCollectionUntilItIsDue() {
    var first = startArchived();
    var before = state(first);
    get(first.node().collections().delete("c", null));
    Polling.await(() -> ranges(first).getLast().endReason() != null);
    stopPeers();

    wall.setError(YEAR);
    var node = start(1, first.port(), ResidencySettings.UNLIMITED);
    // The rounds of another archive, which the restore creates, show that the upkeep has run.
    get(archives(node).restore("c", "latest", "witness", _ -> {}));
    var until = wall.instant().plus(TestNode.ARCHIVE_INTERVAL.multipliedBy(30));
    Polling.await(() ->
        get(archives(node).list(_ -> {})).stream()
            .flatMap(archive -> archive.ranges().stream())
            .anyMatch(range -> range.to().isAfter(until)));
    assertRestores(node, before);

    clockOffsetMillis.addAndGet(Duration.ofDays(8).toMillis());
    Polling.await(() -> ranges(node).isEmpty());
  }
}
