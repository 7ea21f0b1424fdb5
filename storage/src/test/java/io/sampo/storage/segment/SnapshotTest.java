package io.sampo.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RefusedException;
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

class SnapshotTest {
  @TempDir Path folder;

  static Stream<ShardRead.Direct<?>> reads() {
    var payload = PayloadSelector.ALL;
    var vectors = VectorSelector.ALL;
    return Stream.of(
        new ShardRead.Retrieve(List.of(PointId.num(1)), payload, vectors),
        new ShardRead.Scroll(null, 10, Filter.ALL, payload, vectors),
        new ShardRead.Sample(1, Filter.ALL, 10),
        new ShardRead.Count(Filter.ALL, true),
        new ShardRead.Matching(Filter.ALL),
        new ShardRead.States(null, 10),
        new ShardRead.Sum(),
        new ShardRead.Complete(List.of(), payload, vectors));
  }

  @ParameterizedTest
  @MethodSource("reads")
  void readsRunOnTheThreadsForReads(ShardRead.Direct<?> request) {
    try (var rig = new EngineRig(folder, EngineRig.plain(2, Distance.DOT))) {
      var waiting = new ArrayDeque<Runnable>();
      rig.searchOn(waiting::add);
      var view = rig.engine().view();

      var answer = view.read(request, EngineRig.LATE).toCompletableFuture();

      assertThat(answer).isNotDone();
      waiting.remove().run();
      assertThat(answer)
          .isCompletedWithValueMatching(view.readHere(request, EngineRig.LATE)::equals);
    }
  }

  /** Reads whose deadline passed in the queue must not delay other reads. */
  @ParameterizedTest
  @MethodSource("reads")
  void noReadBeginsAfterItsDeadline(ShardRead.Direct<?> request) {
    try (var rig = new EngineRig(folder, EngineRig.plain(2, Distance.DOT))) {
      var passed = new Deadline("test", Duration.ofSeconds(1), System.nanoTime() - 1);

      assertThat(rig.engine().view().read(request, passed).toCompletableFuture())
          .failsWithin(Duration.ZERO)
          .withThrowableThat()
          .withCauseInstanceOf(RefusedException.class);
    }
  }
}
