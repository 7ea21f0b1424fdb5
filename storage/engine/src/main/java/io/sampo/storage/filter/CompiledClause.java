package io.sampo.storage.filter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.FastAggregation;
import org.roaringbitmap.RoaringBitmap;

/**
 * One clause of a filter, compiled for a segment. Immutable, including its shared bitmap.
 *
 * @param test evaluates the clause on a row
 * @param cost relative cost of the test
 * @param candidates a superset of the matching rows, or {@code null} if unknown
 * @param exact true if the candidates are exactly the matching rows
 */
record CompiledClause(
    Test test,
    int cost,
    @Nullable RoaringBitmap candidates,
    boolean exact,
    Cardinality cardinality) {

  /** Tests whether a segment row matches a filter clause. */
  @FunctionalInterface
  interface Test {
    boolean test(FilterRowCursor row);
  }

  private static final int BITMAP_COST = 1;

  /** Returns a filter clause that matches exactly the rows in this bitmap. */
  static CompiledClause exactly(RoaringBitmap rows) {
    return new CompiledClause(
        row -> row.isIn(rows), BITMAP_COST, rows, true, Cardinality.exactly(rows.getCardinality()));
  }

  static CompiledClause all(int rows) {
    return exactly(RoaringBitmap.bitmapOfRange(0, rows));
  }

  /** Returns a clause that no index narrows down, so {@code test} must run on every row. */
  static CompiledClause tested(Test test, int cost, Cardinality cardinality) {
    return new CompiledClause(test, cost, null, false, cardinality);
  }

  /** Returns this clause with another estimate of its matches. */
  CompiledClause expecting(long matches) {
    long min = cardinality.min();
    long max = cardinality.max();
    return new CompiledClause(
        test, cost, candidates, exact, new Cardinality(min, Math.clamp(matches, min, max), max));
  }

  /** Returns this clause restricted to the given candidate rows. */
  CompiledClause among(RoaringBitmap rows) {
    long most = rows.getCardinality();
    return new CompiledClause(
        row -> row.isIn(rows) && test.test(row),
        cost,
        rows,
        false,
        new Cardinality(0, (most + 1) / 2, most));
  }

  /** Returns the AND of the clauses, for a segment with {@code rows} rows. */
  static CompiledClause and(List<CompiledClause> parts, int rows) {
    if (parts.isEmpty()) {
      return all(rows);
    }
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    var cheapestFirst = new ArrayList<CompiledClause>();
    var exact = bitmaps(parts, true);
    if (!exact.isEmpty()) {
      cheapestFirst.add(exactly(intersection(exact)));
    }
    addInexact(parts, cheapestFirst);
    if (cheapestFirst.size() == 1) {
      return cheapestFirst.getFirst();
    }
    var bitmaps = bitmaps(cheapestFirst, false);
    var candidates = bitmaps.isEmpty() ? null : intersection(bitmaps);
    if (candidates != null && candidates.isEmpty()) {
      return exactly(candidates);
    }
    var tests = tests(cheapestFirst);
    return new CompiledClause(
        row -> {
          for (var test : tests) {
            if (!test.test(row)) {
              return false;
            }
          }
          return true;
        },
        cost(cheapestFirst),
        candidates,
        false,
        cardinalityOfAnd(cheapestFirst, rows));
  }

  /**
   * Returns the OR of the clauses for a segment of {@code rows} rows. An empty OR matches nothing.
   */
  static CompiledClause or(List<CompiledClause> parts, int rows) {
    if (parts.size() == 1) {
      return parts.getFirst();
    }
    var cheapestFirst = new ArrayList<CompiledClause>();
    var exact = bitmaps(parts, true);
    if (!exact.isEmpty() || parts.isEmpty()) {
      cheapestFirst.add(exactly(FastAggregation.or(exact.iterator())));
    }
    addInexact(parts, cheapestFirst);
    if (cheapestFirst.size() == 1) {
      return cheapestFirst.getFirst();
    }
    var tree = ClauseTree.of(cheapestFirst);
    return new CompiledClause(
        row -> tree.matchesAtLeast(row, 1),
        cost(cheapestFirst),
        tree.candidates(),
        false,
        cardinalityOfOr(cheapestFirst, rows));
  }

  /**
   * Compiles {@code must_not}. A row matches all returned clauses if and only if it matches none of
   * the given clauses.
   */
  static List<CompiledClause> none(List<CompiledClause> parts, int rows) {
    var clauses = new ArrayList<CompiledClause>();
    var exact = parts.stream().filter(CompiledClause::exact).toList();
    if (!exact.isEmpty()) {
      clauses.add(or(exact, rows).not(rows));
    }
    var inexact = parts.stream().filter(part -> !part.exact).toList();
    if (!inexact.isEmpty()) {
      clauses.add(or(inexact, rows).not(rows));
    }
    return clauses;
  }

  private CompiledClause not(int rows) {
    if (exact && candidates != null) {
      return exactly(RoaringBitmap.flip(candidates, 0L, rows));
    }
    return tested(
        row -> !test.test(row),
        cost,
        new Cardinality(
            rows - cardinality.max(), rows - cardinality.expected(), rows - cardinality.min()));
  }

  /** Returns a clause that matches if at least {@code wanted} parts do ({@code min_should}). */
  static CompiledClause atLeast(List<CompiledClause> parts, long wanted, int rows) {
    if (wanted <= 1) {
      return or(parts, rows);
    }
    if (wanted > parts.size()) {
      return exactly(new RoaringBitmap());
    }
    if (wanted == parts.size()) {
      return and(parts, rows);
    }
    var candidates = bitmaps(parts, false);
    var counted =
        candidates.size() < parts.size() ? null : countedAtLeast(candidates, (int) wanted);
    if (counted != null && parts.stream().allMatch(CompiledClause::exact)) {
      return exactly(counted);
    }
    var tree = ClauseTree.of(parts);
    var any = cardinalityOfOr(parts, rows);
    return new CompiledClause(
        row -> tree.matchesAtLeast(row, wanted),
        cost(parts),
        counted,
        false,
        new Cardinality(0, any.expected() / wanted, any.max()));
  }

  /**
   * Counts in binary, with one bitmap per digit, so that the cost does not grow with the segment.
   */
  private static RoaringBitmap countedAtLeast(List<RoaringBitmap> bitmaps, int wanted) {
    var digits = new RoaringBitmap[Integer.SIZE - Integer.numberOfLeadingZeros(bitmaps.size())];
    Arrays.setAll(digits, _ -> new RoaringBitmap());
    for (var carry : bitmaps) {
      for (int i = 0; !carry.isEmpty(); i++) {
        var next = RoaringBitmap.and(digits[i], carry);
        digits[i].xor(carry);
        carry = next;
      }
    }
    // Each step extends the comparison with `wanted` by one more significant digit.
    int lowest = Integer.numberOfTrailingZeros(wanted);
    var reached = digits[lowest];
    for (int i = lowest + 1; i < digits.length; i++) {
      reached =
          (wanted >> i & 1) == 1
              ? RoaringBitmap.and(reached, digits[i])
              : RoaringBitmap.or(reached, digits[i]);
    }
    return reached;
  }

  private static List<RoaringBitmap> bitmaps(List<CompiledClause> parts, boolean exactOnly) {
    var bitmaps = new ArrayList<RoaringBitmap>();
    for (var part : parts) {
      if (part.candidates != null && (part.exact || !exactOnly)) {
        bitmaps.add(part.candidates);
      }
    }
    return bitmaps;
  }

  private static void addInexact(List<CompiledClause> from, List<CompiledClause> to) {
    from.stream()
        .filter(part -> !part.exact)
        .sorted(Comparator.comparingInt(CompiledClause::cost))
        .forEach(to::add);
  }

  private static RoaringBitmap intersection(List<RoaringBitmap> bitmaps) {
    return switch (bitmaps.size()) {
      case 1 -> bitmaps.getFirst();
      case 2 -> RoaringBitmap.and(bitmaps.getFirst(), bitmaps.getLast());
      default ->
          FastAggregation.workShyAnd(new long[1 << 10], bitmaps.toArray(RoaringBitmap[]::new));
    };
  }

  private static Test[] tests(List<CompiledClause> parts) {
    return parts.stream().map(CompiledClause::test).toArray(Test[]::new);
  }

  private static int cost(List<CompiledClause> parts) {
    return parts.stream().mapToInt(CompiledClause::cost).sum();
  }

  private static Cardinality cardinalityOfAnd(List<CompiledClause> parts, int rows) {
    long min = rows;
    long max = rows;
    double share = 1;
    for (var part : parts) {
      var one = part.cardinality;
      min = Math.max(0, min + one.min() - rows);
      max = Math.min(max, one.max());
      share *= share(one.expected(), rows);
    }
    return new Cardinality(min, Math.clamp(Math.round(share * rows), min, max), max);
  }

  private static Cardinality cardinalityOfOr(List<CompiledClause> parts, int rows) {
    long min = 0;
    long max = 0;
    double rest = 1;
    for (var part : parts) {
      var one = part.cardinality;
      min = Math.max(min, one.min());
      max = Math.min(rows, max + one.max());
      rest *= 1 - share(one.expected(), rows);
    }
    return new Cardinality(min, Math.clamp(Math.round((1 - rest) * rows), min, max), max);
  }

  private static double share(long count, int rows) {
    return rows == 0 ? 0 : (double) count / rows;
  }
}
