package io.sampo.cluster.data.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.query.ShardQuery;
import io.sampo.cluster.data.routing.ShardReadTarget;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NearestSearchTest {
  private static final int SHARDS = 12;
  private static final Deadline DEADLINE = Deadline.in("test", Duration.ofDays(1));
  private static final PayloadAndVectorSelector PAYLOADS =
      new PayloadAndVectorSelector(PayloadSelector.ALL, VectorSelector.NONE);

  private final List<Shard> shards = Stream.generate(Shard::new).limit(SHARDS).toList();
  private SearchParams params = SearchParams.DEFAULT;
  private boolean largerIsBetter = true;

  /** A remote shard that searches exactly. Its hits have no order, like reconciled ones. */
  private final class Shard implements ShardReader {
    final List<ScoredPoint> points = new ArrayList<>();
    final List<ShardReadRequest.Search> requests = new ArrayList<>();
    boolean vanishesAfterResponse;

    @Override
    public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
      requests.add((ShardReadRequest.Search) request);
      var hits = best(points, requests.getLast().search().limit()).reversed();
      if (vanishesAfterResponse) {
        points.clear();
      }
      return CompletableFuture.completedFuture(request.respond(hits));
    }

    @Override
    public boolean isRemote() {
      return true;
    }
  }

  private List<ScoredPoint> best(List<ScoredPoint> points, int limit) {
    var order = Comparator.comparingDouble(ScoredPoint::score).thenComparing(ScoredPoint::id);
    return points.stream().sorted(largerIsBetter ? order.reversed() : order).limit(limit).toList();
  }

  private void add(int shard, int id, float score) {
    shards
        .get(shard)
        .points
        .add(new ScoredPoint(PointId.num(id), 1, score, null, null, null, null));
  }

  private void spreadEvenly() {
    IntStream.range(0, 2_400).forEach(id -> add(id % SHARDS, id, id));
  }

  private List<ScoredPoint> search(int limit, int skipped) {
    var router = ScatterGatherTest.router();
    var sources = new ArrayList<ScatterGather.Source>();
    for (var shard : shards) {
      shard.requests.clear();
      sources.add(
          new ScatterGather.Source(
              new ShardReadTarget(null, new ShardId(sources.size()), router, null), shard));
    }
    var search =
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(new float[] {1}), Filter.ALL, params, null, limit);
    return Futures.join(
        new NearestSearch(
                new ShardQuery.Nearest(search, largerIsBetter),
                limit,
                sources,
                _ -> Filter.ALL,
                _ -> 1.0 / SHARDS,
                DEADLINE)
            .run(PAYLOADS, skipped));
  }

  private List<ScoredPoint> exact(int limit) {
    return best(shards.stream().flatMap(shard -> shard.points.stream()).toList(), limit);
  }

  private List<Integer> limitsOf(int shard) {
    return shards.get(shard).requests.stream().map(request -> request.search().limit()).toList();
  }

  @Test
  void evenShardsAreAskedOnceForTheirShare() {
    spreadEvenly();

    assertThat(search(100, 0)).isEqualTo(exact(100));

    assertThat(IntStream.range(0, SHARDS).mapToObj(this::limitsOf)).containsOnly(List.of(19));
  }

  @Test
  void onlyAShardThatCorrelatesWithTheQueryIsAskedAgain() {
    spreadEvenly();
    IntStream.range(5_000, 5_060).forEach(id -> add(3, id, id));

    assertThat(search(100, 0)).isEqualTo(exact(100));

    assertThat(limitsOf(3)).containsExactly(19, 100);
    assertThat(limitsOf(4)).containsExactly(19);
  }

  @Test
  void anyLayoutWithTiesGivesTheExactHits() {
    var random = new Random(1);
    for (int layout = 0; layout < 300; layout++) {
      shards.forEach(shard -> shard.points.clear());
      largerIsBetter = random.nextBoolean();
      int used = 1 + random.nextInt(SHARDS);
      int scores = 1 + random.nextInt(20);
      for (int id = random.nextInt(300); id > 0; id--) {
        add(random.nextInt(1 + random.nextInt(used)), id, random.nextInt(scores));
      }
      int limit = 1 + random.nextInt(120);

      assertThat(search(limit, 0)).as("layout %d", layout).isEqualTo(exact(limit));
      assertThat(shards).allMatch(shard -> shard.requests.size() <= 2);
    }
  }

  @Test
  void aShardThatGoesMissingInTheSecondRoundLeavesRoomForTheOthers() {
    IntStream.range(0, 10).forEach(id -> add(0, id, id));
    IntStream.range(10, 20).forEach(id -> add(1, id, id));
    IntStream.range(20, 30).forEach(id -> add(2, id, id));
    shards.get(1).vanishesAfterResponse = true;
    shards.get(2).vanishesAfterResponse = true;

    assertThat(search(10, 0)).isEqualTo(best(shards.getFirst().points, 10));
  }

  @Test
  void payloadsComeWithTheHitsOnlyIfFewAreWasted() {
    spreadEvenly();
    var requests = shards.getFirst().requests;

    var _ = search(100, 10);
    assertThat(requests).noneMatch(ShardReadRequest.Search::isBare);
    var _ = search(100, 90);
    assertThat(requests).allMatch(ShardReadRequest.Search::isBare);
    var _ = search(1, 0);
    assertThat(requests).allMatch(ShardReadRequest.Search::isBare);
  }

  @ParameterizedTest
  @CsvSource({"16,100", "200,200"})
  void aClientsBeamIsAsWideAsWithTheFullLimit(long given, long expected) {
    params = SearchParams.DEFAULT.withHnswEf(given);

    var _ = search(100, 0);

    assertThat(shards.getFirst().requests.getFirst().search().params().hnswEf())
        .isEqualTo(expected);
  }
}
