package io.sampo.storage.index.graph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.quantization.BinaryQuantizedQuery;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.vector.BlockNeighborFinder;
import io.sampo.storage.vector.CosineNormalizer;
import io.sampo.storage.vector.VectorRows;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GraphIndexTest {
  private static final int ROWS = 4_000;
  private static final int QUERIES = 100;
  private static final int LIMIT = 10;
  private static final int MAX_KERNEL_CHANGES = 5;
  private static final GraphBuildParallelLoop ALONE =
      new GraphBuildParallelLoop(Runnable::run, 1, () -> false);

  @TempDir Path folder;

  /**
   * Generates clustered vectors, like real embeddings: uniform high-dimensional data has no close
   * neighbors.
   */
  private static VectorRows rows(Arena arena, int count, int dimension, Distance distance) {
    var random = new Random(1);
    var centres = new float[40][dimension];
    for (var centre : centres) {
      for (int i = 0; i < dimension; i++) {
        centre[i] = (float) random.nextGaussian();
      }
    }
    var memory = arena.allocate((long) count * dimension * Float.BYTES, Float.BYTES);
    for (int row = 0; row < count; row++) {
      var vector = centres[random.nextInt(centres.length)].clone();
      for (int i = 0; i < dimension; i++) {
        vector[i] += 0.7f * (float) random.nextGaussian();
      }
      MemorySegment.copy(
          prepared(vector, distance),
          0,
          memory,
          ValueLayout.JAVA_FLOAT,
          (long) row * dimension * Float.BYTES,
          dimension);
    }
    return new VectorRows(memory, dimension, distance);
  }

  /** Returns the vector as it is stored: normalized for cosine. */
  private static float[] prepared(float[] vector, Distance distance) {
    return distance == Distance.COSINE ? CosineNormalizer.normalised(vector) : vector;
  }

  private static float[] query(VectorRows rows, int number) {
    var random = new Random(number);
    var query = new float[rows.dimension()];
    rows.read(random.nextInt(rows.count()), query);
    float scale = rows.distance() == Distance.COSINE ? 0.03f : 0.3f;
    for (int i = 0; i < query.length; i++) {
      query[i] += scale * (float) random.nextGaussian();
    }
    return prepared(query, rows.distance());
  }

  private static List<Integer> found(
      GraphIndex index, float[] query, int ef, @Nullable IntPredicate accepted) {
    var found = new ArrayList<Integer>();
    index.search(query, ef, GraphSearchFilter.of(accepted), LIMIT, (row, _) -> found.add(row));
    return found;
  }

  private static List<Integer> nearest(VectorRows rows, float[] query, IntPredicate accepted) {
    var best = new BeamCandidateList();
    best.reset(LIMIT);
    for (int row = 0; row < rows.count(); row++) {
      if (accepted.test(row)) {
        best.offer(BeamCandidateList.entry(rows.score(query, row), row));
      }
    }
    return IntStream.range(0, best.size())
        .mapToObj(i -> BeamCandidateList.row(best.get(i)))
        .toList();
  }

  private static double recall(GraphIndex index, VectorRows rows, int ef, IntPredicate accepted) {
    int hits = 0;
    for (int i = 0; i < QUERIES; i++) {
      var query = query(rows, i);
      var expected = new HashSet<>(nearest(rows, query, accepted));
      expected.retainAll(found(index, query, ef, accepted));
      hits += expected.size();
    }
    return hits / (double) (QUERIES * LIMIT);
  }

  private GraphIndex build(
      VectorRows rows, GraphSettings settings, GraphBuildParallelLoop workers) {
    return build(rows, settings, Optional.empty(), workers);
  }

  private GraphIndex build(
      VectorRows rows,
      GraphSettings settings,
      Optional<SegmentMergeInputGraph> known,
      GraphBuildParallelLoop workers) {
    var members = IntStream.range(0, rows.count()).toArray();
    var file = folder.resolve(known.isPresent() ? "next" : "graph");
    return GraphIndex.build(
        LocalDisk.INSTANCE, file, rows, members, List.of(members), settings, known, workers);
  }

  @Test
  void manyLinksLeadToEveryRow() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, 128, Distance.COSINE);
      var links = build(rows, graphSettings(8, 40, true), ALONE).graph().links();
      var leading = new int[ROWS];
      for (int row = 0; row < ROWS; row++) {
        for (int place = 0; place < links.capacity(); place++) {
          if (links.get(row, place) != AdjacencyLists.FREE) {
            leading[links.get(row, place)]++;
          }
        }
      }
      assertThat(Arrays.stream(leading).filter(count -> count < 4).count()).isLessThan(ROWS / 50);
    }
  }

  @ParameterizedTest
  @CsvSource("DOT, 100")
  void oneBitCodesRuleOutRowsBeforeScoring(Distance distance, int dimension) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, dimension, distance);
      var graph = build(rows, graphSettings(8, 40, false, 8), ALONE).graph();
      var outlook = Objects.requireNonNull(BinaryQuantizedPrefilter.of(graph));
      var rotated = new BinaryQuantizedQuery(graph.space());
      int near = 0;
      int kept = 0;
      for (int i = 0; i < QUERIES; i++) {
        var query = query(rows, i);
        rotated.set(query);
        outlook.set(rotated);
        var nearest = nearest(rows, query, _ -> true);
        var all = IntStream.range(0, ROWS).toArray();
        int count = outlook.keep(all, ROWS, rows.score(query, nearest.getLast()) - 1e-3f);
        var left = Arrays.stream(all).limit(count).boxed().collect(Collectors.toSet());
        kept += count;
        near += (int) nearest.stream().filter(left::contains).count();
      }
      assertThat(near).isGreaterThan((int) (0.85 * QUERIES * LIMIT));
      assertThat(kept).isLessThan(QUERIES * ROWS / 10);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"COSINE, 384", "EUCLID, 128"})
  void oneBitCodesRuleOutRowsWithMoreMetrics(Distance distance, int dimension) {
    oneBitCodesRuleOutRowsBeforeScoring(distance, dimension);
  }

  @ParameterizedTest
  @CsvSource({"COSINE, 96, true", "DOT, 7, false", "MANHATTAN, 48, false"})
  void findsNearlyAllOfTheNearest(Distance distance, int dimension, boolean coded) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, dimension, distance);
      var index = build(rows, graphSettings(16, 100, coded), ALONE);
      assertThat(recall(index, rows, 100, _ -> true)).isGreaterThan(0.97);
      assertThat(recall(index, rows, 400, row -> row % 4 == 0)).isGreaterThan(0.95);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"COSINE, 96, false", "DOT, 130, true", "EUCLID, 64, true", "EUCLID, 33, false"})
  void findsNearlyAllOfTheNearestInMoreCombinations(
      Distance distance, int dimension, boolean coded) {
    findsNearlyAllOfTheNearest(distance, dimension, coded);
  }

  @Test
  void isTheSameHoweverManyThreadsBuildIt() {
    try (var arena = Arena.ofShared()) {
      var rows = rows(arena, ROWS, 64, Distance.COSINE);
      var settings = graphSettings(24, 40, true);
      assertThreadsBuildTheSame(build(rows, settings, ALONE), loop -> build(rows, settings, loop));
    }
  }

  /**
   * Sums of floats change in their last bits when the JIT compiles a kernel, and so may a graph.
   * The builds are therefore compared again if the graph of one thread has changed meanwhile.
   */
  private static void assertThreadsBuildTheSame(
      GraphIndex builtAlone, Function<GraphBuildParallelLoop, GraphIndex> build) {
    try (var threads = Executors.newFixedThreadPool(3)) {
      var parallel = new GraphBuildParallelLoop(threads, 4, () -> false);
      var alone = builtAlone.file().extent();
      var helped = build.apply(parallel).file().extent();
      for (int i = 0; i < MAX_KERNEL_CHANGES && !helped.equals(alone); i++) {
        var again = build.apply(ALONE).file().extent();
        if (again.equals(alone)) {
          break;
        }
        alone = again;
        helped = build.apply(parallel).file().extent();
      }
      assertThat(helped).isEqualTo(alone);
    }
  }

  /** Each row's nearest rows are its near duplicates, so linking only those would leave islands. */
  @Test
  void bulkInsertionConnectsSmallTightClustersAndIsDeterministic() {
    try (var arena = Arena.ofShared()) {
      int clusters = 1_000;
      var rows =
          select(
              arena,
              rows(arena, clusters, 64, Distance.EUCLID),
              IntStream.range(0, 10 * clusters).map(row -> row % clusters).toArray());
      var random = new Random(2);
      for (long at = 0; at < rows.memory().byteSize(); at += Float.BYTES) {
        rows.memory()
            .set(
                ValueLayout.JAVA_FLOAT,
                at,
                rows.memory().get(ValueLayout.JAVA_FLOAT, at) + random.nextFloat(0.01f));
      }
      var settings = graphSettings(16, 100, false);
      var index = build(rows, settings, ALONE);
      assertThat(recall(index, rows, 100, _ -> true)).isGreaterThan(0.97);
      assertThreadsBuildTheSame(index, loop -> build(rows, settings, loop));
    }
  }

  @Test
  void convertingAnInlineGraphKeepsItsLinksInAFractionOfTheSpace() {
    try (var arena = Arena.ofConfined()) {
      int count = 1_500;
      var rows = rows(arena, count, 256, Distance.COSINE);
      var inline = build(rows, graphSettings(16, 100, true), ALONE);
      var reversed =
          select(arena, rows, IntStream.range(0, count).map(row -> count - 1 - row).toArray());
      var source = new SegmentMergeInputGraph(inline, count, row -> count - 1 - row);

      var compact = build(reversed, graphSettings(16, 100, false), Optional.of(source), ALONE);

      assertThat(compact.file().lengthBytes()).isLessThan(rows.memory().byteSize() / 3);
      assertThat(recall(compact, reversed, 100, _ -> true)).isGreaterThan(0.97);
      var slots = new int[inline.graph().links().capacity()];
      for (int row = 0; row < count; row++) {
        inline.graph().links().read(row, slots);
        int moved = source.moved(row);
        assertThat(Arrays.stream(slots).filter(slot -> slot != AdjacencyLists.FREE))
            .allMatch(slot -> compact.graph().links().hasLink(moved, source.moved(slot)));
      }
    }
  }

  private static VectorRows select(Arena arena, VectorRows rows, int... chosen) {
    var memory = arena.allocate(chosen.length * rows.strideBytes(), Float.BYTES);
    for (int i = 0; i < chosen.length; i++) {
      MemorySegment.copy(
          rows.memory(),
          rows.offset(chosen[i]),
          memory,
          i * rows.strideBytes(),
          rows.strideBytes());
    }
    return new VectorRows(memory, rows.dimension(), rows.distance());
  }

  @Test
  void keepsTheLinksOfRowsThatAllAreThereStill() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, 32, Distance.EUCLID);
      var settings = graphSettings(16, 60, true);
      var old = build(rows, settings, ALONE);
      var turned = select(arena, rows, IntStream.range(0, ROWS).map(i -> ROWS - 1 - i).toArray());
      var known = new SegmentMergeInputGraph(old, ROWS, row -> ROWS - 1 - row);
      var links = build(turned, settings, Optional.of(known), ALONE).graph().links();
      for (int row = 0; row < ROWS; row++) {
        for (int place = 0; place < links.capacity(); place++) {
          int linked = old.graph().links().get(row, place);
          assertThat(
                  linked == AdjacencyLists.FREE || links.hasLink(ROWS - 1 - row, ROWS - 1 - linked))
              .isTrue();
        }
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void recallHoldsAfterRowsAreRemovedAndAdded(boolean coded) {
    try (var arena = Arena.ofShared()) {
      var all = rows(arena, ROWS, 64, Distance.COSINE);
      var settings = graphSettings(16, 100, coded);
      int before = ROWS * 3 / 4;
      var old = build(select(arena, all, IntStream.range(0, before).toArray()), settings, ALONE);
      var kept = IntStream.range(0, ROWS).filter(row -> row >= before || row % 10 > 2).toArray();
      var rows = select(arena, all, kept);
      var known =
          Optional.of(
              new SegmentMergeInputGraph(old, kept.length, row -> Arrays.binarySearch(kept, row)));
      assertThat(known.orElseThrow().isWorthReusing(settings)).isTrue();

      var index = build(rows, settings, known, ALONE);
      assertThat(recall(index, rows, 100, _ -> true)).isGreaterThan(0.97);
      assertThreadsBuildTheSame(index, loop -> build(rows, settings, known, loop));
    }
  }

  /**
   * The filter accepts one row in ten, so the plain search used as the baseline visits ten times as
   * many rows.
   */
  @ParameterizedTest
  @CsvSource({"true, 10", "false, 10"})
  void recallHoldsWhenFilteredOutRowsAreSkipped(boolean coded, int ef) {
    try (var arena = Arena.ofShared()) {
      var rows = rows(arena, 10_000, 64, Distance.COSINE);
      var index = build(rows, graphSettings(16, 100, coded), ALONE);
      IntPredicate tenth = row -> row * 7_919L % 10 == 0;
      int plain = 0;
      int skipping = 0;
      for (int i = 0; i < QUERIES; i++) {
        var query = query(rows, i);
        var nearest = nearest(rows, query, tenth);
        var found = new ArrayList<Integer>();
        index.search(
            query,
            ef,
            new GraphSearchFilter(tenth, null, true, 100),
            LIMIT,
            (row, _) -> found.add(row));
        assertThat(found).allMatch(tenth::test).doesNotHaveDuplicates();
        skipping += (int) found.stream().filter(nearest::contains).count();
        found.clear();
        found.addAll(found(index, query, ef, tenth));
        plain += (int) found.stream().filter(nearest::contains).count();
      }
      assertThat(plain).isGreaterThan(950);
      assertThat(skipping).isGreaterThan(950);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource("true, 20")
  void recallHoldsWhenRowsAreSkippedWithAWiderBeam(boolean coded, int ef) {
    recallHoldsWhenFilteredOutRowsAreSkipped(coded, ef);
  }

  /** One tenant grows by a new topic, and another arrives late with a subgraph of its own. */
  @Test
  void theSubgraphsOfTenantsFindTheirLateRows() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, 2_400, 16, Distance.EUCLID);
      for (int row = 1_500; row < rows.count(); row++) {
        rows.memory().set(ValueLayout.JAVA_FLOAT, rows.offset(row), 30);
      }
      var settings = new GraphSettings(8, 50, false, 0, 1, false);
      var old = build(select(arena, rows, IntStream.range(0, 1_500).toArray()), settings, ALONE);
      var known = new SegmentMergeInputGraph(old, rows.count(), row -> row);
      var groups =
          List.of(
              IntStream.range(0, 1_600).toArray(), IntStream.range(1_600, rows.count()).toArray());
      var members = IntStream.range(0, rows.count()).toArray();

      var index =
          GraphIndex.build(
              LocalDisk.INSTANCE,
              folder.resolve("next"),
              rows,
              members,
              groups,
              settings,
              Optional.of(known),
              ALONE);

      for (var group : groups) {
        var check = new GraphCheck(index, List.of(group), row -> !known.has(row), ALONE);
        assertThat(check.result().recall()).isGreaterThan(0.98);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anInlineCopyIsKeptOnlyIfItFindsAsMuchForTheClientsQueries(boolean areLikeRows) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, 5_000, 64, Distance.DOT);
      var copy = build(rows, graphSettings(8, areLikeRows ? 100 : 20, false), ALONE).inlineCopy();
      var random = new Random(1);
      for (int i = 0; i < 200; i++) {
        var noise = new float[rows.dimension()];
        IntStream.range(0, noise.length).forEach(at -> noise[at] = (float) random.nextGaussian());
        copy.countSearch(areLikeRows ? query(rows, i) : noise);
      }
      var discarded = new ArrayList<MemorySegment>();

      copy.build(LocalDisk.INSTANCE, ALONE, discarded::add);

      assertThat(List.of(copy.index() != null, copy.bytes() > 0, discarded.isEmpty()))
          .containsOnly(areLikeRows);
    }
  }

  @Test
  void servesFromItsFile() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, 64, Distance.EUCLID);
      var built = build(rows, graphSettings(8, 50, true), ALONE);
      var opened =
          GraphIndex.open(LocalDisk.INSTANCE, folder.resolve("graph"), built.file().extent(), rows);
      assertThat(opened.settings()).isEqualTo(graphSettings(8, 50, true));
      assertThat(opened.linked()).isEqualTo(ROWS);
      for (int i = 0; i < QUERIES; i++) {
        assertThat(found(opened, query(rows, i), 50, null))
            .isEqualTo(found(built, query(rows, i), 50, null));
      }
    }
  }

  @ParameterizedTest
  @CsvSource("COSINE, 8, true, 0.94")
  void findsNearlyAsMuchByCompactRows(Distance distance, int bits, boolean coded, double least) {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, 96, distance);
      var settings = graphSettings(16, 100, coded, bits);
      var built = build(rows, settings, ALONE);
      var opened =
          GraphIndex.open(LocalDisk.INSTANCE, folder.resolve("graph"), built.file().extent(), rows);
      assertThat(opened.settings()).isEqualTo(settings);
      assertThat(recall(opened, rows, 100, _ -> true)).isGreaterThan(0.97);
      int hits = 0;
      for (int i = 0; i < QUERIES; i++) {
        var missed = new HashSet<>(nearest(rows, query(rows, i), _ -> true));
        opened.estimate(
            query(rows, i), 100, GraphSearchFilter.ALL, LIMIT, (row, _) -> missed.remove(row));
        hits += LIMIT - missed.size();
      }
      assertThat(hits / (double) (QUERIES * LIMIT)).isBetween(least, 1 - 1e-9);
    }
  }

  @ParameterizedTest
  @Tag("long")
  @CsvSource({"DOT, 4, false, 0.85", "EUCLID, 1, false, 0.4"})
  void findsNearlyAsMuchByCompactRowsOfFewerBits(
      Distance distance, int bits, boolean coded, double least) {
    findsNearlyAsMuchByCompactRows(distance, bits, coded, least);
  }

  /** Compares early termination with a search that is limited only by its width. */
  @Test
  void aSearchFindsAsMuchWithFewerComparisons() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, 96, Distance.COSINE);
      var settings = graphSettings(16, 100, true);
      var graph = build(rows, settings, ALONE).graph();
      var endless = effort(graph, GraphSearchStopCriteria.of(settings.width(100)));
      var ended = effort(graph, GraphSearchStopCriteria.of(settings, 60, LIMIT, Distance.COSINE));
      assertThat(ended.found()).isGreaterThanOrEqualTo(endless.found());
      assertThat(ended.compared()).isLessThan(endless.compared());
    }
  }

  private record Effort(int found, int compared) {}

  private static Effort effort(Graph graph, GraphSearchStopCriteria reach) {
    var compared = new int[1];
    var walk =
        graph.newWalk(
            new ExactQueryScorer(graph.rows()) {
              @Override
              public float score(int row) {
                compared[0]++;
                return super.score(row);
              }
            });
    int found = 0;
    for (int i = 0; i < QUERIES; i++) {
      var query = query(graph.rows(), i);
      var best = new BeamCandidateList();
      best.reset(LIMIT);
      walk.search(graph, query, reach, GraphSearchFilter.ALL, best);
      var expected = nearest(graph.rows(), query, _ -> true);
      found +=
          (int)
              IntStream.range(0, best.size())
                  .filter(j -> expected.contains(BeamCandidateList.row(best.get(j))))
                  .count();
    }
    return new Effort(found, compared[0]);
  }

  @Test
  void findsAllOfAFewRowsAndOfManyEqualOnes() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, 5, 16, Distance.DOT);
      var few = build(rows, graphSettings(16, 100, true), ALONE);
      assertThat(found(few, query(rows, 1), 10, null)).hasSize(5);

      var equal = new VectorRows(arena.allocate(2_000 * 64), 16, Distance.COSINE);
      assertThat(found(build(equal, graphSettings(16, 100, true), ALONE), new float[16], 100, null))
          .hasSize(LIMIT)
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void endsSoonWhenItIsCancelled() {
    try (var arena = Arena.ofConfined()) {
      var rows = rows(arena, ROWS, 32, Distance.COSINE);
      var asked = new int[1];
      var workers = new GraphBuildParallelLoop(Runnable::run, 1, () -> ++asked[0] > 20);
      assertThatThrownBy(() -> build(rows, graphSettings(16, 100, true), workers))
          .isInstanceOf(CancellationException.class);
      assertThat(asked[0]).isLessThan(30);
    }
  }

  @Test
  void aPointByPointBuildInsertsNothingInBulk() {
    try (var arena = Arena.ofShared()) {
      var members = IntStream.range(0, 50).toArray();
      var auto = graphSettings(16, 100, false);
      var index =
          GraphIndex.build(
              LocalDisk.INSTANCE,
              folder.resolve("graph"),
              rows(arena, members.length, 4, Distance.EUCLID),
              members,
              List.of(members),
              auto,
              Optional.empty(),
              ALONE);
      var order = new int[BulkGraphInserter.MIN_ROWS];
      for (var settings : List.of(auto, new GraphSettings(16, 100, false, 0, 0, true))) {
        var bulk = new BulkGraphInserter(index.graph(), null, settings, ALONE, List.of());
        assertThat(bulk.start(order, 0, new float[0]) < order.length)
            .isEqualTo(!settings.pointByPoint() && BlockNeighborFinder.isSupported());
      }
      index.file().close();
    }
  }

  private static GraphSettings graphSettings(int m, int ef, boolean coded) {
    return graphSettings(m, ef, coded, 0);
  }

  private static GraphSettings graphSettings(int m, int ef, boolean coded, int bits) {
    return new GraphSettings(m, ef, coded, bits, 0, false);
  }
}
