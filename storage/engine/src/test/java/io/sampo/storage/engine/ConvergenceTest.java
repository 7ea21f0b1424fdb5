package io.sampo.storage.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.io.ScriptedDisk;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointVectors;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.schema.Datatype;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.SparseVectorParams;
import io.sampo.storage.schema.VectorParams;
import io.sampo.storage.schema.VectorsConfig;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.vector.CosineNormalizer;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that replicas which apply the same operations, in different orders and with different
 * flushes and crashes, converge to the state of the last-write-wins model. A failure prints its
 * seed; {@code -Dseed=N} runs only that seed, and {@code -Dseeds=N} runs more.
 */
class ConvergenceTest {
  private static final int SEEDS = Integer.getInteger("seeds", 6);
  private static final int REPLICAS = 2;

  /** Operations in each of the two phases. Tombstones may be purged between the phases. */
  private static final int OPERATIONS = 20;

  private static final long SECOND_TIME = 1_000;

  /** The stamp for operations whose stamp does not affect the result. */
  private static final Stamp ANY = new Stamp(new PeerId(9), 0, 1, SECOND_TIME / 2);

  private static final List<PointId> IDS =
      List.of(
          PointId.num(1), PointId.num(2), PointId.num(3), PointId.num(-1), new PointId.Uuid(4, -4));
  private static final List<String> KEYS = List.of("a", "b", "ü");

  private static final List<String> NAMES = List.of("", "v", "m", "s");
  private static final List<VectorValue> SPARSE =
      List.of(
          new VectorValue.Sparse(new int[0], new float[0]),
          new VectorValue.Sparse(new int[] {3}, new float[] {1}),
          new VectorValue.Sparse(new int[] {3, 7, -1}, new float[] {2, 0, -1}));

  @TempDir Path folder;

  static LongStream seeds() {
    var one = Long.getLong("seed");
    return one == null ? LongStream.range(0, SEEDS) : LongStream.of(one);
  }

  static LongStream moreSeeds() {
    return LongStream.range(SEEDS, 100);
  }

  /** An operation with its stamp, as it is replicated. */
  private record Stamped(Stamp stamp, UpdateOperation update) {}

  /** A replica's stamps and values for one point. */
  private record Known(PointWriteTimestamps stamps, RegisterModel.Content values) {}

  /** Generates the operations that all replicas apply. */
  private static final class Source {
    private final Random random;

    Source(Random random) {
      this.random = random;
    }

    /**
     * Returns operations from three peers. Their timestamps often tie, but each stamp is unique.
     */
    List<Stamped> operations(long from) {
      var stamps = new ArrayList<Stamp>();
      for (int i = 0; i < OPERATIONS; i++) {
        stamps.add(new Stamp(new PeerId(1 + i % 3), i % 2, i, from + i / 3));
      }
      Collections.shuffle(stamps, random);
      return stamps.stream().map(stamp -> new Stamped(stamp, operation())).toList();
    }

    private UpdateOperation operation() {
      return switch (random.nextInt(10)) {
        case 0, 1 -> {
          var points = new ArrayList<Point>();
          ids().forEach(id -> points.add(new Point(id, vectors(), payload())));
          yield new UpdateOperation.Upsert(points);
        }
        case 2 -> new UpdateOperation.DeletePoints(ids());
        case 3 -> {
          var points = new ArrayList<PointVectors>();
          ids().forEach(id -> points.add(new PointVectors(id, vectors())));
          yield new UpdateOperation.UpdateVectors(points);
        }
        case 4 ->
            new UpdateOperation.DeleteVectors(
                ids(), List.of(NAMES.get(random.nextInt(NAMES.size()))));
        case 5 -> new UpdateOperation.SetPayload(ids(), changes(), null);
        case 6 -> new UpdateOperation.OverwritePayload(ids(), payload());
        case 8 -> {
          var points = new ArrayList<PayloadKeyEdit>();
          new LinkedHashSet<>(ids())
              .forEach(id -> {
                var set = payload();
                var removed = new ArrayList<>(KEYS);
                removed.removeAll(Payloads.decode(set).keySet());
                points.add(new PayloadKeyEdit(id, set, removed.subList(0, 1)));
              });
          yield new UpdateOperation.PutPayloadKeys(points);
        }
        case 7 -> new UpdateOperation.DeletePayload(ids(), List.of(JsonPath.of(key())));
        default -> new UpdateOperation.ClearPayload(ids());
      };
    }

    private List<PointId> ids() {
      return IntStream.rangeClosed(0, random.nextInt(3))
          .mapToObj(_ -> IDS.get(random.nextInt(IDS.size())))
          .toList();
    }

    private String key() {
      return KEYS.get(random.nextInt(KEYS.size()));
    }

    private Payload payload() {
      var members = new LinkedHashMap<String, @Nullable Object>();
      for (int i = random.nextInt(3); i > 0; i--) {
        members.put(key(), (long) random.nextInt(100));
      }
      return Payloads.encode(members);
    }

    /** Returns a random payload update, in which a null value removes the key. */
    private Payload changes() {
      var members = new LinkedHashMap<String, @Nullable Object>();
      for (int i = random.nextInt(3); i >= 0; i--) {
        members.put(key(), random.nextInt(4) == 0 ? null : (long) random.nextInt(100));
      }
      return Payloads.encode(members);
    }

    private Map<String, VectorValue> vectors() {
      var vectors = new LinkedHashMap<String, VectorValue>();
      for (var name : List.of("", "v")) {
        if (random.nextBoolean()) {
          vectors.put(
              name,
              new VectorValue.Dense(
                  new float[] {1 + random.nextInt(9), random.nextInt(9), random.nextInt(9)}));
        }
      }
      if (random.nextBoolean()) {
        var rows = new float[2 + 2 * random.nextInt(3)];
        rows[0] = random.nextInt(9);
        rows[1] = random.nextFloat();
        vectors.put("m", new VectorValue.Multi(rows, 2));
      }
      if (random.nextBoolean()) {
        vectors.put("s", SPARSE.get(random.nextInt(SPARSE.size())));
      }
      return vectors;
    }
  }

  /** One replica: its shard, and its WAL since the last flush. */
  private static final class Replica implements AutoCloseable {
    private final Random random;
    private final EngineHarness rig;
    private final CollectionConfig config;
    private final List<Stamped> journal = new ArrayList<>();

    Replica(Path folder, Random random) {
      this.random = random;
      var vectors = new LinkedHashMap<String, VectorParams>();
      vectors.put("", VectorParams.of(3, Distance.DOT));
      vectors.put("v", VectorParams.of(3, Distance.COSINE));
      vectors.put(
          "m", new VectorParams(2, Distance.DOT, null, null, null, null, Datatype.TURBO4, true));
      var optimizers = new OptimizersConfig(0.1, 1L, 2L, null, null, null, null, null, null);
      config =
          EngineHarness.config(
              new VectorsConfig(false, vectors),
              Map.of("s", new SparseVectorParams(null, null)),
              optimizers);
      rig = new EngineHarness(folder, config, new ScriptedDisk(), 1_000 + random.nextInt(6_000));
    }

    void take(Stamped operation) {
      rig.apply(operation.stamp(), operation.update());
      journal.add(operation);
      switch (random.nextInt(16)) {
        case 0 -> flush();
        case 1 -> crash();
        case 2 -> {
          flush();
          crash();
        }
        case 3, 4 -> rig.runBackground();
        case 5 -> rig.engine().purgeTombstones(0);
        default -> {}
      }
    }

    /** Counts the rows of points and tombstones, including dead rows. */
    long rows() {
      var view = rig.engine().view();
      return Stream.concat(view.segments().stream(), view.tombstones().stream())
          .mapToLong(SegmentView::bound)
          .sum();
    }

    private void flush() {
      rig.flush();
      journal.clear();
    }

    private void crash() {
      rig.reopen();
      journal.forEach(operation -> rig.apply(operation.stamp(), operation.update()));
    }

    /** Exports this replica's full state as operations for another replica. */
    List<Stamped> states() {
      var merges = new ArrayList<Stamped>();
      PointId after = null;
      while (true) {
        var page = rig.engine().view().states(after, 1 + random.nextInt(4), EngineHarness.LATE);
        if (page.isEmpty()) {
          return merges;
        }
        after = page.getLast().id();
        var merge = new UpdateOperation.MergePoints(page);
        var sent = OperationCodec.toBytes(merge, ANY, 1);
        merges.add(new Stamped(ANY, OperationCodec.read(ByteBuffer.wrap(sent)).operation()));
      }
    }

    /** Returns this replica's full state as a map, for comparison. */
    Map<PointId, Known> known() {
      var known = new LinkedHashMap<PointId, Known>();
      for (var state : rig.engine().view().states(null, Integer.MAX_VALUE, EngineHarness.LATE)) {
        var content =
            new RegisterModel.Content(
                Payloads.decode(state.payload()), Map.copyOf(state.vectors()));
        known.put(state.id(), new Known(state.stamps(), content));
      }
      assertThat(List.copyOf(known.keySet())).isSorted();
      return known;
    }

    Map<PointId, RegisterModel.Content> content() {
      var content = new TreeMap<PointId, RegisterModel.Content>();
      rig.all().forEach(record -> content.put(record.id(), content(record)));
      assertThat(rig.engine().view().pointCount()).isEqualTo(content.size());
      var retrieved = new TreeMap<PointId, RegisterModel.Content>();
      rig.engine()
          .view()
          .retrieve(IDS, PayloadSelector.ALL, VectorSelector.ALL, EngineHarness.LATE)
          .forEach(record -> retrieved.put(record.id(), content(record)));
      assertThat(retrieved).isEqualTo(content);
      assertThat(rig.engine().view().digest(EngineHarness.LATE)).isEqualTo(digest(content));
      return content;
    }

    private static Digest digest(Map<PointId, RegisterModel.Content> content) {
      var builder = new DigestBuilder();
      // Use a key order that differs from the stored one.
      content.forEach((id, point) ->
          builder.add(id, Payloads.encode(new TreeMap<>(point.payload())), point.vectors()));
      return builder.digest();
    }

    private static RegisterModel.Content content(PointRecord record) {
      if (record.payload() == null || record.vectors() == null) {
        throw new AssertionError(record);
      }
      return new RegisterModel.Content(
          Payloads.decode(record.payload()), Map.copyOf(record.vectors()));
    }

    @Override
    public void close() {
      // The resulting shard must pass the validation applied to snapshots and shard copies.
      var frozen = rig.folder().resolve("frozen");
      rig.engine().freeze(frozen, new byte[0]).toCompletableFuture().join();
      rig.close();
      ShardSnapshotValidator.validate(frozen);
    }
  }

  private static VectorValue normalised(VectorValue value) {
    return value instanceof VectorValue.Dense(var floats)
        ? new VectorValue.Dense(CosineNormalizer.normalised(floats))
        : value;
  }

  private static VectorValue rounded(VectorValue value) {
    var rows = ShardModel.rows(value);
    var flat = new float[2 * rows.size()];
    for (int i = 0; i < rows.size(); i++) {
      var row = DenseVectorEncoding.of(Datatype.TURBO4).rounded(rows.get(i));
      System.arraycopy(row, 0, flat, 2 * i, 2);
    }
    return new VectorValue.Multi(flat, 2);
  }

  private static RegisterModel model() {
    return new RegisterModel(
        KEYS,
        Map.of(
            "",
            Function.identity(),
            "v",
            ConvergenceTest::normalised,
            "m",
            ConvergenceTest::rounded,
            "s",
            Function.identity()));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void theOrderOfOperationsDecidesNothing(long seed) {
    var random = new Random(seed);
    var source = new Source(random);
    var first = source.operations(1);
    var second = source.operations(SECOND_TIME);
    var afterFirst = model();
    var afterBoth = model();
    first.forEach(operation -> afterFirst.apply(operation.stamp(), operation.update()));
    first.forEach(operation -> afterBoth.apply(operation.stamp(), operation.update()));
    second.forEach(operation -> afterBoth.apply(operation.stamp(), operation.update()));
    for (int i = 0; i < REPLICAS; i++) {
      try (var replica = new Replica(folder.resolve(seed + "-" + i), random)) {
        shuffled(first, random).forEach(replica::take);
        assertThat(replica.content()).isEqualTo(afterFirst.content());
        if (random.nextBoolean()) {
          replica.rig.engine().purgeTombstones(SECOND_TIME);
        }
        shuffled(second, random).forEach(replica::take);
        assertThat(replica.content()).isEqualTo(afterBoth.content());
        replica.crash();
        assertThat(replica.content()).isEqualTo(afterBoth.content());
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("-Dseed=" + seed + " replica " + i, e);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void mergingStatesEqualsApplyingOperationsInAnyOrderAndIsIdempotent(long seed) {
    var random = new Random(seed);
    var all = new Source(random).operations(1);
    var expected = model();
    all.forEach(operation -> expected.apply(operation.stamp(), operation.update()));
    try (var from = new Replica(folder.resolve(seed + "-from"), random);
        var to = new Replica(folder.resolve(seed + "-to"), random)) {
      var there = shuffled(all, random).subList(0, random.nextInt(all.size() + 1));
      there.forEach(from::take);
      var missing = new ArrayList<>(all);
      missing.removeAll(there);
      var coming = new ArrayList<>(missing);
      coming.addAll(from.states());
      coming.addAll(from.states());
      coming.addAll(there.subList(0, random.nextInt(there.size() + 1)));
      shuffled(coming, random).forEach(to::take);
      assertThat(to.content()).isEqualTo(expected.content());

      to.states().forEach(from::take);
      assertThat(from.content()).isEqualTo(expected.content());
      assertThat(from.known()).isEqualTo(to.known());
      var rows = from.rows();
      to.states().forEach(state -> from.rig.apply(state.stamp(), state.update()));
      assertThat(from.rows()).as("what is known already is not written again").isEqualTo(rows);

      from.take(new Stamped(ANY, new UpdateOperation.Reset()));
      from.rig.runBackground();
      assertThat(from.content()).isEmpty();
      assertThat(from.known()).isEmpty();
      shuffled(to.states(), random).forEach(from::take);
      assertThat(from.known()).isEqualTo(to.known());
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("-Dseed=" + seed, e);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void mergingConvertedOperationsEqualsApplyingThem(long seed) {
    var random = new Random(seed);
    var all = new Source(random).operations(1);
    try (var source = new Replica(folder.resolve(seed + "-source"), random);
        var copy = new Replica(folder.resolve(seed + "-copy"), random)) {
      var converter = new OperationConverter(copy.config.params());
      all.forEach(source::take);
      for (var one : shuffled(all, random)) {
        assertThat(converter.isComplete(one.update())).isTrue();
        copy.take(
            new Stamped(
                ANY,
                new UpdateOperation.MergePoints(converter.convert(one.stamp(), one.update()))));
      }

      assertThat(copy.known()).isEqualTo(source.known());
    }
  }

  @ParameterizedTest
  @Tag("long")
  @MethodSource("moreSeeds")
  void replicasConvergeWithMoreSeeds(long seed) {
    theOrderOfOperationsDecidesNothing(seed);
    mergingStatesEqualsApplyingOperationsInAnyOrderAndIsIdempotent(seed);
  }

  /** By then the other shard has dropped the key's stamp, as it does after a few minutes. */
  @Test
  void aPointThatComesBackFromAnotherShardHasTheValuesThatItGotThere() {
    var id = PointId.num(1);
    var put = new Stamp(new PeerId(1), 0, 1, 10);
    var set = new Stamp(new PeerId(1), 0, 2, 500);
    var back = PointWriteTimestamps.put(new Stamp(new PeerId(1), 0, 1, 20));
    try (var replica = new Replica(folder.resolve("back"), new Random(1))) {
      replica.rig.apply(
          put, new UpdateOperation.Upsert(List.of(new Point(id, Map.of(), Payload.EMPTY))));
      replica.rig.apply(
          set,
          new UpdateOperation.SetPayload(List.of(id), Payloads.encode(Map.of("a", "old")), null));
      for (var state :
          List.of(
              ReplicatedPoint.of(id, PointWriteTimestamps.deleted(put.mark())),
              new ReplicatedPoint(id, back, Payloads.encode(Map.of("a", "new")), Map.of()))) {
        replica.rig.apply(ANY, new UpdateOperation.MergePoints(List.of(state)));
      }

      assertThat(replica.content())
          .containsEntry(id, new RegisterModel.Content(Map.of("a", "new"), Map.of()));
    }
  }

  private static <T> List<T> shuffled(List<T> operations, Random random) {
    var shuffled = new ArrayList<>(operations);
    Collections.shuffle(shuffled, random);
    return shuffled;
  }
}
