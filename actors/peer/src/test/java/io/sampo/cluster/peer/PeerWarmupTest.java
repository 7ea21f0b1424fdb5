package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.shard.ProfileRecorder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PeerWarmupTest {
  private static final QueryRequest QUERY =
      new QueryRequest(
          List.of(),
          new Query.Nearest(new VectorInput.Raw(new VectorValue.Dense(new float[] {7, 1})), null),
          "",
          null,
          SearchParams.DEFAULT,
          null,
          5,
          0,
          PayloadSelector.ALL,
          VectorSelector.NONE,
          null,
          null,
          false);

  private final List<TestNode> peers = new ArrayList<>();

  @AfterEach
  void stop() {
    peers.forEach(TestNode::close);
  }

  @Test
  void aPeerSendsRemoteReadsToItselfThatNobodyCounts(@TempDir Path folder) throws Exception {
    TestNode.startAll(folder, 2, peers);
    var peer = peers.getFirst();
    peer.create(2, 1, null);
    var points = LongStream.range(0, 50).mapToObj(PeerWarmupTest::point).toList();
    var upsert = new UpdateRequest.Upsert(points, UpdateRequest.UpdateMode.UPSERT, null, null);
    get(peer.node().points().update("c", upsert, UpdateFixtures.WAIT));
    var own = peer.node().dataPlane().registry.resident().keySet().iterator().next();
    var warmup =
        peer.node().warmup().points(new JitWarmupDataSource.Target("c", own.shard(), "", 2, true));

    // A read that fails, as on a busy machine, falls back to the replica itself.
    Polling.await(() -> {
      var recorder = new ProfileRecorder("test", peer.id(), ProfileStep.Level.EXPLAINED);
      var context =
          new RequestContext(
              Rights.ALL,
              RequestHeaders.NONE,
              Reservation.UNLIMITED,
              null,
              recorder.root(),
              null,
              Place.NONE);
      assertThat(get(warmup.read("c", QUERY, new ReadOptions(null, null, context)))).hasSize(5);
      var steps = recorder.snapshot().root().all();
      assertThat(steps).map(Profile.Step::peer).containsOnly(peer.id());
      return steps.stream()
          .filter(step -> step.number(ProfileDetail.TO_PEER) == peer.id().value())
          .anyMatch(
              step -> !step.details().containsKey(ProfileDetail.ERROR) && !step.steps().isEmpty());
    });

    assertThat(comparedBytes()).isZero();
    get(peer.node().points().read("c", QUERY, ReadOptions.DEFAULT));
    assertThat(comparedBytes()).isPositive();
  }

  private long comparedBytes() {
    return peers.stream()
        .flatMap(peer -> peer.node().dataPlane().registry.resident().values().stream())
        .map(replica -> replica.stats().engine().usage())
        .mapToLong(usage -> usage.of(Counter.CPU))
        .sum();
  }

  private static Point point(long id) {
    return new Point(
        PointId.num(id),
        Map.of("", new VectorValue.Dense(new float[] {(float) id, 0})),
        Payloads.encode(Map.of("n", id)));
  }
}
