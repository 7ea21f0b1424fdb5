package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ShardSearcherTest {
  @TempDir Path folder;

  static Stream<ShardReadRequest.SingleThreaded<?>> reads() {
    var payload = PayloadSelector.ALL;
    var vectors = VectorSelector.ALL;
    return Stream.of(
        new ShardReadRequest.Retrieve(List.of(PointId.num(1)), payload, vectors),
        new ShardReadRequest.Scroll(null, 10, Filter.ALL, payload, vectors),
        new ShardReadRequest.Sample(1, Filter.ALL, 10, false),
        new ShardReadRequest.Count(Filter.ALL, true),
        new ShardReadRequest.MatchingIds(Filter.ALL),
        new ShardReadRequest.ReadPointStates(null, 10),
        new ShardReadRequest.ComputeDigest(),
        new ShardReadRequest.LoadContent(List.of(), payload, vectors));
  }

  @ParameterizedTest
  @MethodSource("reads")
  void readsRunOnTheThreadsForReads(ShardReadRequest.SingleThreaded<?> request) {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      var waiting = new ArrayDeque<Runnable>();
      rig.searchOn(waiting::add);
      var view = rig.engine().view();

      var response = view.read(request, EngineHarness.LATE).toCompletableFuture();

      assertThat(response).isNotDone();
      waiting.remove().run();
      assertThat(response)
          .isCompletedWithValueMatching(view.readSync(request, EngineHarness.LATE)::equals);
    }
  }

  /** Reads whose deadline passed in the queue must not delay other reads. */
  @ParameterizedTest
  @MethodSource("reads")
  void noReadBeginsAfterItsDeadline(ShardReadRequest.SingleThreaded<?> request) {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      var passed = new Deadline("test", Duration.ofSeconds(1), System.nanoTime() - 1);

      assertThat(rig.engine().view().read(request, passed).toCompletableFuture())
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withCauseInstanceOf(RejectedException.class);
    }
  }
}
