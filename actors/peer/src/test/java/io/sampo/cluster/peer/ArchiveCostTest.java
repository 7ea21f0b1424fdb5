package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.residency.ResidencySettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the requests and the work that an archive causes. */
class ArchiveCostTest extends ArchiveFixture {
  @Test
  void anIdleArchiveSendsAtMostTenRequestsPerHour() throws Exception {
    bucket = TestBucket.start();
    // No hour may begin by itself.
    clockOffsetMillis.set(3_600_000 - System.currentTimeMillis() % 3_600_000);
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 604_800);
    write(node, "c", 0, 10, 1);
    awaitArchived(node);
    passHour();
    awaitRounds(node, 5);
    int before = bucket.requests();

    awaitRounds(node, 15); // more than the pause of the upkeep
    assertThat(bucket.requests()).isEqualTo(before);

    passHour();
    Polling.await(() -> Objects.requireNonNull(bucket).requests() > before);
    awaitRounds(node, 5);
    assertThat(bucket.requests() - before).isLessThanOrEqualTo(10);
  }

  @Test
  void aNewBaseDoesNotListTheFilesOfAllBackups() throws Exception {
    bucket = TestBucket.start();
    clockOffsetMillis.set(3_600_000 - System.currentTimeMillis() % 3_600_000);
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    awaitRounds(node, 3);
    int before = bucket.listed().size();

    recreateVector(node, 0, 10);
    clockOffsetMillis.addAndGet(Duration.ofMinutes(10).toMillis());
    Polling.await(() -> bases(node).size() == 2);

    assertThat(bucket.listed().stream().skip(before))
        .contains("backups/")
        .doesNotContain("backups/files/0/");
  }

  @Test
  void aLockedBucketGetsOneBaseWhichServesOnceTheLockIsGone() throws Exception {
    bucket = TestBucket.start();
    bucket.setLocked(true);
    var node = start(1);
    node.create(1, 1, null);
    configure(node, "sampo_changes", Map.of("retain_sec", 3600));
    Polling.await(() -> Objects.requireNonNull(bucket).rejections() >= 3);
    write(node, "c", 0, 10, 1);
    var locked = state(node);
    assertThat(bases(node)).hasSize(1);

    bucket.setLocked(false);
    awaitArchived(node);

    assertRestores(node, locked);
  }

  @Test
  void aRestoreListsNoChunksOfOtherArchives() throws Exception {
    bucket = TestBucket.start();
    clockOffsetMillis.set(3_600_000 - System.currentTimeMillis() % 3_600_000);
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    var other = TestNode.get(archives(node).list(_ -> {})).getFirst().id();
    stopPeers();
    node = start(2); // another cluster, which leaves the first archive alone
    node.create(1, 1, null);
    archive(node, 3600);
    awaitArchived(node);
    var own = TestNode.get(archives(node).list(_ -> {})).getLast().id();
    int before = bucket.listed().size();

    TestNode.get(archives(node).restore(own.toString(), "latest", "copy", _ -> {}));

    assertThat(bucket.listed().stream().skip(before))
        .filteredOn(prefix -> prefix.contains(other.toString()))
        .containsExactly("backups/archives/" + other + "/");
  }

  /** Waits without a request to the store. */
  private void awaitRounds(TestNode peer, int rounds) {
    for (int round = 0; round < rounds; round++) {
      long since = clock.millis();
      Polling.await(() ->
          clock.millis() - since
              > Objects.requireNonNull(archives(peer).localStatus().getFirst().ageSec()) * 1e3
                  + 100);
    }
  }

  @Test
  void anIdleCollectionWritesNothingAndClosesAndStaysRestorable() throws IOException {
    var node =
        start(1, FreePortAllocator.next(), new ResidencySettings(Duration.ofMillis(100), 10));
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 100, 1);
    var written = state(node);
    awaitArchived(node);
    var files = storedFiles("archives");
    Polling.await(() -> node.node().dataPlane().registry.resident().isEmpty());
    long closings = node.node().dataPlane().registry.counts().closings();

    awaitArchived(node);
    long idle = awaitArchived(node);

    assertThat(storedFiles("archives")).isEqualTo(files);
    assertThat(node.node().dataPlane().registry.counts())
        .isEqualTo(new ReplicaRegistry.Counts(0, 1, closings));
    assertRestores(node, new State(idle, written.points()));
  }
}
