package io.sampo.cluster.data.routing.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.query.ShardResultMerger;
import io.sampo.cluster.data.routing.TestShards;
import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.OrderBy;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardEngine;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import io.sampo.storage.shard.ViewLostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reads of real shards that have applied different writes. */
class ReconcilingReadTest {
  private static final Deadline LATE = Deadline.in("test", Duration.ofDays(1));
  private static final JsonPath RANK = JsonPath.of("rank");
  private static final ReadFanOutSettings NO_HEDGING =
      new ReadFanOutSettings(0, Duration.ofDays(1));

  @TempDir Path folder;
  private final List<ShardEngine> engines = new ArrayList<>();
  private final ReadScope scope = new ReadScope(() -> false, new HashSet<>());
  private long operation;
  private ShardEngine left;
  private ShardEngine right;

  /** Applies every write, and so shows what a read must return. */
  private ShardEngine complete;

  @BeforeEach
  void open() {
    for (int i = 0; i < 3; i++) {
      engines.add(TestShards.open(folder.resolve("replica-" + i)));
    }
    left = engines.get(0);
    right = engines.get(1);
    complete = engines.get(2);
    write(
        new UpdateOperation.CreateFieldIndex(RANK, FieldSchema.of(FieldSchema.FieldType.INTEGER)),
        left,
        right);
    LongStream.range(0, 30).forEach(id -> write(upsert(id, id), left, right));
  }

  @AfterEach
  void close() {
    engines.forEach(ShardEngine::close);
  }

  private void write(UpdateOperation update, ShardEngine... replicas) {
    operation++;
    var stamp = new Stamp(new PeerId(7), 1, operation, operation << 16);
    Stream.concat(Stream.of(complete), Stream.of(replicas))
        .forEach(engine -> engine.apply(operation, stamp, update));
  }

  private static UpdateOperation upsert(long id, long rank, long... moreRanks) {
    var ranks = LongStream.concat(LongStream.of(rank), LongStream.of(moreRanks)).boxed().toList();
    return new UpdateOperation.Upsert(
        List.of(
            new Point(
                PointId.num(id),
                Map.of("", new VectorValue.Dense(new float[] {rank, id / 100f})),
                Payloads.encode(Map.of("rank", ranks)))));
  }

  private static UpdateOperation set(long id, String key, long value) {
    return new UpdateOperation.SetPayload(
        ids(id, id + 1), Payloads.encode(Map.of(key, value)), null);
  }

  private static List<PointId> ids(long from, long to) {
    return LongStream.range(from, to).mapToObj(PointId::num).toList();
  }

  /** Returns a reader of the current data that first passes each request to {@code before}. */
  private static ShardReader live(ShardEngine engine, Consumer<ShardReadRequest<?>> before) {
    return new ShardReader() {
      @Override
      public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
        before.accept(request);
        return engine.view().read(request, deadline);
      }
    };
  }

  private static ShardReader quorum(ShardReader... replicas) {
    return new QuorumShardReader(List.of(replicas), new ReadQuorum(2, false), NO_HEDGING, null);
  }

  /** Starts an attempt of a read of several steps. */
  private ShardReader pinned(ReadQuorum need, ShardReader... replicas) {
    var pin = new ReplicaPin(scope);
    var snapshots =
        IntStream.range(0, replicas.length)
            .mapToObj(i -> pin.snapshot(new PeerId(i), () -> replicas[i]))
            .toList();
    return new QuorumShardReader(snapshots, need, NO_HEDGING, pin);
  }

  private ShardReader both() {
    return quorum(left.view(), right.view());
  }

  private static <A> A read(ShardReader reader, ShardReadRequest<A> request) {
    return reader.read(request, LATE).toCompletableFuture().join();
  }

  private void assertNewest(ShardReader reader, ShardReadRequest<List<PointRecord>> request) {
    assertThat(contents(read(reader, request)))
        .as("%s after %d writes", request, operation)
        .isEqualTo(contents(read(complete.view(), request)));
  }

  /** Returns points in a form whose equality includes their payloads. */
  private static List<Object> contents(List<PointRecord> points) {
    return points.stream()
        .<Object>map(point ->
            Arrays.asList(
                point.id(),
                point.orderValue(),
                ContentHash.payload(Objects.requireNonNull(point.payload())),
                point.vectors()))
        .toList();
  }

  private static ShardReadRequest.Retrieve retrieve(long id) {
    return new ShardReadRequest.Retrieve(ids(id, id + 1), PayloadSelector.ALL, VectorSelector.ALL);
  }

  private static ShardReadRequest.Scroll scroll(int limit, Filter filter) {
    return new ShardReadRequest.Scroll(
        null, limit, filter, PayloadSelector.ALL, VectorSelector.ALL);
  }

  private static ShardReadRequest.OrderedScrollRead ordered(
      int limit, OrderBy.Direction direction) {
    return new ShardReadRequest.OrderedScrollRead(
        new OrderBy(RANK, direction, null),
        limit,
        Filter.ALL,
        PayloadSelector.ALL,
        VectorSelector.NONE);
  }

  private static List<Object> nearest(ShardReader reader, int limit) {
    var search =
        new ShardVectorSearchRequest(
            "", new VectorValue.Dense(new float[2]), Filter.ALL, SearchParams.DEFAULT, null, limit);
    var hits =
        read(reader, new ShardReadRequest.Search(search, PayloadSelector.ALL, VectorSelector.ALL));
    return contents(
        ShardResultMerger.best(List.of(hits), false, limit).stream()
            .map(ScoredPoint::toRecord)
            .toList());
  }

  @Test
  void equalReplicasAreReadOnce() {
    var requests = new ArrayList<ShardReadRequest<?>>();

    assertNewest(
        quorum(live(left, requests::add), live(right, requests::add)), scroll(10, Filter.ALL));

    assertThat(requests).hasSize(2);
  }

  @Test
  void returnsTheNewestVersionWhicheverReplicaHasIt() {
    write(upsert(1, 100), left);
    write(set(2, "color", 5), right);
    write(upsert(50, 50), right);
    write(new UpdateOperation.DeletePoints(ids(3, 4)), left);

    LongStream.of(1, 2, 3, 50).forEach(id -> assertNewest(both(), retrieve(id)));
    assertThat(read(both(), retrieve(3))).isEmpty();
  }

  @Test
  void aLaterPayloadWriteDoesNotReviveADeletedPoint() {
    write(new UpdateOperation.DeletePoints(ids(3, 4)), left);
    write(set(3, "color", 5), right);

    assertThat(read(both(), retrieve(3))).isEmpty();
  }

  @Test
  void mergesWritesToDifferentKeysWhenPayloadsAreLoaded() {
    write(set(1, "color", 5), left);
    write(set(1, "size", 6), right);
    var load =
        new ShardReadRequest.LoadContent(
            List.of(ScoredPoint.unscored(PointId.num(1))), PayloadSelector.ALL, VectorSelector.ALL);

    assertThat(contents(List.of(read(both(), load).getFirst().toRecord())))
        .isEqualTo(contents(read(complete.view(), retrieve(1))));
    assertNewest(both(), retrieve(1));
  }

  @Test
  void aFilteredReadReturnsOneOfTwoConcurrentVersionsInAllItsSteps() {
    write(set(1, "color", 5), left);
    write(set(1, "size", 6), right);
    var noSize = Filter.must(new Condition.IsEmpty(JsonPath.of("size")));
    var noColor = Filter.must(new Condition.IsEmpty(JsonPath.of("color")));
    var load =
        new ShardReadRequest.LoadContent(
            List.of(ScoredPoint.unscored(PointId.num(1))), PayloadSelector.ALL, VectorSelector.ALL);
    var either =
        new Filter(
            List.of(new Condition.Sub(noSize), new Condition.Sub(noColor)), null, null, null);

    Map.of(noSize, left, noColor, right, either, right)
        .forEach((filter, matching) -> {
          var reader = pinned(new ReadQuorum(2, false), left.view(), right.view());
          var expected = contents(read(matching.view(), retrieve(1)));

          assertThat(contents(read(reader, scroll(2, filter)).subList(1, 2))).isEqualTo(expected);
          assertThat(contents(List.of(read(reader, load).getFirst().toRecord())))
              .isEqualTo(expected);
        });
  }

  @Test
  void concurrentFirstStepsEndOnOneReplica() {
    write(upsert(1, 100), right);
    var slow = new CompletableFuture<Void>();
    var calls = new AtomicInteger();
    var failsOnce =
        new ShardReader() {
          @Override
          public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
            return calls.incrementAndGet() == 1
                ? slow.thenCompose(_ -> left.view().read(request, deadline))
                : CompletableFuture.failedFuture(
                    new RejectedException(new Rejection.Overloaded("busy")));
          }
        };
    var reader = pinned(ReadQuorum.ONE, failsOnce, right.view());

    var first = reader.read(retrieve(1), LATE).toCompletableFuture();
    var second = read(reader, retrieve(1));
    slow.complete(null);

    assertThat(contents(first.join())).isEqualTo(contents(second));
  }

  @Test
  void aPinnedReplicaThatFailsMakesTheReadStartAgainOnlyOnce() {
    var stamps = ShardReadRequest.ReadPointStates.of(ids(0, 1));
    var failing = withoutStamps(left, new Rejection.Internal("the file is damaged"));
    var first = pinned(ReadQuorum.ONE, failing, right.view());
    read(first, retrieve(1));

    assertThatThrownBy(() -> read(first, stamps)).hasCauseInstanceOf(ViewLostException.class);
    assertThat(new ReplicaPin(scope).avoids(new PeerId(0))).isTrue();

    var second = pinned(ReadQuorum.ONE, failing, right.view());
    read(second, retrieve(1));
    assertThatThrownBy(() -> read(second, stamps)).hasMessageContaining("the file is damaged");
  }

  @Test
  void theMajorityDoesNotOutvoteANewerVersion() {
    write(upsert(1, 100));
    var replicas = List.<ShardReader>of(left.view(), right.view(), complete.view());

    assertNewest(
        new QuorumShardReader(replicas, new ReadQuorum(3, true), NO_HEDGING, null), retrieve(1));
  }

  @Test
  void aReplicaThatCatchesUpDuringTheReadDoesNotContributeItsOldVersion() {
    write(upsert(1, 100), right);
    var catchingUp =
        live(
            left,
            request -> {
              if (request instanceof ShardReadRequest.ReadPointStates) {
                write(upsert(1, 200), left);
              }
            });

    var found = read(quorum(catchingUp, right.view()), retrieve(1));

    assertThat(contents(found)).isEqualTo(contents(read(complete.view(), retrieve(1))));
  }

  @Test
  void readsAreFilledUpAfterPointsThatOnlyOneReplicaHasDeleted() {
    write(new UpdateOperation.DeletePoints(ids(0, 10)), left);
    write(new UpdateOperation.DeletePoints(ids(10, 20)), right);

    for (int limit : new int[] {1, 3, 10, 11}) {
      assertNewest(both(), scroll(limit, Filter.ALL));
      assertNewest(both(), ordered(limit, OrderBy.Direction.ASC));
      assertThat(nearest(both(), limit)).isEqualTo(nearest(complete.view(), limit));
    }
  }

  @Test
  void aSearchRanksPointsByTheirNewestVectors() {
    write(upsert(0, 100), right);
    write(upsert(20, 0), right);

    for (int limit : new int[] {1, 5}) {
      assertThat(nearest(both(), limit)).isEqualTo(nearest(complete.view(), limit));
    }
  }

  @Test
  void scrollsOfRandomlyLaggingReplicasEqualThoseOfACompleteOne() {
    var random = new Random(53);
    var low = Filter.must(Condition.Field.match("rank", new Condition.Match.Int(1)));
    for (int step = 0; step < 200; step++) {
      long id = random.nextInt(40);
      write(
          random.nextInt(3) == 0
              ? new UpdateOperation.DeletePoints(ids(id, id + 3))
              : upsert(id, random.nextInt(3), random.longs(random.nextInt(4), 3, 9).toArray()),
          random.nextBoolean() ? left : right);
      int limit = 1 + random.nextInt(12);

      assertNewest(both(), scroll(limit, Filter.ALL));
      assertNewest(both(), scroll(limit, low));
      assertNewest(both(), ordered(limit, OrderBy.Direction.ASC));
      assertNewest(both(), ordered(limit, OrderBy.Direction.DESC));
    }
  }

  private static ShardReader withoutStamps(ShardEngine engine, Rejection error) {
    return live(
        engine,
        request -> {
          if (request instanceof ShardReadRequest.ReadPointStates) {
            throw new RejectedException(error);
          }
        });
  }

  @Test
  void anotherReplicaStepsInWhenOneFailsInALaterRound() {
    write(upsert(1, 100), left);
    var failing = withoutStamps(right, new Rejection.Internal("the peer has stopped"));

    assertNewest(quorum(left.view(), failing, complete.view()), retrieve(1));
  }
}
