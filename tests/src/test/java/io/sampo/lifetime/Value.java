package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One written vector. Its first read must be as close to what was written as its datatype allows.
 * All later reads, in any copy, must return the very same numbers. Models share their values.
 */
final class Value {
  private final Shape shape;
  private final JsonNode written;
  private @Nullable JsonNode firstRead;

  Value(Shape shape, JsonNode written) {
    this.shape = shape;
    this.written = written;
  }

  JsonNode written() {
    return written;
  }

  /** Returns the numbers that the server has, as far as they are known. */
  JsonNode stored() {
    return firstRead == null ? written : firstRead;
  }

  boolean accepts(JsonNode read) {
    return firstRead == null ? resembles(read) : firstRead.equals(read);
  }

  /** Notes a read that {@link #accepts} has allowed. */
  void pin(JsonNode read) {
    firstRead = read;
  }

  /** Returns whether a read could be this value, rounded once more. */
  boolean resembles(JsonNode read) {
    if (shape.isSparse()) {
      return written.path("indices").equals(read.path("indices"))
          && Arrays.equals(weights(written), weights(read));
    }
    var expected = shape.rows(written, shape.isNormalized());
    var actual = shape.rows(read, false);
    return expected.size() == actual.size()
        && IntStream.range(0, actual.size()).allMatch(i -> isClose(actual.get(i), expected.get(i)));
  }

  private double[] weights(JsonNode sparse) {
    return shape.rows(sparse.path("values"), false).getFirst();
  }

  private boolean isClose(double[] actual, double[] expected) {
    if (actual.length != expected.length) {
      return false;
    }
    var error = IntStream.range(0, actual.length).mapToDouble(i -> actual[i] - expected[i]);
    return Shape.length(error.toArray()) <= shape.tolerance() * Shape.length(expected);
  }

  @Override
  public String toString() {
    return stored().toString();
  }
}
