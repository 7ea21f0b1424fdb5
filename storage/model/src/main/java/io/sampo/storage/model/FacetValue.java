package io.sampo.storage.model;

/** A payload value in a facet result. All values of one field have the same type. */
public sealed interface FacetValue extends Comparable<FacetValue> {
  /** A keyword, or a UUID as text. */
  record Text(String value) implements FacetValue {}

  record Int(long value) implements FacetValue {}

  record Bool(boolean value) implements FacetValue {}

  /** Orders texts before integers before booleans, then by value. */
  @Override
  default int compareTo(FacetValue other) {
    return switch (this) {
      case Text(var value) -> other instanceof Text(var text) ? compareCodePoints(value, text) : -1;
      case Int(var value) ->
          switch (other) {
            case Text _ -> 1;
            case Int(var number) -> Long.compare(value, number);
            case Bool _ -> -1;
          };
      case Bool(var value) -> other instanceof Bool(var bool) ? Boolean.compare(value, bool) : 1;
    };
  }

  /** Compares texts in the order of their UTF-8 bytes, as indexes and Qdrant do. */
  private static int compareCodePoints(String one, String other) {
    for (int i = 0; i < Math.min(one.length(), other.length()); i++) {
      if (one.charAt(i) != other.charAt(i)) {
        return Integer.compare(one.codePointAt(i), other.codePointAt(i));
      }
    }
    return Integer.compare(one.length(), other.length());
  }
}
