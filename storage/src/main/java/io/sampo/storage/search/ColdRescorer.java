package io.sampo.storage.search;

import io.sampo.storage.search.ColdCandidates.Candidate;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Scores candidates by their vectors on disk, in rounds whose reads run in parallel. It reads in
 * the order of the estimates, and stops once further reads no longer find hits. Not thread-safe.
 */
final class ColdRescorer {
  /** Fewer hits than this cannot tell how well the codes rank. */
  static final int MIN_JUDGED_HITS = 10;

  /** A candidate whose estimate is this many standard errors below the last hit is never read. */
  private static final float CERTAIN_ERRORS = 3;

  /** Reading pays while this share of the hits is from the later half of the reads. */
  private static final double MIN_GAIN = 0.2;

  /** The share that the later half would yield in any order. */
  private static final double CHANCE_GAIN = 0.5;

  /**
   * Ordinary rows with similar estimates differ by about one standard error. If they differ by less
   * than this, the codes cannot tell them apart.
   */
  private static final double MIN_SPREAD = 0.7;

  /** With fewer reads, it is unknown whether the later ones would gain. */
  private static final int CERTAIN_READS_PER_HIT = 2;

  private static final int MIN_ROUND = 16;

  /**
   * How long to read.
   *
   * @param errors the margin, in standard errors, within which a candidate is worth a read
   * @param usual the reads after which it goes on only while that finds hits
   * @param most the limit of the reads of one list of candidates
   */
  record Effort(float errors, int usual, int most) {}

  private final NearestQuery query;
  private final Effort effort;
  private final TopHits best;
  private final TopHits judged;
  private final int judgedHits;
  private final float minScore;
  private final UsageCounter tally;
  private final Map<ColdSegment, ColdRows> rows = new LinkedHashMap<>();

  /** The scores of the current candidates, in the order of their reads. */
  private final List<Float> scores = new ArrayList<>();

  ColdRescorer(NearestQuery query, Effort effort, TopHits best, UsageCounter tally) {
    this.query = query;
    this.effort = effort;
    this.best = best;
    this.tally = tally;
    judgedHits = Math.max(MIN_JUDGED_HITS, query.search().limit());
    judged = best.another(judgedHits);
    minScore = query.search().limit() < judgedHits ? query.minScore() : best.floor();
  }

  /** Scores candidates. Returns false if the rows that it has not read may well hold more hits. */
  boolean rescore(ColdCandidates found) {
    var candidates = found.sorted();
    scores.clear();
    for (int next = 0; next < candidates.size(); ) {
      if (next > 0
          && !isGaining()
          && (scores.size() >= effort.usual()
              || candidates.get(next).bound(effort.errors()) < floor())) {
        return true;
      }
      if (scores.size() >= effort.most()) {
        return !ranksBadly(candidates.get(next));
      }
      int size = Math.max(Math.max(MIN_ROUND, judgedHits), scores.size() / 2);
      next = readRound(candidates, next, Math.min(size, effort.most() - scores.size()));
    }
    if (!found.isPartial()) {
      return true;
    }
    return !candidates.isEmpty()
        && (candidates.getLast().bound(CERTAIN_ERRORS) < floor()
            || (scores.size() >= CERTAIN_READS_PER_HIT * judgedHits
                && !ranksBadly(candidates.getLast())));
  }

  private float floor() {
    return Math.max(judged.floor(), minScore);
  }

  private boolean isGaining() {
    return gain() >= MIN_GAIN;
  }

  /** Returns the share of the hits that is from the later half of the reads. */
  private double gain() {
    float floor = floor();
    return (double) laterScores().filter(score -> score > floor).count() / judgedHits;
  }

  private DoubleStream laterScores() {
    return scores.stream().skip(scores.size() / 2).mapToDouble(Float::doubleValue);
  }

  /** Returns true if the order of the candidates is little better than chance, as in a cluster. */
  private boolean ranksBadly(Candidate last) {
    double mean = laterScores().average().orElse(0);
    double variance =
        laterScores().map(score -> (score - mean) * (score - mean)).average().orElse(0);
    return gain() >= CHANCE_GAIN
        || (isGaining() && Math.sqrt(variance) < MIN_SPREAD * last.standardError());
  }

  /** Reads candidates of which about {@code size} match, and returns the index after them. */
  private int readRound(List<Candidate> candidates, int from, int size) {
    query.deadline().check();
    var round = new ArrayList<Candidate>();
    double matches = 0;
    int next = from;
    for (; next < candidates.size() && matches < size; next++) {
      var candidate = candidates.get(next);
      if (!(candidate.bound(CERTAIN_ERRORS) < floor()) && rowsOf(candidate).take(candidate.row())) {
        round.add(candidate);
        matches += candidate.segment().passRate();
      }
    }
    var untested = round.stream().filter(one -> one.segment().defersTests()).toList();
    untested.forEach(one -> rowsOf(one).prefetchMetadata(one.row()));
    untested.forEach(one -> rowsOf(one).prefetchPayload(one.row()));
    round.removeIf(one -> one.segment().defersTests() && !rowsOf(one).matches(one.row()));
    round.forEach(one -> rowsOf(one).prefetchVector(one.row()));
    for (var candidate : round) {
      float score = rowsOf(candidate).score(candidate.row());
      scores.add(score);
      offer(candidate.segment(), candidate.row(), score);
    }
    return next;
  }

  private ColdRows rowsOf(Candidate candidate) {
    return rows.computeIfAbsent(candidate.segment(), one -> new ColdRows(query, one, tally));
  }

  private void offer(ColdSegment segment, int row, float score) {
    judged.offer(score, segment.index(), row);
    if (!(score < best.floor())) {
      best.offer(score, segment.index(), row);
    }
  }

  /** Follows the links of the hits so far, for data whose codes cannot rank the nearest rows. */
  void searchAroundHits(int budget) {
    var starts = new LinkedHashMap<ColdSegment, int[]>();
    rows.keySet().forEach(segment -> starts.put(segment, hitsOf(judged, segment)));
    int hits = judged.size();
    rows.forEach((segment, reader) -> {
      var first = Objects.requireNonNull(starts.get(segment));
      if (first.length > 0) {
        int share = (int) ((long) budget * first.length / hits);
        reader.searchAround(first, share, (row, score) -> offer(segment, row, score));
      }
    });
  }

  /** Starts reading the ids of the hits. */
  void prefetchIds() {
    rows.forEach((segment, reader) ->
        Arrays.stream(hitsOf(best, segment)).forEach(reader::prefetchMetadata));
  }

  private static int[] hitsOf(TopHits hits, ColdSegment segment) {
    return IntStream.range(0, hits.size())
        .filter(i -> hits.segment(i) == segment.index())
        .map(hits::row)
        .toArray();
  }

  /** Returns the number of a segment's vectors that have been read. */
  int reads(ColdSegment segment) {
    var reader = rows.get(segment);
    return reader == null ? 0 : reader.reads();
  }
}
