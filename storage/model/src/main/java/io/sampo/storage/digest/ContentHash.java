package io.sampo.storage.digest;

import io.sampo.storage.hash.SplitMix64;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.CborReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;

/**
 * 64-bit hashes of payloads and vectors. Replicas compare them, so the values are part of the peer
 * protocol. Not cryptographic.
 */
public final class ContentHash {
  /** The increment of SplitMix64 (Steele, Lea and Flood 2014). */
  private static final long STEP = 0x9E3779B97F4A7C15L;

  /** Type tags, so that values of different types with equal bits hash differently. */
  private static final long NULL = 1;

  private static final long BOOL = 2;
  private static final long INTEGER = 3;
  private static final long UNSIGNED = 4;
  private static final long REAL = 5;
  private static final long STRING = 6;
  private static final long ARRAY = 7;
  private static final long MAP = 8;
  private static final long DENSE = 9;
  private static final long SPARSE = 10;
  private static final long MULTI = 11;

  private ContentHash() {}

  /**
   * Mixes a 64-bit value into a hash. The result depends on the order in which values are mixed in.
   */
  static long with(long hash, long word) {
    return SplitMix64.mix((Long.rotateLeft(hash, 25) ^ word) + STEP);
  }

  static long text(String text) {
    return bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  private static long bytes(byte[] bytes) {
    var hash = with(STRING, bytes.length);
    for (int at = 0; at < bytes.length; at += Long.BYTES) {
      long word = 0;
      for (int i = at; i < Math.min(at + Long.BYTES, bytes.length); i++) {
        word = word << Byte.SIZE | (bytes[i] & 0xFF);
      }
      hash = with(hash, word);
    }
    return hash;
  }

  /** Hashes a payload independently of member order. Does not recurse. */
  public static long payload(Payload payload) {
    var reader = new CborReader(payload);
    var outer = new ArrayDeque<Container>();
    var open = new Container(true, reader.beginMap());
    while (open.left > 0 || !outer.isEmpty()) {
      if (open.left == 0) {
        long hash = open.hash();
        open = outer.pop();
        open.add(hash);
        continue;
      }
      if (open.isMap) {
        open.name = text(reader.string());
      }
      switch (reader.type()) {
        case NULL -> {
          reader.readNull();
          open.add(with(NULL, 0));
        }
        case BOOL -> open.add(with(BOOL, reader.bool() ? 1 : 0));
        case INTEGER -> open.add(with(INTEGER, reader.integer()));
        case UNSIGNED -> open.add(with(UNSIGNED, reader.integer()));
        case REAL -> open.add(with(REAL, Double.doubleToRawLongBits(reader.real())));
        case STRING -> open.add(text(reader.string()));
        case ARRAY -> {
          outer.push(open);
          open = new Container(false, reader.beginArray());
        }
        case MAP -> {
          outer.push(open);
          open = new Container(true, reader.beginMap());
        }
      }
    }
    return open.hash();
  }

  /** An object or array that is being hashed. */
  private static final class Container {
    private final boolean isMap;
    private final int count;
    private int left;
    private long content;

    /** Hash of the current member's name. */
    private long name;

    Container(boolean isMap, int count) {
      this.isMap = isMap;
      this.count = count;
      this.left = count;
      this.content = isMap ? 0 : with(ARRAY, count);
    }

    void add(long value) {
      // Members are summed so that their order does not matter.
      content = isMap ? content + with(name, value) : with(content, value);
      left--;
    }

    long hash() {
      return isMap ? with(with(MAP, count), content) : content;
    }
  }

  /** Hashes the vectors of a point with their names, independently of their order. */
  public static long vectors(Map<String, VectorValue> vectors) {
    long sum = 0;
    for (var entry : vectors.entrySet()) {
      sum += with(text(entry.getKey()), vector(entry.getValue()));
    }
    return sum;
  }

  static long vector(VectorValue vector) {
    return switch (vector) {
      case VectorValue.Dense(var values) -> floats(with(DENSE, values.length), values);
      case VectorValue.Sparse(var indices, var values) -> {
        var hash = with(SPARSE, indices.length);
        for (var index : indices) {
          hash = with(hash, index);
        }
        yield floats(hash, values);
      }
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Multi(var flat, var dimension) ->
          floats(with(with(MULTI, dimension), flat.length), flat);
    };
  }

  private static long floats(long seed, float[] values) {
    var hash = seed;
    int at = 0;
    for (; at + 1 < values.length; at += 2) {
      hash =
          with(
              hash,
              (long) Float.floatToRawIntBits(values[at]) << Integer.SIZE
                  | Integer.toUnsignedLong(Float.floatToRawIntBits(values[at + 1])));
    }
    return at < values.length ? with(hash, Float.floatToRawIntBits(values[at])) : hash;
  }
}
