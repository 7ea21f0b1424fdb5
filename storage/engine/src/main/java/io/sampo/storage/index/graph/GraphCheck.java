package io.sampo.storage.index.graph;

import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.vector.VectorRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Searches a graph for a sample of its rows, and compares the hits with the exact answers.
 *
 * <p>A graph <em>falls short</em> if a search returns too few hits, or if its <em>suspects</em>,
 * such as the rows that a merge has added, have a clearly lower recall than its other rows. There
 * is no absolute bar, because a rebuild cannot help hard data or a small {@code m}.
 *
 * <p>Each exact answer costs a distance per row. So the sample starts small, with suspects only,
 * and grows only while they seem worse. Not thread-safe.
 */
public final class GraphCheck {
  private static final int LIMIT = 10;

  // The sample's size, for the suspects and the other rows each.
  private static final int MIN_PROBES = 8;
  private static final int MAX_PROBES = 64;

  // Adding so few rows to so small a graph is too quick to pay for the whole first sample.
  private static final int SMALL_MERGE_ROWS = 1_000;
  private static final int SMALL_GRAPH_ROWS = 30_000;

  /** The loss of recall that counts as clear, beyond two standard errors. */
  private static final double MIN_LOSS = 0.05;

  /** As many rows as a search enters the subgraph of a payload value by. */
  private static final int GROUP_ENTRIES = 64;

  private static final int SCANNED_ROWS_PER_TASK = 64;
  private static final double GOLDEN_RATIO = 0.6180339887;

  private final GraphIndex graph;
  private final VectorRows rows;
  private final List<int[]> groups;
  private final GraphBuildParallelLoop workers;
  private final List<Probe> suspects = new ArrayList<>();
  private final List<Probe> others = new ArrayList<>();

  /**
   * A search for a sampled row.
   *
   * @param expected the number of its true neighbors
   * @param floor the score of the last of them
   * @param found how many of them the hits include
   */
  private record Probe(
      float[] query, int[] group, int expected, float floor, int hits, long found) {}

  /**
   * Checks a graph.
   *
   * @param groups the sets of rows that are linked among themselves, each ascending
   */
  public GraphCheck(
      GraphIndex graph,
      List<int[]> groups,
      IntPredicate isSuspect,
      GraphBuildParallelLoop workers) {
    this.graph = graph;
    this.rows = graph.graph().rows();
    this.groups = groups;
    this.workers = workers;
    var suspectRows = select(isSuspect);
    boolean isSmallMerge = suspectRows.length < SMALL_MERGE_ROWS && rows.count() < SMALL_GRAPH_ROWS;
    grow(
        suspects,
        suspectRows.length > 0 ? suspectRows : select(_ -> true),
        isSmallMerge ? MIN_PROBES / 2 : MIN_PROBES);
    if (suspectRows.length > 0 && 1 - meanRecall(suspects) > MIN_LOSS) {
      var otherRows = select(isSuspect.negate());
      grow(others, otherRows, MIN_PROBES);
      for (int size = 2 * MIN_PROBES; size <= MAX_PROBES && loss() > MIN_LOSS; size *= 2) {
        grow(suspects, suspectRows, size);
        grow(others, otherRows, size);
      }
    }
  }

  /**
   * Selects the suspects of a graph whose merges are unknown: of the runs of rows that were written
   * together, the one to which the fewest links lead. Single rows with few links would not do,
   * because every graph has some that it finds worse.
   *
   * @param operations returns the number of the operation that wrote a row
   */
  public static IntPredicate leastLinkedRun(GraphIndex graph, IntToLongFunction operations) {
    var links = graph.graph().links();
    var linked = IntStream.range(0, graph.graph().rows().count()).filter(links::hasAny).toArray();
    var degrees = links.inDegrees(linked, graph.graph().rows().count());
    var byArrival =
        Arrays.stream(linked)
            .mapToLong(row -> operations.applyAsLong(row) << Integer.SIZE | row)
            .sorted()
            .mapToInt(key -> (int) key)
            .toArray();
    var run =
        IntStream.range(0, linked.length / MAX_PROBES)
            .mapToObj(i -> Arrays.copyOfRange(byArrival, i * MAX_PROBES, (i + 1) * MAX_PROBES))
            .min(
                Comparator.comparingInt(
                    rows -> Arrays.stream(rows).map(row -> degrees[row]).sum()));
    return RoaringBitmap.bitmapOf(run.orElse(linked))::contains;
  }

  /** Returns true if the checked graph finds its suspects clearly worse than its other rows. */
  public boolean hasWorseSuspects() {
    return loss() > MIN_LOSS + 2 * Math.sqrt(varianceOfMean(suspects) + varianceOfMean(others));
  }

  /** Returns the result of the checked graph, which has failed if a search had too few hits. */
  public IndexCheck result() {
    return sum(probes());
  }

  /** Returns the result of another graph of the same rows, on the same sample. */
  public IndexCheck resultOf(GraphIndex other) {
    return sum(
        probes()
            .map(probe -> search(other, probe.query, probe.group, probe.expected, probe.floor)));
  }

  private Stream<Probe> probes() {
    return Stream.concat(suspects.stream(), others.stream());
  }

  private static IndexCheck sum(Stream<Probe> probes) {
    var all = probes.toList();
    return new IndexCheck(
        all.stream().mapToLong(Probe::expected).sum(),
        all.stream().mapToLong(Probe::found).sum(),
        0,
        all.stream().anyMatch(probe -> probe.hits < probe.expected) ? 1 : 0);
  }

  /** Returns the matching rows that have links, unlike duplicates and extreme vectors. */
  private int[] select(IntPredicate which) {
    return groups.stream()
        .flatMapToInt(Arrays::stream)
        .filter(which.and(graph.graph().links()::hasAny))
        .toArray();
  }

  /** Returns the part {@code [from, to)} of a sequence that spreads evenly over the candidates. */
  private static int[] sample(int[] candidates, int from, int to) {
    return IntStream.range(from, Math.min(to, candidates.length))
        .map(i -> candidates[(int) ((i + 1) * GOLDEN_RATIO % 1 * candidates.length)])
        .toArray();
  }

  private void grow(List<Probe> probes, int[] candidates, int size) {
    var sampled = sample(candidates, probes.size(), size);
    for (var group : groups) {
      var queries =
          Arrays.stream(sampled)
              .filter(row -> Arrays.binarySearch(group, row) >= 0)
              .mapToObj(rows::get)
              .toArray(float[][]::new);
      if (queries.length > 0) {
        addProbes(probes, queries, group);
      }
    }
  }

  /** Finds the exact answers in one pass, because the vectors may not fit in memory. */
  private void addProbes(List<Probe> probes, float[][] queries, int[] group) {
    var scans = Stream.generate(() -> new Scan(queries, group)).limit(workers.threads()).toList();
    workers.run(Math.ceilDiv(group.length, SCANNED_ROWS_PER_TASK), scans, Scan::run);
    for (int i = 0; i < queries.length; i++) {
      var best = scans.getFirst().nearest[i];
      for (var scan : scans.subList(1, scans.size())) {
        var found = scan.nearest[i];
        IntStream.range(0, found.size()).forEach(rank -> best.offer(found.get(rank)));
      }
      int last = BeamCandidateList.row(best.get(best.size() - 1));
      probes.add(search(graph, queries[i], group, best.size(), rows.score(queries[i], last)));
    }
  }

  private Probe search(GraphIndex index, float[] query, int[] group, int expected, float floor) {
    var entries =
        index.settings().group() == 0
            ? null
            : sample(group, MAX_PROBES, MAX_PROBES + GROUP_ENTRIES);
    var hits = new ArrayList<Integer>();
    index.search(
        query,
        index.settings().ef(),
        new GraphSearchFilter(null, entries, false, 1),
        expected,
        (row, _) -> hits.add(row));
    long found = hits.stream().filter(row -> rows.score(query, row) >= floor).count();
    return new Probe(query, group, expected, floor, hits.size(), found);
  }

  private double loss() {
    return others.isEmpty() ? 0 : meanRecall(others) - meanRecall(suspects);
  }

  private static double meanRecall(List<Probe> probes) {
    return sum(probes.stream()).recall();
  }

  private static double varianceOfMean(List<Probe> probes) {
    double mean = meanRecall(probes);
    return probes.stream()
        .mapToDouble(
            probe -> Math.pow(((double) probe.found / probe.expected - mean) / probes.size(), 2))
        .sum();
  }

  /** One thread's share of the exact searches. */
  private final class Scan {
    private final float[][] queries;
    private final int[] group;
    private final BeamCandidateList[] nearest;

    Scan(float[][] queries, int[] group) {
      this.queries = queries;
      this.group = group;
      nearest =
          Stream.generate(BeamCandidateList::new)
              .limit(queries.length)
              .toArray(BeamCandidateList[]::new);
      Arrays.stream(nearest).forEach(list -> list.reset(LIMIT));
    }

    void run(int fromTask, int toTask) {
      var scores = new float[queries.length];
      int end = Math.min(group.length, toTask * SCANNED_ROWS_PER_TASK);
      for (int at = fromTask * SCANNED_ROWS_PER_TASK; at < end; at++) {
        MappedFilePrefetcher.readAhead(rows.memory(), rows.offset(group[at]), rows.strideBytes());
        rows.scoreAll(queries, group[at], scores);
        for (int i = 0; i < scores.length; i++) {
          if (Float.isFinite(scores[i])) {
            nearest[i].offer(BeamCandidateList.entry(scores[i], group[at]));
          }
        }
      }
    }
  }
}
