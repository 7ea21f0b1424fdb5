package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.runtime.ChainedExecutor;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.persistence.typed.PublishedEvent;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Counts the hand-overs between threads from the call of the API to its response. The caller is a
 * chained task, and nothing else can reach its thread. So a response on that thread proves that the
 * replica's actor, the journal's, the commit and the engine have all run there. A client's write
 * has three more: from the socket to the connection's actor, from there to the replica, and back.
 */
@Timeout(60)
class WriteThreadsTest {
  private static final String CALLER = "caller";
  private static final int MAX_ATTEMPTS = 200;
  private static final PointSelector ONE = new PointSelector.Ids(List.of(PointId.num(0)));
  private static final List<TestNode> PEERS = new ArrayList<>();

  @BeforeAll
  static void start(@TempDir Path folder) throws IOException {
    TestNode.startAll(folder, 1, PEERS);
    PEERS.getFirst().create(1, 1, null);
  }

  @AfterAll
  static void stop() {
    PEERS.forEach(TestNode::close);
  }

  private static UpdateRequest upsert(int points) {
    Map<String, VectorValue> vector = Map.of("", new VectorValue.Dense(new float[] {1, 2}));
    return new UpdateRequest.Upsert(
        LongStream.range(0, points)
            .mapToObj(id -> new Point(PointId.num(id), vector, Payload.EMPTY))
            .toList(),
        UpdateRequest.UpdateMode.UPSERT,
        null,
        null);
  }

  /** Returns the name of the thread that completes the write. */
  private static String respondingThread(UpdateRequest request, boolean wait) {
    var options = UpdateFixtures.options(wait, WriteOptions.Ordering.WEAK);
    var caller = new ChainedExecutor(CALLER, 1);
    try {
      return get(
          CompletableFuture.supplyAsync(
                  () ->
                      PEERS
                          .getFirst()
                          .node()
                          .points()
                          .update("c", request, options)
                          .thenApply(_ -> Thread.currentThread().getName()),
                  caller)
              .thenCompose(thread -> thread));
    } finally {
      caller.shutdown();
    }
  }

  /** Repeats the write until it is alone: it may meet a flush, or the end of its predecessor. */
  private static void assertNoHandOver(UpdateRequest request, boolean wait) {
    assertThat(
            Stream.generate(() -> respondingThread(request, wait))
                .limit(MAX_ATTEMPTS)
                .filter(thread -> thread.startsWith(CALLER))
                .findFirst())
        .as("a response on the caller's thread")
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLoneUpsertOfOnePointHasNoHandOver(boolean wait) {
    assertNoHandOver(upsert(1), wait);
  }

  static Stream<UpdateRequest> edits() {
    return Stream.of(
        new UpdateRequest.Delete(ONE, null),
        new UpdateRequest.SetPayload(Payload.EMPTY, ONE, null, null),
        new UpdateRequest.Upsert(
            ((UpdateRequest.Upsert) upsert(1)).points(),
            UpdateRequest.UpdateMode.UPDATE_ONLY,
            null,
            null));
  }

  @ParameterizedTest
  @MethodSource("edits")
  void aLoneEditOfOnePointHasNoHandOver(UpdateRequest edit) {
    respondingThread(upsert(1), true);

    assertNoHandOver(edit, true);
  }

  @Test
  void aWriteDoesNotWakeTheEventStream() {
    var system = PEERS.getFirst().system();
    var probe = TestProbe.create(system);
    system
        .eventStream()
        .tell(new EventStream.Subscribe<>(PublishedEvent.class, probe.ref().narrow()));
    system.eventStream().tell(new EventStream.Subscribe<>(String.class, probe.ref().narrow()));

    respondingThread(upsert(1), true);
    system.eventStream().tell(new EventStream.Publish<>("end"));

    probe.expectMessage("end");
  }

  @Test
  void aLargeUpsertIsAppliedByAThreadThatYieldsToRequests() {
    assertThat(respondingThread(upsert(2000), true)).startsWith("sampo-applies-");
  }
}
