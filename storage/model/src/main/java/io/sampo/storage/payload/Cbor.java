package io.sampo.storage.payload;

import static io.sampo.storage.payload.CborWriter.INT_AT;
import static io.sampo.storage.payload.CborWriter.LONG_AT;
import static io.sampo.storage.payload.CborWriter.MAX_INLINE;
import static io.sampo.storage.payload.CborWriter.SHORT_AT;

import java.util.Arrays;

/**
 * Zero-copy accessors for CBOR values, each given as a byte array and an offset. Filters and
 * indexes use them because a cursor or a tree would cost more than the test itself.
 */
public final class Cbor {
  private Cbor() {}

  public static CborReader.Type type(byte[] bytes, int at) {
    int head = bytes[at] & 0xFF;
    return switch (head >>> 5) {
      case 0 ->
          head == 27 && bytes[at + 1] < 0 ? CborReader.Type.UNSIGNED : CborReader.Type.INTEGER;
      case 1 -> CborReader.Type.INTEGER;
      case 3 -> CborReader.Type.STRING;
      case 4 -> CborReader.Type.ARRAY;
      case 5 -> CborReader.Type.MAP;
      default ->
          switch (head) {
            case CborWriter.NULL -> CborReader.Type.NULL;
            case CborWriter.TRUE, CborWriter.FALSE -> CborReader.Type.BOOL;
            case CborWriter.DOUBLE -> CborReader.Type.REAL;
            default -> throw foreign(at);
          };
    };
  }

  public static boolean isNull(byte[] bytes, int at) {
    return (bytes[at] & 0xFF) == CborWriter.NULL;
  }

  public static boolean isTrue(byte[] bytes, int at) {
    return (bytes[at] & 0xFF) == CborWriter.TRUE;
  }

  public static boolean isString(byte[] bytes, int at) {
    return (bytes[at] & 0xE0) == CborWriter.TEXT;
  }

  public static boolean isArray(byte[] bytes, int at) {
    return (bytes[at] & 0xE0) == CborWriter.ARRAY;
  }

  public static boolean isMap(byte[] bytes, int at) {
    return (bytes[at] & 0xE0) == CborWriter.MAP;
  }

  /**
   * Returns the size of the CBOR value at offset {@code at}: the entry count of a map or array, or
   * the byte length of a string.
   */
  public static int count(byte[] bytes, int at) {
    return (int) argument(bytes, at);
  }

  /** Returns the offset just after the header of the CBOR value at offset {@code at}. */
  public static int content(byte[] bytes, int at) {
    int low = bytes[at] & 0x1F;
    return at + 1 + (low <= MAX_INLINE ? 0 : 1 << (low - 24));
  }

  /**
   * Reads the CBOR integer at offset {@code at}. An unsigned integer is returned as its raw 64
   * bits.
   */
  public static long integer(byte[] bytes, int at) {
    long argument = argument(bytes, at);
    return bytes[at] >= CborWriter.NEGATIVE ? ~argument : argument;
  }

  /** Reads the CBOR double at offset {@code at}. */
  public static double real(byte[] bytes, int at) {
    return Double.longBitsToDouble((long) LONG_AT.get(bytes, at + 1));
  }

  /** Reads the CBOR number at offset {@code at} as a double; NaN if it is not a number. */
  public static double number(byte[] bytes, int at) {
    return switch (type(bytes, at)) {
      case INTEGER -> integer(bytes, at);
      case UNSIGNED -> unsigned(integer(bytes, at));
      case REAL -> real(bytes, at);
      case NULL, BOOL, STRING, ARRAY, MAP -> Double.NaN;
    };
  }

  private static double unsigned(long value) {
    return value >= 0 ? value : (double) ((value >>> 1) | (value & 1)) * 2;
  }

  public static String string(byte[] bytes, int at) {
    return new CborReader(bytes, at).string();
  }

  /** Returns the offset just after the CBOR value that starts at offset {@code at}. */
  public static int skip(byte[] bytes, int at) {
    long values = 1;
    while (values > 0) {
      values--;
      int head = bytes[at] & 0xFF;
      switch (head >>> 5) {
        case 0, 1 -> at = content(bytes, at);
        case 3 -> at = content(bytes, at) + count(bytes, at);
        case 4 -> {
          values += argument(bytes, at);
          at = content(bytes, at);
        }
        case 5 -> {
          values += 2 * argument(bytes, at);
          at = content(bytes, at);
        }
        default -> at += head == CborWriter.DOUBLE ? 9 : 1;
      }
    }
    return at;
  }

  /**
   * Tests the value at offset {@code at}, or each direct element if it is an array, until one
   * passes.
   */
  public static boolean isOrHas(byte[] bytes, int at, CborPredicate test) {
    if (!isArray(bytes, at)) {
      return test.test(bytes, at);
    }
    int element = content(bytes, at);
    for (int i = count(bytes, at); i > 0; i--) {
      if (test.test(bytes, element)) {
        return true;
      }
      element = skip(bytes, element);
    }
    return false;
  }

  /** Returns true if two values have the same encoding. */
  static boolean isSame(byte[] one, int at, byte[] other, int otherAt) {
    return Arrays.equals(one, at, skip(one, at), other, otherAt, skip(other, otherAt));
  }

  static long argument(byte[] bytes, int at) {
    int low = bytes[at] & 0x1F;
    if (low <= MAX_INLINE) {
      return low;
    }
    return switch (low) {
      case 24 -> bytes[at + 1] & 0xFF;
      case 25 -> (short) SHORT_AT.get(bytes, at + 1) & 0xFFFF;
      case 26 -> (int) INT_AT.get(bytes, at + 1) & 0xFFFF_FFFFL;
      case 27 -> (long) LONG_AT.get(bytes, at + 1);
      default -> throw foreign(at);
    };
  }

  private static IllegalStateException foreign(int at) {
    return new IllegalStateException("not a payload of this server, at byte " + at);
  }
}
