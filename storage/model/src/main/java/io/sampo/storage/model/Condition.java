package io.sampo.storage.model;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

public sealed interface Condition {

  /** A condition on the payload values at {@code key}. At least one clause is set. */
  record Field(
      JsonPath key,
      @Nullable Match match,
      @Nullable Range range,
      @Nullable DatetimeRange datetimeRange,
      @Nullable GeoBoundingBox geoBoundingBox,
      @Nullable GeoRadius geoRadius,
      @Nullable GeoPolygon geoPolygon,
      @Nullable ValuesCount valuesCount,
      @Nullable Boolean isEmpty,
      @Nullable Boolean isNull)
      implements Condition {
    /** No value is in this range. As a clause beside a match, it only marks the condition. */
    private static final Range UNINDEXED = new Range(Double.NEGATIVE_INFINITY, null, null, null);

    /**
     * Returns a match that means the same with every index, because it is tested on the payload.
     * Internal: grouping uses it.
     */
    public static Field unindexed(JsonPath key, Match match) {
      return new Field(key, match, UNINDEXED, null, null, null, null, null, null, null);
    }

    public static Field valuesCount(JsonPath key, ValuesCount count) {
      return new Field(key, null, null, null, null, null, null, count, null, null);
    }

    public static Field match(String key, Match match) {
      return new Field(JsonPath.of(key), match, null, null, null, null, null, null, null, null);
    }

    public static Field range(String key, Range range) {
      return new Field(JsonPath.of(key), null, range, null, null, null, null, null, null, null);
    }

    /** Returns true if this is an {@link #unindexed} match. */
    public boolean ignoresIndex() {
      return match != null && UNINDEXED.equals(range);
    }
  }

  /** Matches if the field is missing or has only null or {@code []} values. */
  record IsEmpty(JsonPath key) implements Condition {}

  /** Matches if the field has a JSON null, directly or in an array. */
  record IsNull(JsonPath key) implements Condition {}

  /** Matches points with one of these ids. */
  record HasId(Set<PointId> ids) implements Condition {}

  /** Matches points that have the named vector. */
  record HasVector(String name) implements Condition {}

  /** Matches points whose id hashes to slice {@code index} of {@code total}. */
  record Slice(long total, long index) implements Condition {}

  /**
   * Matches points whose hash ring position is in given ranges. Internal: peers use it on shards
   * that temporarily hold another shard's points.
   *
   * @param fromLowest true if the first range starts at the lowest possible hash
   * @param bounds the ascending range boundaries; a range excludes its lower bound
   */
  record HashIn(boolean fromLowest, long[] bounds) implements Condition {}

  /** Matches if a single element of the array at {@code key} satisfies the whole filter. */
  record Nested(JsonPath key, Filter filter) implements Condition {}

  /** A filter used as a condition of another filter. */
  record Sub(Filter filter) implements Condition {}

  /** The {@code match} clause of a payload field condition. */
  sealed interface Match {
    /** Matches an equal string. */
    record Keyword(String value) implements Match {}

    /** Matches an equal integer. */
    record Int(long value) implements Match {}

    /** Matches an equal boolean. */
    record Bool(boolean value) implements Match {}

    /** Matches a text that contains all query tokens. */
    record Text(String text) implements Match {}

    /** Matches a text that contains any query token. */
    record TextAny(String text) implements Match {}

    /** Matches a text that contains the query tokens consecutively. */
    record Phrase(String text) implements Match {}

    /** Matches a string that starts with the prefix. */
    record Prefix(String prefix) implements Match {}

    /** Matches a string that contains the substring. */
    record Substring(String part) implements Match {}

    /** Matches any of these strings. */
    record AnyKeyword(Set<String> values) implements Match {}

    /** Matches any of these integers. */
    record AnyInt(Set<Long> values) implements Match {}

    /** Matches a value that is none of these strings. */
    record ExceptKeyword(Set<String> values) implements Match {}

    /** Matches a value that is none of these integers. */
    record ExceptInt(Set<Long> values) implements Match {}
  }

  /**
   * A numeric range. All given bounds must hold. Each is the double nearest to the client's number.
   *
   * @param remainders {@code null} if the doubles are exact. A peer of 0.6.0 ignores them.
   */
  record Range(
      @Nullable Double lt,
      @Nullable Double gt,
      @Nullable Double gte,
      @Nullable Double lte,
      @Nullable Remainders remainders) {
    public Range(
        @Nullable Double lt, @Nullable Double gt, @Nullable Double gte, @Nullable Double lte) {
      this(lt, gt, gte, lte, null);
    }

    /** The amounts by which integer bounds beyond 2⁵³ exceed their doubles. */
    public record Remainders(int lt, int gt, int gte, int lte) {}
  }

  /** A datetime range in epoch microseconds. All given bounds must hold. */
  record DatetimeRange(
      @Nullable Long lt, @Nullable Long gt, @Nullable Long gte, @Nullable Long lte) {}

  /** A range on the number of values in a field. */
  record ValuesCount(
      @Nullable Long lt, @Nullable Long gt, @Nullable Long gte, @Nullable Long lte) {}

  /** A geo bounding box. It crosses the antimeridian if the left longitude exceeds the right. */
  record GeoBoundingBox(GeoPoint topLeft, GeoPoint bottomRight) {}

  /** A geo circle with a radius in metres. */
  record GeoRadius(GeoPoint center, double radiusMetres) {}

  /** A geo polygon with optional holes. Each ring is closed and has at least four points. */
  record GeoPolygon(List<GeoPoint> exterior, List<List<GeoPoint>> interiors) {
    /** Returns the number of points in all rings. */
    public long vertices() {
      return exterior.size() + interiors.stream().mapToLong(List::size).sum();
    }
  }
}
