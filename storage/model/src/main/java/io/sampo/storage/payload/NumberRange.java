package io.sampo.storage.payload;

import io.sampo.storage.model.Condition.DatetimeRange;
import io.sampo.storage.model.Condition.Range;
import io.sampo.storage.model.Condition.ValuesCount;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The numbers that a {@link Range} accepts, compared exactly. None is accepted if a bound is NaN.
 *
 * <p>A number is a pair of its nearest double and a <em>remainder</em>, by which an integer beyond
 * 2⁵³ exceeds that double. Such pairs sort like their numbers. Both bounds here are inclusive, so
 * the remainder of an exclusive one has moved inwards by 1.
 */
public record NumberRange(double low, int lowRemainder, double high, int highRemainder) {
  private static final Range.Remainders NONE = new Range.Remainders(0, 0, 0, 0);

  public static NumberRange of(Range range) {
    var remainders = Objects.requireNonNullElse(range.remainders(), NONE);
    double gt = Objects.requireNonNullElse(range.gt(), Double.NEGATIVE_INFINITY);
    double gte = Objects.requireNonNullElse(range.gte(), Double.NEGATIVE_INFINITY);
    double lt = Objects.requireNonNullElse(range.lt(), Double.POSITIVE_INFINITY);
    double lte = Objects.requireNonNullElse(range.lte(), Double.POSITIVE_INFINITY);
    boolean isGtTighter = gt == gte ? remainders.gt() >= remainders.gte() : gt > gte;
    boolean isLtTighter = lt == lte ? remainders.lt() <= remainders.lte() : lt < lte;
    return new NumberRange(
        Math.max(gt, gte),
        isGtTighter ? remainders.gt() + 1 : remainders.gte(),
        Math.min(lt, lte),
        isLtTighter ? remainders.lt() - 1 : remainders.lte());
  }

  public static NumberRange of(DatetimeRange micros) {
    return of(exactly(micros.lt(), micros.gt(), micros.gte(), micros.lte()));
  }

  public static NumberRange of(ValuesCount count) {
    return of(exactly(count.lt(), count.gt(), count.gte(), count.lte()));
  }

  /** Returns the range with these bounds: doubles, or signed or unsigned integers of 64 bits. */
  public static Range exactly(
      @Nullable Number lt, @Nullable Number gt, @Nullable Number gte, @Nullable Number lte) {
    var remainders =
        new Range.Remainders(remainder(lt), remainder(gt), remainder(gte), remainder(lte));
    return new Range(
        nearest(lt),
        nearest(gt),
        nearest(gte),
        nearest(lte),
        remainders.equals(NONE) ? null : remainders);
  }

  private static @Nullable Double nearest(@Nullable Number bound) {
    return bound == null ? null : bound.doubleValue();
  }

  private static int remainder(@Nullable Number bound) {
    return bound == null || bound instanceof Double
        ? 0
        : remainder(bound.longValue(), bound.doubleValue());
  }

  private static int remainder(long integerBits, double nearest) {
    // From 2^63 on a cast saturates, but the bits of an unsigned integer wrap around.
    long nearestBits = nearest < 0x1p63 ? (long) nearest : (long) (nearest - 0x1p64);
    return (int) (integerBits - nearestBits);
  }

  /** Tests the CBOR value at offset {@code at}, which may be of any type. */
  public boolean contains(byte[] bytes, int at) {
    double nearest = Cbor.number(bytes, at);
    boolean needsRemainder =
        (nearest == low || nearest == high) && Cbor.type(bytes, at) != CborReader.Type.REAL;
    return contains(nearest, needsRemainder ? remainder(Cbor.integer(bytes, at), nearest) : 0);
  }

  public boolean contains(long integer) {
    return contains((double) integer, remainder(integer, (double) integer));
  }

  private boolean contains(double nearest, int remainder) {
    return (nearest > low || (nearest == low && remainder >= lowRemainder))
        && (nearest < high || (nearest == high && remainder <= highRemainder));
  }

  /** Returns the lowest {@code long} in the range. If there is none, it is one outside. */
  public long lowestInteger() {
    return low == Math.rint(low) ? saturatedSum(low, lowRemainder) : (long) Math.ceil(low);
  }

  /** Returns the highest {@code long} in the range. If there is none, it is one outside. */
  public long highestInteger() {
    return high == Math.rint(high) ? saturatedSum(high, highRemainder) : (long) Math.floor(high);
  }

  private static long saturatedSum(double whole, int remainder) {
    if (whole == 0x1p63 && remainder < 0) {
      return Long.MAX_VALUE + (remainder + 1);
    }
    boolean fits = Math.abs(whole) < 0x1p63 || (whole == -0x1p63 && remainder > 0);
    return (long) whole + (fits ? remainder : 0);
  }

  /** Returns true if this may be the nearest double of a 64-bit integer that differs from it. */
  public static boolean mayBeRounded(double number) {
    return Math.abs(number) >= 0x1p53 && Math.abs(number) <= 0x1p64;
  }
}
