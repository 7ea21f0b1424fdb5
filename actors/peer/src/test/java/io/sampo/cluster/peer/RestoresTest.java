package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.backup;
import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.restore;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.backup.store.TestBucket;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.CollectionInfo;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests restores that are held in their first stage, on in-process peers that share a bucket. */
@Tag("long")
@Timeout(240)
class RestoresTest {
  @TempDir Path folder;

  private final List<TestNode> peers = new ArrayList<>();
  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private TestBucket bucket;

  @BeforeEach
  void startBucket() throws Exception {
    bucket = TestBucket.start();
  }

  @AfterEach
  void stop() throws Exception {
    release.complete(null);
    peers.reversed().forEach(TestNode::close);
    bucket.close();
  }

  @Test
  void anotherPeerFinishesTheRestoreOfOneThatIsGone() {
    start(3);
    var first = peers.getFirst();
    first.awaitVoters();
    first.create(3, 3, null);
    write(first, "c", 0, 300, 1);
    var before = points(first, "c");
    var backup = backup(first);
    write(first, "c", 100, 400, 2);
    var leaving = peers.getLast();
    var _ = startHeld(leaving, backup);

    peers.remove(leaving);
    get(leaving.node().handOver());
    leaving.close();

    Polling.await(() -> entry(first).runningRestore().isEmpty());
    var restore = first.node().snapshots().restores().get("c", Rights.ALL);
    assertThat(restore.stage()).isEqualTo("finished");
    assertThat(restore.peerId()).isNotEqualTo(leaving.id().value());
    assertThat(entry(first).shards().values())
        .containsOnly(
            Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.ACTIVE, 3L, ReplicaState.DEAD));
    assertThat(points(first, "c")).isEqualTo(before);
    assertThat(points(peers.getLast(), "c")).isEqualTo(before);
  }

  @Test
  void aRestoreExcludesOtherWorkUntilAnyPeerAbortsIt() {
    start(2);
    var first = peers.getFirst();
    var second = peers.getLast();
    first.create(2, 2, null);
    write(first, "c", 0, 100, 1);
    var backup = backup(first);
    get(first.node().collections().delete("c", null));
    var call = startHeld(first, backup);
    var restores = second.node().snapshots().restores();

    assertThat(restores.list())
        .singleElement()
        .extracting(status ->
            List.of(status.peerId(), status.stage(), status.shardsDone(), status.shardsTotal()))
        .isEqualTo(List.of(first.id().value(), "validating", 0, 2));
    assertThatThrownBy(() -> write(second, "c", 500, 501, 1))
        .hasMessageContaining("c is being restored");
    assertThatThrownBy(() -> points(second, "c")).hasMessageContaining("c is being restored");
    assertThat(get(second.node().collections().info("c")).status())
        .isEqualTo(CollectionInfo.Status.YELLOW);
    assertThatThrownBy(() -> restore(second, backup)).hasMessageContaining("c is being restored");
    assertThatThrownBy(() -> backup(second)).hasMessageContaining("c is being restored");
    assertThatThrownBy(() -> get(second.node().snapshots().backups().delete(backup.name())))
        .hasMessageContaining("abort that first");

    assertThat(get(restores.abort("c", TestNode.PATIENCE))).isTrue();
    assertThatThrownBy(() -> get(call)).hasMessageContaining("was aborted");
    assertThat(second.node().collections().list()).isEmpty();

    release.complete(null);
    restore(second, backup);
    assertThat(points(first, "c")).hasSize(100);
    assertThat(get(restores.abort("c", TestNode.PATIENCE))).isFalse();
  }

  private void start(int count) {
    for (int id = 1; id <= count; id++) {
      peers.add(
          TestNode.start(
              folder,
              id,
              FreePortAllocator.next(),
              peers.stream().findFirst().map(TestNode::uri),
              0,
              Optional.of(bucket.settings())));
    }
  }

  /** Starts a restore whose downloads on that peer wait for {@link #release}. */
  private CompletionStage<Boolean> startHeld(TestNode peer, BackupsApi.Backup backup) {
    var downloads = (ThreadPoolExecutor) peer.node().parts.executors.backups();
    for (int i = 0; i < downloads.getCorePoolSize(); i++) {
      var _ = downloads.submit(() -> release.get());
    }
    var call = peer.node().snapshots().backups().restore(backup.name(), List.of(), null, _ -> {});
    Polling.await(() ->
        peers.stream().noneMatch(each -> each.node().snapshots().restores().list().isEmpty()));
    return call;
  }
}
