package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.points.PointRead;
import io.sampo.cluster.api.points.PointsApi;
import io.sampo.cluster.api.points.Query;
import io.sampo.cluster.api.points.QueryRequest;
import io.sampo.cluster.api.points.ReadOptions;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.VectorInput;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends requests that find a payload damaged. With a second replica, clients must not notice. */
class DamageFailoverTest {
  private static final int POINTS = 72;

  /** The last point is on a later page of a streamed response. */
  private static final String TEXT = "x".repeat(100_000);

  private static final PointId LAST = PointId.num(POINTS - 1);
  private static final Filter ANN =
      Filter.must(Condition.Field.match("owner", new Condition.Match.Keyword("ann")));
  private static final List<TestNode> PEERS = new ArrayList<>();

  @TempDir private static Path folder;
  private Path damaged = Path.of("");

  @BeforeAll
  static void start() throws IOException {
    TestNode.startAll(folder, 2, PEERS);
  }

  @AfterAll
  static void stop() {
    PEERS.reversed().forEach(TestNode::close);
  }

  /** Damages the peer with the higher id, which leads the ordered writes. */
  @BeforeEach
  void storeAndDamage() {
    PEERS.getLast().create(1, 2, null);
    var all =
        LongStream.range(0, POINTS)
            .mapToObj(id -> new Point(PointId.num(id), Map.of("", vector(id)), payload(id)))
            .toList();
    get(
        points(2)
            .update(
                "c",
                new UpdateRequest.Upsert(all, UpdateRequest.UpdateMode.UPSERT, null, null),
                UpdateFixtures.WAIT));
    damaged = folder.resolve("peer-2/collections/c/0/segment-0/payloads");
    try (var file = LocalDisk.INSTANCE.open(damaged)) {
      file.write(ByteBuffer.allocate(1), (long) POINTS * TEXT.length());
    }
  }

  /** Makes the damage outlast the replay of the WAL, so that the replica is set aside. */
  private static void awaitFlush() {
    var manifest = folder.resolve("peer-2/collections/c/0").resolve(Manifest.NAME);
    Polling.await(() ->
        ManifestCodec.decode(manifest, LocalDisk.INSTANCE.read(manifest))
                .segments()
                .getLast()
                .files()
                .extent(SegmentFiles.PAYLOADS)
                .lengthBytes()
            > (long) POINTS * TEXT.length());
  }

  @AfterEach
  void deleteCollectionAndCheckTheIssue() {
    get(PEERS.getFirst().node().collections().delete("c", TestNode.PATIENCE));
    var issues = PEERS.getLast().node().upkeep().issues();
    assertThat(issues.list())
        .filteredOn(Issue.DamagedFile.class::isInstance)
        .singleElement()
        .asString()
        .contains(damaged.toString());
    issues.clear();
  }

  private static PointsApi points(int peer) {
    return PEERS.get(peer - 1).node().points();
  }

  private static VectorValue vector(long id) {
    return new VectorValue.Dense(new float[] {(float) id, 0});
  }

  private static Payload payload(long id) {
    return Payloads.encode(Map.of("n", id, "owner", "ann", "text", TEXT));
  }

  private static QueryRequest nearest(Filter filter) {
    return new QueryRequest(
        List.of(),
        new Query.Nearest(new VectorInput.Raw(vector(0)), null),
        "",
        filter,
        SearchParams.DEFAULT,
        null,
        POINTS,
        0,
        PayloadSelector.ALL,
        VectorSelector.NONE,
        null,
        null,
        false);
  }

  private static long countOfAnn(int peer) {
    return get(points(peer).read("c", new PointRead.Count(ANN, true, null), ReadOptions.DEFAULT));
  }

  @Test
  void aLocalReadGoesToTheOtherReplica() {
    assertThat(countOfAnn(2)).isEqualTo(POINTS);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aStreamedSearchSurvivesDamageInItsFilterOrInALaterPage(boolean isFiltered) {
    var first =
        get(points(2).readPages("c", nearest(isFiltered ? ANN : Filter.ALL), ReadOptions.DEFAULT));
    var hits = new ArrayList<ScoredPoint>();

    get(first.forEach(hits::addAll));

    assertThat(first.next()).isNotNull();
    assertThat(hits.stream().map(hit -> ContentHash.payload(Objects.requireNonNull(hit.payload()))))
        .containsExactlyElementsOf(
            LongStream.range(0, POINTS).mapToObj(id -> ContentHash.payload(payload(id))).toList());
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "2, WEAK, false",
    "2, WEAK, true",
    "1, WEAK, false",
    "1, MEDIUM, true",
    "2, STRONG, false",
    "1, STRONG, true"
  })
  void aWriteSucceedsAndIsVisibleOnBothPeers(
      int peer, WriteOptions.Ordering ordering, boolean isFiltered) {
    PointSelector last =
        isFiltered
            ? new PointSelector.Matching(
                Filter.must(Condition.Field.match("n", new Condition.Match.Int(POINTS - 1))))
            : new PointSelector.Ids(List.of(LAST));
    var toBob =
        new UpdateRequest.SetPayload(Payloads.encode(Map.of("owner", "bob")), last, null, null);

    if (ordering == WriteOptions.Ordering.STRONG) {
      awaitFlush();
    }

    get(points(peer).update("c", toBob, UpdateFixtures.options(true, ordering)));

    assertThat(countOfAnn(2)).isEqualTo(POINTS - 1);
    assertThat(countOfAnn(1)).isEqualTo(POINTS - 1);
  }
}
