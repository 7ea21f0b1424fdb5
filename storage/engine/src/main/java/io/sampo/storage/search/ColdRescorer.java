package io.sampo.storage.search;

import io.sampo.storage.search.ColdCandidates.Candidate;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * Scores candidates by their vectors on disk, in rounds whose reads run in parallel. It reads in
 * the order of the estimates, and stops once further reads no longer find hits. It judges that by
 * the best distinct vectors that it has read, whether or not they pass the score threshold. Not
 * thread-safe.
 */
final class ColdRescorer {
  /** Fewer hits than this cannot tell how well the codes rank. */
  static final int MIN_JUDGED_HITS = 10;

  /** A candidate whose estimate is this many standard errors below the last hit is never read. */
  private static final float CERTAIN_ERRORS = 3;

  /**
   * The largest sum, per hit, of the unread candidates' chances to beat the last hit. The sum
   * overstates the misses, as the best estimates are mostly too high: about 1% are then missed.
   */
  private static final double MAX_UNREAD_CHANCES = 0.7;

  /** The reads, over the usual ones, whose chances count. A selective filter has a longer list. */
  private static final int PROMISING_FACTOR = 2;

  /** With this slope, the logistic function approximates the normal distribution. */
  private static final double NORMAL_SLOPE = 1.7;

  /** Reading pays while this share of the hits is from the later half of the reads. */
  private static final double MIN_GAIN = 0.2;

  /** The share that the later half would yield in any order. */
  private static final double CHANCE_GAIN = 0.5;

  /**
   * Ordinary rows with similar estimates differ by about one standard error. If they differ by less
   * than this, the codes cannot tell them apart.
   */
  private static final double MIN_SPREAD = 0.7;

  /** Rows that differ by less than this are a cluster, even if their reads find no hits. */
  private static final double CLUSTER_SPREAD = 0.3;

  /** Rows are near copies if this many share a score on average. */
  private static final int NEAR_COPIES = 5;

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

  /** The score that the hits of other searches of the shard have reached. */
  private final float outerFloor;

  private final UsageCounter tally;
  private final Map<ColdSegment, ColdRows> rows = new LinkedHashMap<>();

  /** The scores of the current candidates, in the order of their reads. */
  private final List<Float> scores = new ArrayList<>();

  /** A scored candidate with several rows, of which only one has been offered. */
  private record Repeated(Candidate candidate, float score) {}

  private final List<Repeated> repeated = new ArrayList<>();

  ColdRescorer(NearestQuery query, Effort effort, TopHits best, UsageCounter tally) {
    this.query = query;
    this.effort = effort;
    this.best = best;
    this.tally = tally;
    judgedHits = Math.max(MIN_JUDGED_HITS, query.search().limit());
    judged = best.another(judgedHits);
    outerFloor = best.size() < judgedHits ? Float.NEGATIVE_INFINITY : best.floor();
  }

  /** Scores candidates. Returns false if the rows that it has not read may well hold more hits. */
  boolean rescore(ColdCandidates found) {
    boolean isSettled = read(found);
    offerCopies();
    return isSettled;
  }

  /** Scores the candidates that are within reach, however few hits they yield. */
  void rescoreAll(ColdCandidates found) {
    var candidates = found.sorted();
    for (int next = 0; next < candidates.size(); ) {
      next = readRound(candidates, next, effort.usual());
    }
    offerCopies();
  }

  private boolean read(ColdCandidates found) {
    var candidates = found.sorted();
    scores.clear();
    for (int next = 0; next < candidates.size(); ) {
      if (next > 0
          && !isGaining()
          && (scores.size() >= effort.usual()
              || candidates.get(next).bound(effort.errors()) < floor())
          && !arePromising(candidates.subList(next, candidates.size()))
          && !ranksBadly(candidates.get(next))) {
        return true;
      }
      if (scores.size() >= effort.most()) {
        return isOutOfReach(candidates.get(next)) || !ranksBadly(candidates.get(next));
      }
      int size = Math.max(Math.max(MIN_ROUND, judgedHits), scores.size() / 2);
      next = readRound(candidates, next, Math.min(size, effort.most() - scores.size()));
    }
    if (!found.isPartial()) {
      return true;
    }
    return !candidates.isEmpty()
        && (isOutOfReach(candidates.getLast())
            || (scores.size() >= CERTAIN_READS_PER_HIT * judgedHits
                && !ranksBadly(candidates.getLast())));
  }

  /**
   * Returns true if unread candidates are together likely to hold hits, although each is not.
   * Coarse codes, such as those of short vectors, leave very many just outside the margin.
   */
  private boolean arePromising(List<Candidate> unread) {
    float floor = floor();
    double chances = 0;
    double reads = scores.size();
    for (int i = 0; i < unread.size() && reads < PROMISING_FACTOR * effort.usual(); i++) {
      var candidate = unread.get(i);
      reads += candidate.segment().passRate();
      double errors = (floor - candidate.bound(effort.errors() - 1)) / candidate.standardError();
      chances += candidate.segment().passRate() / (1 + Math.exp(NORMAL_SLOPE * errors));
    }
    return chances > MAX_UNREAD_CHANCES * judgedHits;
  }

  private float floor() {
    return Math.max(judged.floor(), outerFloor);
  }

  private boolean isOutOfReach(Candidate candidate) {
    return candidate.bound(CERTAIN_ERRORS) < floor()
        || candidate.bound(SearchPlan.STRICT_ERROR_MARGIN) < query.minScore();
  }

  private boolean isGaining() {
    return gain() >= MIN_GAIN;
  }

  /** Returns the share of the hits that is from the later half of the reads. */
  private double gain() {
    float floor = judged.floor();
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
        || Math.sqrt(variance) < (isGaining() ? MIN_SPREAD : CLUSTER_SPREAD) * last.standardError()
        || areNearCopies(last);
  }

  /**
   * Returns true if the reads were of near copies of a few vectors. These share the errors of their
   * codes, so they are too small a sample to show that later candidates hold no hits.
   */
  private boolean areNearCopies(Candidate last) {
    var sorted = scores.stream().mapToDouble(Float::doubleValue).sorted().toArray();
    double minGap = last.standardError() / sorted.length;
    long gaps =
        IntStream.range(1, sorted.length).filter(i -> sorted[i] - sorted[i - 1] > minGap).count();
    return (gaps + 1) * NEAR_COPIES <= sorted.length;
  }

  /** Reads candidates of which about {@code size} match, and returns the index after them. */
  private int readRound(List<Candidate> candidates, int from, int size) {
    query.deadline().check();
    var round = new ArrayList<Candidate>();
    double matches = 0;
    int next = from;
    for (; next < candidates.size() && matches < size; next++) {
      var candidate = candidates.get(next);
      if (!isOutOfReach(candidate)) {
        round.add(candidate);
        matches += candidate.segment().passRate();
      }
    }
    var untested = round.stream().filter(one -> one.segment().defersTests()).toList();
    untested.forEach(one -> rowsOf(one).prefetchMetadata(one.row()));
    untested.forEach(one -> rowsOf(one).prefetchPayload(one.row()));
    var chosen = round.stream().mapToInt(this::firstMatch).toArray();
    for (int i = 0; i < chosen.length; i++) {
      if (chosen[i] >= 0) {
        rowsOf(round.get(i)).prefetchVector(chosen[i]);
      }
    }
    for (int i = 0; i < chosen.length; i++) {
      if (chosen[i] >= 0) {
        score(round.get(i), chosen[i]);
      }
    }
    return next;
  }

  /** Returns the row that stands for a candidate, or -1 if none matches. */
  private int firstMatch(Candidate candidate) {
    var matches = rowsOf(candidate).matches(candidate, best.another(1));
    return matches.length == 0 ? -1 : matches[0];
  }

  /** Scores a row. One from an earlier list of candidates counts again in judging this list. */
  private void score(Candidate candidate, int row) {
    float score = rowsOf(candidate).score(row);
    scores.add(score);
    if (rowsOf(candidate).take(row)) {
      offer(candidate.segment(), row, score);
    }
    if (candidate.rows() != null) {
      repeated.add(new Repeated(candidate, score));
    }
  }

  /** Offers the copies of the hits. Their vectors are read, as equal codes prove no equality. */
  private void offerCopies() {
    repeated.sort(Comparator.comparingDouble(Repeated::score).reversed());
    for (var one : repeated) {
      if (!(one.score < best.floor())) {
        var reader = rowsOf(one.candidate);
        var copies = reader.matches(one.candidate, best.another(query.search().limit()));
        Arrays.stream(copies).forEach(reader::prefetchVector);
        for (int row : copies) {
          if (reader.take(row)) {
            best.offer(reader.score(row), one.candidate.segment().index(), row);
          }
        }
      }
    }
    repeated.clear();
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

  /**
   * Searches the graphs by their vectors, for data whose codes cannot rank the nearest rows. The
   * hits so far are then a matter of chance, so a segment without any is searched too.
   */
  void searchAroundHits(int budget) {
    rows.forEach((segment, reader) -> {
      var first = hitsOf(judged, segment);
      var beam = segment.beam();
      int ef = beam.isTooNarrow(first.length, judged.size()) ? beam.unscaledEf() : beam.ef();
      int share = (int) ((long) budget * ef / Math.max(1, beam.unscaledEf()));
      var found = best.another(query.search().limit());
      reader.searchAround(first, ef, share, found, (row, score) -> offer(segment, row, score));
    });
  }

  /** Starts reading the ids of the hits, and verifies their vectors. */
  void finishHits() {
    rows.forEach((segment, reader) -> {
      var hits = hitsOf(best, segment);
      Arrays.stream(hits).forEach(reader::prefetchMetadata);
      Arrays.stream(hits).forEach(segment.vectors().verifier()::verify);
    });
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
