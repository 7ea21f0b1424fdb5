package io.sampo.storage.filter;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.shard.Deadline;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.RoaringBitmap;

/**
 * A filter compiled for one segment view. It consists of a bitmap of candidate rows and, unless
 * that is exact, a per-row predicate. Immutable; does not check whether rows are deleted.
 */
public final class FilterPlan {
  /** Sampling ends at this many matches, where its relative error is at most a fifth. */
  private static final int SAMPLE_MATCHES = 24;

  private static final int MAX_SAMPLES = 512;

  /**
   * At most one in this many candidates is sampled, so that sampling costs little beside a scan.
   */
  private static final int CANDIDATES_PER_SAMPLE = 32;

  /** Multiples of the golden ratio spread evenly, and do not resonate with periodic payloads. */
  private static final double GOLDEN_RATIO = 0.6180339887498949;

  private final FilterableSegment rows;
  private final int bound;
  private final CompiledClause part;
  private final Deadline deadline;

  private FilterPlan(FilterableSegment rows, int bound, CompiledClause part, Deadline deadline) {
    this.deadline = deadline;
    this.rows = rows;
    this.bound = bound;
    this.part = part;
  }

  /** Compiles a filter. Both the compilation and the plan's tests fail after the deadline. */
  public static FilterPlan of(Filter filter, FilterableSegment rows, Deadline deadline) {
    return of(filter, rows, FilterAccess.ALL_ROWS, deadline);
  }

  /** Compiles a filter for a read that uses it in the given way. */
  public static FilterPlan of(
      Filter filter, FilterableSegment rows, FilterAccess access, Deadline deadline) {
    int bound = rows.rows();
    var limits = new FilterCompileBudget(deadline);
    var part = new FilterCompiler(rows, bound, limits, access, null).filter(filter);
    if (part.exact()) {
      limits.release();
    }
    return new FilterPlan(rows, bound, part, deadline);
  }

  /** Compiles one plan per condition. */
  public static List<FilterPlan> ofEach(
      List<Condition> conditions, FilterableSegment rows, Deadline deadline) {
    int bound = rows.rows();
    return new FilterCompiler(
            rows, bound, new FilterCompileBudget(deadline), FilterAccess.BEST_ROWS, null)
        .conditions(conditions).stream()
            .map(part -> new FilterPlan(rows, bound, part, deadline))
            .toList();
  }

  /** Returns true if every row matches, so no test is needed. */
  public boolean matchesAll() {
    return part.exact() && part.cardinality().min() == bound;
  }

  /** Returns a read-only superset of the matching rows, or {@code null} if no index applies. */
  public @Nullable RoaringBitmap candidates() {
    return part.candidates();
  }

  /** Returns true if {@link #candidates} are exactly the matching rows. */
  public boolean exact() {
    return part.exact();
  }

  /**
   * Creates a single-thread predicate that is true for rows that match the whole filter.
   *
   * @param payloads loads a row's payload on the calling thread
   */
  public IntPredicate newTest(IntFunction<Payload> payloads) {
    return newTest(new FilterRowCursor(rows, payloads, deadline));
  }

  IntPredicate newTest(FilterRowCursor current) {
    int cost = part.cost();
    var test = part.test();
    return row -> {
      current.moveTo(row);
      current.addWork(cost);
      return test.test(current);
    };
  }

  /** Estimates the time to test one candidate, which is 0 if the candidates are exact. */
  public long testNanos() {
    return exact() ? 0 : part.cost() * FilterAccess.PAYLOAD_NANOS / FilterCompiler.PAYLOAD_COST;
  }

  public Cardinality estimate() {
    return part.cardinality();
  }

  /**
   * Returns this plan with an estimate from a sample of its candidates. Without one, a condition
   * that no index evaluates is assumed to match half of the rows.
   */
  public FilterPlan sample(IntFunction<Payload> payloads) {
    var candidates = candidates();
    int size = candidates == null ? bound : candidates.getCardinality();
    int maxSamples = Math.min(MAX_SAMPLES, size / CANDIDATES_PER_SAMPLE);
    if (exact() || maxSamples < SAMPLE_MATCHES) {
      return this;
    }
    var test = newTest(payloads);
    int samples = 0;
    int matches = 0;
    while (samples < maxSamples && matches < SAMPLE_MATCHES) {
      int index = (int) ((++samples * GOLDEN_RATIO) % 1 * size);
      if (test.test(candidates == null ? index : candidates.select(index))) {
        matches++;
      }
    }
    return new FilterPlan(rows, bound, part.expecting((long) size * matches / samples), deadline);
  }
}
