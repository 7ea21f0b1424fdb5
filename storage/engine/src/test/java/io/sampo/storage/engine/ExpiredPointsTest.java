package io.sampo.storage.engine;

import static io.sampo.storage.engine.EngineHarness.LATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.HardwareUsageCounter.Counter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.search.ShardSearcher;
import io.sampo.storage.shard.LocalShardReader;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the engine hides expired points and finds their tombstones. */
class ExpiredPointsTest {
  private static final JsonPath AT = JsonPath.of("at");
  private static final JsonPath OTHER = JsonPath.of("other");
  private static final JsonPath GROUP = JsonPath.of("group");
  private static final int IDS = 400;
  private static final int SECONDS = 100;

  @TempDir Path folder = Path.of(".");

  private static String time(long second) {
    return Instant.ofEpochSecond(second).toString();
  }

  private static ExpiryCutoff cutoff(JsonPath field, long second) {
    return new ExpiryCutoff(field, TimeUnit.SECONDS.toMicros(second));
  }

  private static Point point(long id, Map<String, @Nullable Object> payload) {
    return new Point(
        PointId.num(id),
        Map.of("", new VectorValue.Dense(new float[] {id, 1})),
        Payloads.encode(payload));
  }

  private static UpdateOperation upsert(long id, long second) {
    return new UpdateOperation.Upsert(List.of(point(id, Map.of("at", time(second)))));
  }

  private static List<PointRecord> scroll(LocalShardReader view) {
    return view.readSync(
        new ShardReadRequest.Scroll(
            null, IDS, Filter.ALL, PayloadSelector.ALL, VectorSelector.NONE),
        LATE);
  }

  private static List<PointId> ids(List<PointRecord> points) {
    return points.stream().map(PointRecord::id).toList();
  }

  private EngineHarness plain(String name) {
    return new EngineHarness(folder.resolve(name), EngineHarness.plain(2, Distance.EUCLID));
  }

  @Test
  void onlyDatetimesExpireAndTheLatestOfSeveralCounts() {
    var values =
        List.of(
            time(10),
            List.of(time(1), "soon", time(10)),
            "1970-01-01",
            "1970-01-01T00:00:10.000001Z",
            List.of(time(11), time(1)),
            "yesterday",
            1L,
            List.of(),
            Map.of("at", time(1)));
    var points = new ArrayList<Point>();
    values.forEach(value -> points.add(point(points.size(), Map.of("at", value))));
    points.add(point(points.size(), Collections.singletonMap("at", null)));
    points.add(point(points.size(), Map.of()));
    try (var shard = plain("shard")) {
      shard.apply(new UpdateOperation.Upsert(points));

      assertThat(ids(scroll(shard.engine().view().withoutExpired(cutoff(AT, 10)))))
          .isEqualTo(points.stream().skip(3).map(Point::id).toList());
    }
  }

  @Test
  void replicasStillCopyAndCompareExpiredPoints() {
    try (var shard = plain("shard")) {
      shard.apply(upsert(1, 5));
      var stored = shard.engine().view();
      var hiding = stored.withoutExpired(cutoff(AT, 10));

      assertThat(hiding.readSync(new ShardReadRequest.ReadPointStates(null, 10), LATE)).hasSize(1);
      assertThat(hiding.readSync(new ShardReadRequest.ComputeDigest(), LATE))
          .isEqualTo(stored.digest(LATE));
    }
  }

  @Test
  void tombstoneOverridesTheExpiredVersionButNoConcurrentUpsert() {
    var written = new Stamp(new PeerId(9), 1, 1, 100);
    var edited = new Stamp(new PeerId(9), 1, 2, 200);
    var renewed = new Stamp(new PeerId(1), 1, 1, 201);
    var deleted = new Stamp(new PeerId(9), 1, 3, 900);
    var edit =
        new UpdateOperation.SetPayload(
            List.of(PointId.num(1)), Payloads.encode(Map.of("secret", "x")), null);
    try (var leader = plain("leader");
        var other = plain("other")) {
      for (var replica : List.of(leader, other)) {
        replica.apply(written, upsert(1, 5));
        replica.apply(edited, edit);
      }
      var tombstones =
          new UpdateOperation.MergePoints(
              leader.engine().view().tombstonesOfExpired(cutoff(AT, 10), 10, LATE));

      leader.apply(deleted, tombstones);
      leader.apply(written, upsert(1, 5));
      assertThat(leader.all()).isEmpty();
      assertThat(leader.engine().view().states(null, 10, LATE).getFirst().payload())
          .isEqualTo(Payload.EMPTY);

      leader.apply(renewed, upsert(1, 50));
      other.apply(renewed, upsert(1, 50));
      other.apply(deleted, tombstones);
      assertThat(leader.all()).hasSize(1);
      assertThat(other.engine().view().digest(LATE)).isEqualTo(leader.engine().view().digest(LATE));
    }
  }

  @Test
  void repeatedReadsDoNotReadPayloadsAgain() {
    try (var shard = plain("shard")) {
      LongStream.range(0, IDS).forEach(id -> shard.apply(upsert(id, id)));

      long first = bytesReadByCount(shard, 100);

      assertThat(bytesReadByCount(shard, 100)).isZero();
      assertThat(bytesReadByCount(shard, 101)).isBetween(1L, first / 10);
    }
  }

  private static long bytesReadByCount(EngineHarness shard, long second) {
    long before = shard.engine().stats().usage().of(Counter.PAYLOAD_IO_READ);
    shard
        .engine()
        .view()
        .withoutExpired(cutoff(AT, second))
        .readSync(new ShardReadRequest.Count(Filter.ALL, true), LATE);
    return shard.engine().stats().usage().of(Counter.PAYLOAD_IO_READ) - before;
  }

  @ParameterizedTest
  @Tag("extended")
  @ValueSource(booleans = {false, true})
  void allReadsAgreeWithThePayloadsForViewsAndCutoffsInAnyOrder(boolean preventUnoptimized) {
    var optimizers =
        new OptimizersConfig(0.2, 20L, 0L, null, null, 1L, 5L, null, preventUnoptimized);
    var config =
        EngineHarness.config(
            VectorsConfig.unnamed(VectorParams.of(2, Distance.EUCLID)), optimizers);
    var random = new Random(54);
    var views = new ArrayList<ShardSearcher>();
    try (var shard = new EngineHarness(folder, config, LocalDisk.INSTANCE, 32 << 10)) {
      shard.apply(
          new UpdateOperation.CreateFieldIndex(
              GROUP, FieldSchema.of(FieldSchema.FieldType.INTEGER)));
      long second = SECONDS / 2;
      for (int step = 0; step < 400; step++) {
        shard.apply(randomUpdate(random));
        if (random.nextInt(40) == 0) {
          shard.runBackground();
        }
        views.add(shard.engine().view());
        second = random.nextInt(3) == 0 ? random.nextInt(SECONDS) : second;
        var cutoff = cutoff(random.nextInt(20) == 0 ? OTHER : AT, second);
        check(views.getLast(), cutoff);
        check(views.get(Math.max(0, step - random.nextInt(5))), cutoff);
      }
    }
    assertThat(views.stream().anyMatch(view -> view.deferred() > 0)).isEqualTo(preventUnoptimized);
  }

  private static UpdateOperation randomUpdate(Random random) {
    var numbers = random.longs(1 + random.nextInt(20), 0, IDS).distinct().boxed().toList();
    var ids = numbers.stream().map(PointId::num).toList();
    return switch (random.nextInt(8)) {
      case 0 -> new UpdateOperation.DeletePoints(ids);
      case 1 -> new UpdateOperation.DeletePayload(ids, List.of(AT));
      case 2, 3 ->
          new UpdateOperation.SetPayload(
              ids, Payloads.encode(Map.of("at", time(random.nextInt(SECONDS)))), null);
      default ->
          new UpdateOperation.Upsert(
              numbers.stream()
                  .map(id ->
                      point(
                          id,
                          Map.of(
                              "at", time(random.nextInt(SECONDS)),
                              "other", time(random.nextInt(SECONDS)),
                              "group", 0L)))
                  .toList());
    };
  }

  private static boolean isExpired(PointRecord point, ExpiryCutoff cutoff) {
    var payload = Payloads.decode(Objects.requireNonNull(point.payload()));
    return payload.get(cutoff.field().text()) instanceof String time
        && Instant.parse(time).toEpochMilli() * 1000 <= cutoff.epochMicros();
  }

  private static void check(ShardSearcher all, ExpiryCutoff cutoff) {
    var wanted = ids(scroll(all).stream().filter(point -> !isExpired(point, cutoff)).toList());
    var view = all.withoutExpired(cutoff);

    assertThat(ids(scroll(view))).isEqualTo(wanted);
    var every = LongStream.range(0, IDS).mapToObj(PointId::num).toList();
    var retrieve = new ShardReadRequest.Retrieve(every, PayloadSelector.NONE, VectorSelector.NONE);
    assertThat(ids(view.readSync(retrieve, LATE))).isEqualTo(wanted);
    assertThat(view.readSync(new ShardReadRequest.Count(Filter.ALL, false), LATE))
        .isEqualTo(wanted.size());
    var facets = view.readSync(new ShardReadRequest.Facet(GROUP, Filter.ALL, 10), LATE);
    assertThat(facets.stream().mapToLong(FacetHit::count).sum()).isEqualTo(wanted.size());
    var search =
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(new float[2]), Filter.ALL, SearchParams.DEFAULT, null, 10);
    var hits = view.read(ShardReadRequest.Search.bare(search), LATE).toCompletableFuture().join();
    assertThat(hits.stream().map(ScoredPoint::id).toList())
        .isEqualTo(wanted.stream().limit(10).toList());

    var stored =
        scroll(all.stored()).stream()
            .collect(Collectors.groupingBy(point -> isExpired(point, cutoff)));
    assertThat(view.readSync(new ShardReadRequest.MatchingIds(Filter.ALL), LATE))
        .isEqualTo(ids(stored.getOrDefault(false, List.of())));
    var tombstones = all.tombstonesOfExpired(cutoff, IDS, LATE);
    assertThat(tombstones.stream().map(ReplicatedPoint::id).sorted().toList())
        .isEqualTo(ids(stored.getOrDefault(true, List.of())));
  }
}
