package io.sampo.storage.model;

import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;

/**
 * The id of a point: an unsigned 64-bit integer or a UUID. Integers sort first, as unsigned; UUIDs
 * sort by their 128 bits, big-endian.
 */
public sealed interface PointId extends Comparable<PointId> {

  /** An integer id; {@code value} is interpreted as unsigned. */
  record Num(long value) implements PointId {
    @Override
    public String toString() {
      return Long.toUnsignedString(value);
    }
  }

  /** A UUID id, as its high and low 64 bits. */
  record Uuid(long high, long low) implements PointId {
    public UUID uuid() {
      return new UUID(high, low);
    }

    @Override
    public String toString() {
      return uuid().toString();
    }
  }

  static PointId num(long value) {
    return new Num(value);
  }

  static PointId uuid(UUID uuid) {
    return new Uuid(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
  }

  /** Parses a UUID in either case, with optional hyphens, braces or {@code urn:uuid:} prefix. */
  static Optional<PointId> parseUuid(String text) {
    String digits = text;
    if (digits.startsWith("urn:uuid:")) {
      digits = digits.substring(9);
    } else if (digits.startsWith("{") && digits.endsWith("}")) {
      digits = digits.substring(1, digits.length() - 1);
    }
    if (digits.length() == 36) {
      for (int at : new int[] {8, 13, 18, 23}) {
        if (digits.charAt(at) != '-') {
          return Optional.empty();
        }
      }
      digits = digits.replace("-", "");
    }
    if (digits.length() != 32 || !digits.chars().allMatch(HexFormat::isHexDigit)) {
      return Optional.empty();
    }
    return Optional.of(
        new Uuid(
            Long.parseUnsignedLong(digits, 0, 16, 16), Long.parseUnsignedLong(digits, 16, 32, 16)));
  }

  @Override
  default int compareTo(PointId other) {
    return switch (this) {
      case Num(var mine) ->
          switch (other) {
            case Num(var theirs) -> Long.compareUnsigned(mine, theirs);
            case Uuid _ -> -1;
          };
      case Uuid(var high, var low) ->
          switch (other) {
            case Num _ -> 1;
            case Uuid(var theirHigh, var theirLow) ->
                high != theirHigh
                    ? Long.compareUnsigned(high, theirHigh)
                    : Long.compareUnsigned(low, theirLow);
          };
    };
  }
}
