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
import io.sampo.storage.shard.ShardRead;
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

  static Stream<ShardRead.SingleThreaded<?>> reads() {
    var payload = PayloadSelector.ALL;
    var vectors = VectorSelector.ALL;
    return Stream.of(
        new ShardRead.Retrieve(List.of(PointId.num(1)), payload, vectors),
        new ShardRead.Scroll(null, 10, Filter.ALL, payload, vectors),
        new ShardRead.Sample(1, Filter.ALL, 10),
        new ShardRead.Count(Filter.ALL, true),
        new ShardRead.MatchingIds(Filter.ALL),
        new ShardRead.ReadPointStates(null, 10),
        new ShardRead.ComputeDigest(),
        new ShardRead.LoadContent(List.of(), payload, vectors));
  }

  @ParameterizedTest
  @MethodSource("reads")
  void readsRunOnTheThreadsForReads(ShardRead.SingleThreaded<?> request) {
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
  void noReadBeginsAfterItsDeadline(ShardRead.SingleThreaded<?> request) {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      var passed = new Deadline("test", Duration.ofSeconds(1), System.nanoTime() - 1);

      assertThat(rig.engine().view().read(request, passed).toCompletableFuture())
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withCauseInstanceOf(RejectedException.class);
    }
  }
}
