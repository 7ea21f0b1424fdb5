package io.sampo.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.collections.ReplicaChangeRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.wire.FreePortAllocator;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import io.sampo.transfer.model.TransferMethod;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests snapshot transfers of a shard between two in-process peers. */
@Timeout(90)
class MovedFilesTest {
  @TempDir Path folder;

  private static void write(TestNode peer, long from, long to) {
    var points =
        LongStream.range(from, to)
            .mapToObj(id ->
                new Point(
                    PointId.num(id),
                    Map.of("", new VectorValue.Dense(new float[] {id, 1})),
                    Payload.EMPTY))
            .toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    TestNode.get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
  }

  private static long count(TestNode peer) {
    var all = new PointRead.Count(Filter.ALL, true, null);
    return TestNode.get(peer.node().points().read("c", all, ReadOptions.DEFAULT));
  }

  private static CollectionClusterInfo report(TestNode peer) {
    return TestNode.get(peer.node().cluster().collection("c"));
  }

  /** Returns the peer that holds the shard, according to {@code peer}. */
  private static PeerId holder(TestNode peer) {
    var report = report(peer);
    return report.remote().isEmpty() ? report.self() : report.remote().getFirst().peer();
  }

  private static void transfer(TestNode asked, TestNode from, TestNode to, boolean keepsSource) {
    var route = new ReplicaChangeRequest.TransferRoute(new ShardId(0), null, from.id(), to.id());
    var change = new ReplicaChangeRequest.Transfer(route, keepsSource, null);
    TestNode.get(asked.node().collections().changeShards("c", change, null));
  }

  @Test
  void aShardMovesThereAndBackWhileItIsWrittenTo() {
    moveDuringWrites(2);
  }

  @Test
  @Tag("long")
  void aShardMovesRepeatedlyWhileItIsWrittenTo() {
    moveDuringWrites(4);
  }

  private void moveDuringWrites(int rounds) {
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      first.create(1, 1, null);
      write(first, 0, 5000);
      long written = 5000;
      // Polling could miss a short transfer.
      var method = new AtomicReference<@Nullable TransferMethod>();
      first
          .node()
          .metadataPlane()
          .metadata()
          .catalog()
          .listenToCollections(state ->
              state
                  .resolve("c")
                  .orElseThrow()
                  .transfers()
                  .forEach(transfer -> method.set(transfer.method())));
      for (int round = 0; round < rounds; round++) {
        var from = holder(first).equals(first.id()) ? first : second;
        var to = from.equals(first) ? second : first;
        method.set(null);
        transfer(first, from, to, false);
        while (!report(first).transfers().isEmpty()) {
          write(from, written, written + 100);
          written += 100;
        }
        assertThat(method.get()).isEqualTo(TransferMethod.SNAPSHOT);
        assertThat(holder(first)).isEqualTo(to.id());
        assertThat(count(first)).isEqualTo(written);
        assertThat(count(second)).isEqualTo(written);
      }
      var frozen = folder.resolve("peer-1/frozen");
      Polling.await(
          () -> !LocalDisk.INSTANCE.exists(frozen) || LocalDisk.INSTANCE.list(frozen).isEmpty());
    }
  }

  @Test
  void neitherAMoveNorAReportWaitsForSearches() throws IOException {
    var searched = new CompletableFuture<Void>();
    try (var first = TestNode.start(folder, 1, FreePortAllocator.next(), Optional.empty(), 0);
        var second =
            TestNode.start(folder, 2, FreePortAllocator.next(), Optional.of(first.uri()), 0)) {
      first.create(1, 1, null);
      write(first, 0, 5000);
      var from = holder(first).equals(first.id()) ? first : second;
      var to = from.equals(first) ? second : first;
      try {
        first.node().parts.executors.reads().execute(searched::join);
        second.node().parts.executors.reads().execute(searched::join);

        transfer(first, from, to, false);
        Polling.await(() -> isCopied(first) && isCopied(second));

        for (var peer : List.of(first, second)) {
          assertThat(holder(peer)).isEqualTo(to.id());
          assertThat(TestNode.get(peer.node().collections().info("c")).pointsCount())
              .isEqualTo(5000);
          assertThat(TestNode.get(peer.node().telemetry().collections())).hasSize(1);
          assertThat(TestNode.get(peer.node().cluster().telemetry(3, null)).collections().get("c"))
              .singleElement()
              .satisfies(shard -> assertThat(shard.replicas()).hasSize(1));
        }
      } finally {
        searched.complete(null);
      }
    }
  }

  /** Waits until the transfer has copied some but not all files. */
  private static void awaitSome(TestNode peer) {
    Polling.await(() -> {
      var report = report(peer);
      assertThat(report.transfers()).hasSize(1);
      var copied =
          Optional.ofNullable(report.progress().get(report.transfers().getFirst().number()))
              .flatMap(TransferProgress::files)
              .filter(files -> files.bytes() > 0);
      copied.ifPresent(files -> assertThat(files.bytes()).isLessThan(files.ofBytes()));
      return copied.isPresent();
    });
  }

  private static boolean isCopied(TestNode peer) {
    var report = report(peer);
    return report.transfers().isEmpty()
        && report.local().stream().allMatch(replica -> replica.state() == ReplicaState.ACTIVE)
        && report.remote().stream().allMatch(replica -> replica.state() == ReplicaState.ACTIVE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("extended")
  void aCopyGoesOnWhenTheSourceOrTheTargetRestarts(boolean isSource) throws IOException {
    int[] ports = {FreePortAllocator.next(), FreePortAllocator.next()};
    try (var running = new Peers()) {
      running.start(1, ports[0], Optional.empty());
      running.start(2, ports[1], Optional.of(running.of(1).uri()));
      running.of(1).create(1, 1, null);
      write(running.of(1), 0, 5000);
      long source = holder(running.of(1)).value();
      transfer(running.of(1), running.of(source), running.of(3 - source), true);
      awaitSome(running.of(1));
      assertThat(report(running.of(3 - source)).local())
          .as("nothing comes from the log beside the files")
          .allMatch(replica -> replica.points() == 0);

      long restarted = isSource ? source : 3 - source;
      running.of(restarted).close();
      running.start(restarted, ports[(int) restarted - 1], Optional.empty());
      Polling.await(() -> isCopied(running.of(1)) && isCopied(running.of(2)));
      write(running.of(1), 5000, 5100);
      assertThat(count(running.of(1))).isEqualTo(5100);
      assertThat(count(running.of(2))).isEqualTo(5100);
    }
  }

  /** Test peers by id, with throttled file transfers. */
  private final class Peers implements AutoCloseable {
    private static final long BYTES_PER_SECOND = 100_000;

    private final Map<Long, TestNode> all = new HashMap<>();

    TestNode of(long id) {
      return Objects.requireNonNull(all.get(id));
    }

    void start(long id, int port, Optional<String> bootstrap) {
      all.put(id, TestNode.start(folder, id, port, bootstrap, BYTES_PER_SECOND));
    }

    @Override
    public void close() {
      all.values().forEach(TestNode::close);
    }
  }
}
