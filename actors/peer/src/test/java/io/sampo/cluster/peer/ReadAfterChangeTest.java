package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.collections.AliasAction;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a client reads on one peer while or after data changes through another. */
@Timeout(180)
@Tag("extended")
class ReadAfterChangeTest {
  private static final int POINTS = 30;
  private static final ReadOptions ALL =
      new ReadOptions(
          new ReadOptions.Consistency.Level(ReadOptions.Consistency.Name.ALL),
          null,
          RequestContext.INTERNAL);

  @TempDir Path folder;
  private final List<TestNode> peers = new ArrayList<>();

  @AfterEach
  void stop() {
    peers.forEach(TestNode::close);
  }

  @Test
  void otherPeersSeeAcknowledgedMetadataAndPointsThatAreBeingUpdated() throws IOException {
    TestNode.startAll(folder, 2, peers);
    var writer = peers.getFirst();
    var reader = peers.getLast();
    writer.create(1, 2, null);
    LongStream.range(0, POINTS).forEach(id -> upsert(writer, id, 0));

    readWhileUpdating(writer, reader);

    var collections = writer.node().collections();
    for (int i = 0; i < 10; i++) {
      get(collections.changeAliases(List.of(new AliasAction.Create("c", "live")), null));
      assertThat(reader.node().collections().exists("live")).isTrue();
      get(collections.changeAliases(List.of(new AliasAction.Delete("live")), null));
      assertThat(reader.node().collections().exists("live")).isFalse();
    }
    get(collections.delete("c", null));
    assertThat(reader.node().collections().exists("c")).isFalse();
  }

  private static void readWhileUpdating(TestNode writer, TestNode reader) {
    var updates =
        CompletableFuture.runAsync(
            () -> LongStream.range(1, 200).forEach(version -> upsert(writer, 5, version)),
            Thread.ofPlatform()::start);
    var scroll =
        new PointRead.Scroll(null, 10, null, PayloadSelector.ALL, VectorSelector.ALL, null, null);
    try {
      do {
        var page = get(reader.node().points().read("c", scroll, ALL));
        assertThat(page.points()).hasSize(10);
        assertThat(page.next()).isEqualTo(PointId.num(10));
      } while (!updates.isDone());
    } finally {
      updates.join();
    }
  }

  private static void upsert(TestNode peer, long id, long version) {
    var point =
        new Point(
            PointId.num(id),
            Map.of("", new VectorValue.Dense(new float[] {id, 1})),
            Payloads.encode(Map.of("version", version)));
    var upsert =
        new UpdateRequest.Upsert(List.of(point), UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
  }
}
