package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.collections.NewShardKey;
import io.sampo.cluster.api.collections.ReshardingControlRequest;
import io.sampo.cluster.backup.store.SnapshotStore;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.shard.residency.ResidencySettings;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.schema.ShardingMethod;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests restores to a moment, and reads of the feed from an archive. */
class ArchivesTest extends ArchiveFixture {
  @Test
  void restoresAcrossMovesReshardingsAndTheLossOfTheArchivingPeer() throws Exception {
    bucket = TestBucket.start();
    var first = start(1, 2, 3);
    first.awaitVoters();
    first.create(2, 1, null);
    write(first, "c", 0, 300, 1);
    archive(first, 3600);
    var states = new ArrayList<State>();
    for (int shards : List.of(4, 1, 2)) {
      write(first, "c", 50L * shards, 400, 10 + shards);
      delete(first, 10L * shards);
      states.add(state(first));
      get(
          first
              .node()
              .collections()
              .reshard("c", ReshardingControlRequest.Start.to(shards, null), null));
      Polling.await(
          () -> entry(first).resharding() == null && entry(first).shards().size() == shards);
    }
    var lost =
        peer(new PeerId(Objects.requireNonNull(get(archives(first).status()).getFirst().peerId())));
    var other = peers.stream().filter(peer -> !peer.equals(lost)).findFirst().orElseThrow();
    for (var shard : entry(other).shardIds()) {
      write(other, "c", 0, 100, 20 + shard.value());
      moveAway(other, shard, lost);
    }
    states.add(state(other));
    peers.remove(lost);
    get(lost.node().handOver());
    lost.close();
    write(other, "c", 380, 420, 30);
    states.add(state(other));
    Polling.await(() -> get(archives(other).status()).getFirst().ageSec() != null);

    assertThat(ranges(other)).hasSize(1);
    var back = start(lost.id().value(), lost.port(), ResidencySettings.UNLIMITED);
    Polling.await(
        () -> get(archives(back).status()).stream().allMatch(status -> status.ageSec() != null));
    states.forEach(state -> assertRestores(other, state));
    assertThat(other.node().catalog().resolve("r2").orElseThrow().shards()).hasSize(4);
  }

  /** {@code RepeatedTaskTest} shows that rounds are one interval apart. */
  @Test
  void losingAllDisksKeepsWhatWasAcknowledgedBeforeTheSecondToLastChunk() throws Exception {
    bucket = TestBucket.start();
    var store = bucket.store();
    var first = start(1, 2);
    first.create(2, 2, null);
    configure(first, "sampo_min_in_sync", 2L); // more than the new cluster has
    archive(first, 3600);
    var descriptor = store.list("backups/archives/" + entry(first).uuid()).getFirst().name();
    var chunks = descriptor.replace(".json", "/0");
    var acknowledged = new AtomicInteger();
    var ends = new AtomicBoolean();
    var writes =
        CompletableFuture.runAsync(
            () -> {
              for (int id = 0; !ends.get(); id++) {
                write(first, "c", id, id + 1L, 1);
                acknowledged.set(id + 1);
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
              }
            },
            Thread::startVirtualThread);
    // By number of chunks: the writes that were acknowledged while the bucket had no more.
    var written = new TreeMap<Integer, Integer>();
    var surviving = new ArrayList<SnapshotStore.StoredFile>();
    Polling.await(() -> {
      int points = acknowledged.get();
      surviving.clear();
      surviving.addAll(store.list(chunks));
      written.put(surviving.size(), points);
      return surviving.size() >= written.firstKey() + 5;
    });
    ends.set(true);
    writes.join();
    stopPeers();
    // An orderly stop stores the rest, which lost disks would not.
    for (var file : store.list(chunks)) {
      if (!surviving.contains(file)) {
        store.remove(file.name());
      }
    }

    var fresh = start(7);
    get(archives(fresh).restore(null, "latest", "again", _ -> {}));

    int required = written.floorEntry(surviving.size() - 2).getValue();
    assertThat(points(fresh, "again"))
        .containsAll(
            IntStream.range(0, required).mapToObj(id -> id + " 1.0 " + id + ".0").toList());
    assertThat(required).isPositive();
  }

  @Test
  void theReplayOfALongChainCanBeAbortedAndGoesOnAfterARestart() throws IOException {
    var node = start(1);
    node.create(2, 1, null);
    write(node, "c", 0, 50, 1);
    archive(node, 3600);
    write(node, "c", 40, 80, 2);
    delete(node, 7);
    var collection = entry(node).uuid();
    for (int chunk = 0; chunk < 1010; chunk++) {
      clockOffsetMillis.incrementAndGet();
      flushArchive(node, collection, 0);
    }
    write(node, "c", 70, 90, 3);
    delete(node, 45);
    var last = state(node);
    awaitArchived(node);
    var late = lastChunkWithOperations();
    var aside = folder.resolve("aside");

    var aborted = startStalledReplay(node, late, aside);
    assertThat(get(node.node().snapshots().restores().abort("r", TestNode.PATIENCE))).isTrue();
    assertThatThrownBy(() -> get(aborted)).hasMessageContaining("was aborted");
    assertThat(node.node().catalog().resolve("r")).isEmpty();

    Files.move(aside, late);
    var _ = startStalledReplay(node, late, aside);
    stopPeers();
    Files.move(aside, late);
    var restarted = start(1, node.port(), ResidencySettings.UNLIMITED);
    var progress = restarted.node().snapshots().restores();
    Polling.await(() -> progress.list().isEmpty());

    assertThat(progress.get("r", Rights.ALL).stage()).isEqualTo("finished");
    assertThat(points(restarted, "r")).isEqualTo(last.points());
    write(restarted, "c", 0, 5, 4);
    assertRestores(restarted, state(restarted));
    assertThat(ranges(restarted)).hasSize(1);
  }

  /** Restores the latest moment as {@code r}, until its second step misses the chunk. */
  private static CompletionStage<?> startStalledReplay(TestNode node, Path chunk, Path aside)
      throws IOException {
    var restores = node.node().snapshots().restores();
    var release = occupy(node.node().parts.executors.backups());
    var call = archives(node).restore("c", "latest", "r", _ -> {});
    try {
      Polling.await(() -> !restores.list().isEmpty());
      Files.move(chunk, aside);
    } finally {
      release.complete(null);
    }
    Polling.await(() -> restores.get("r", Rights.ALL).error() != null);
    var status = restores.get("r", Rights.ALL);
    assertThat(status.stage()).isEqualTo("replaying");
    assertThat(status.shardsDone()).isEqualTo(1000);
    return call;
  }

  @Test
  void thePresentIsRestorableRightAfterAShardKeyIsCreated() {
    var first = start(1, 2);
    first.create(1, 1, ShardingMethod.CUSTOM);
    archive(first, 3600);
    var archiving =
        peer(new PeerId(Objects.requireNonNull(get(archives(first).status()).getFirst().peerId())));

    for (int key = 0; key < 30; key++) {
      var wanted = new NewShardKey(new ShardKey.Name("k" + key), 2, 1 + key / 2 % 2, null, null);
      get(peers.get(key % 2).node().collections().createShardKey("c", wanted, null));
      long now = clock.millis();
      flushArchive(archiving, entry(archiving).uuid(), now);

      var status = get(archives(archiving).status());
      assertThat(ranges(archiving))
          .as("after key %d: %s", key, status)
          .singleElement()
          .matches(range -> range.to().toEpochMilli() >= now);
    }
  }

  @Test
  void anyPeerServesTheArchiveInTheFolderOfAnother() {
    var first = start(1, 2);
    first.create(2, 2, null);
    configure(first, "sampo_min_in_sync", 2L); // so that the replay needs the rebuilt replicas
    archive(first, 3600);
    write(first, "c", 0, 100, 1);
    var before = state(first);
    write(first, "c", 50, 150, 2);
    var last = points(first, "c");
    get(first.node().collections().delete("c", null));

    for (var peer : peers) {
      assertRestores(peer, before);
      get(archives(peer).restore("c", "latest", "latest" + peer.id(), _ -> {}));
      assertThat(points(peer, "latest" + peer.id())).isEqualTo(last);
    }
  }

  @Test
  void aRestoreOverTheCollectionEndsTheRangeAndStartsAnother() {
    var node = start(1);
    node.create(1, 1, null);
    archive(node, 3600);
    write(node, "c", 0, 10, 1);
    var backup = BackupsTest.backup(node);
    write(node, "c", 5, 20, 2);
    var overwritten = state(node);
    awaitArchived(node);

    BackupsTest.restore(node, backup);
    Polling.await(() -> ranges(node).size() == 2);
    write(node, "c", 0, 2, 3);

    assertThat(ranges(node).getFirst().endReason()).startsWith("gap");
    long inGap = ranges(node).getFirst().to().toEpochMilli() + 1;
    assertThatThrownBy(() -> assertRestores(node, new State(inGap, List.of())))
        .hasMessageContaining("Restorable are: ");
    assertRestores(node, state(node));
    assertRestores(node, overwritten);
  }

  @Test
  void theFeedReadsFromTheArchiveWhatNoWalHas() {
    var first = start(1, 2, 3);
    first.create(1, 1, null);
    archive(first, 3600);
    var shard = new ShardId(0);
    var archiving =
        peer(new PeerId(Objects.requireNonNull(get(archives(first).status()).getFirst().peerId())));
    moveAway(first, shard, archiving);
    var lost = holder(first, shard);
    write(first, "c", 0, 20, 0);
    var cursor = first.node().parts.feed.head(entry(first).uuid(), null);
    for (int round = 1; round <= 3; round++) {
      write(first, "c", 0, 20, round);
      awaitArchived(first);
    }
    moveAway(first, shard, archiving);
    var reader = holder(first, shard);
    peers.remove(lost);
    lost.close();

    var ticks = new ArrayList<Long>();
    while (ticks.size() < 3) {
      var page = (FeedResult.Page) reader.node().parts.feed.read(cursor, 1, TestNode.PATIENCE);
      page.logs().forEach(log -> log.operations().forEach(one -> ticks.add(one.stamp().tick())));
      cursor = page.next();
    }

    assertThat(ticks).containsExactly(2L, 3L, 4L);
  }
}
