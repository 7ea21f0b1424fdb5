package io.sampo.storage.quantization;

import static io.sampo.storage.io.LittleEndian.FLOAT;

import io.sampo.storage.schema.Distance;
import java.lang.foreign.MemorySegment;

/**
 * Quantized vectors that can be scored individually. Searches read them instead of the originals to
 * save memory and bandwidth.
 *
 * @param first offset of the first row
 * @param strideBytes distance between consecutive rows
 * @param bits bits per dimension: 1, 2, 4 or 8
 */
public record QuantizedRows(
    MemorySegment memory,
    long first,
    long strideBytes,
    PreQuantizationVectorTransform space,
    int bits) {

  /** Wraps densely packed rows. */
  public QuantizedRows(MemorySegment memory, PreQuantizationVectorTransform space, int bits) {
    this(memory, 0, strideBytes(space.size(), bits), space, bits);
  }

  /** Returns true if the metric is invariant under rotation, as the encoding requires. */
  public static boolean supports(Distance distance) {
    return distance != Distance.MANHATTAN;
  }

  /** Returns the bytes of a vector of {@code size} dimensions, quantized to {@code bits} each. */
  public static long strideBytes(int size, int bits) {
    return QuantizedVectorEncoder.bytes(size, bits);
  }

  /** Returns the size of one encoded row, excluding padding. */
  public long rowBytes() {
    return strideBytes(space.size(), bits);
  }

  /** Wraps rows that are each followed by error bounds. */
  public static QuantizedRows withErrorBounds(
      MemorySegment memory, PreQuantizationVectorTransform space, int bits) {
    return new QuantizedRows(memory, 0, bytesWithErrorBounds(space.size(), bits), space, bits);
  }

  /** Returns the bytes of one quantized vector followed by its quantization error bounds. */
  public static long bytesWithErrorBounds(int size, int bits) {
    return strideBytes(size, bits) + QuantizedVectorEncoder.ERROR_BOUNDS_BYTES;
  }

  boolean areLimited() {
    return strideBytes == bytesWithErrorBounds(space.size(), bits);
  }

  /** Returns the byte offset of a row's quantization error bounds. */
  long gaps(int row) {
    return offset(row) + rowBytes();
  }

  /** Returns the factor that scales a row's levels in its score estimates. */
  float times(int row) {
    return memory.get(FLOAT, offset(row) + QuantizedVectorEncoder.TIMES);
  }

  public long offset(int row) {
    return first + row * strideBytes;
  }

  /** Dequantizes an 8-bit row into its rotated vector, with an error of about 1%. */
  public void read(int row, float[] rotated) {
    if (bits != Byte.SIZE) {
      throw new IllegalStateException("with fewer bits there is too little left of a vector");
    }
    float times = times(row);
    QuantizedKernels.best()
        .decode(
            space.encodedCentroid(),
            space.isEuclid() ? times / 2 : times,
            memory,
            offset(row) + QuantizedVectorEncoder.LEVELS,
            rotated);
  }

  /** Encodes vectors into rows. Not thread-safe. */
  public static final class Writer {
    private final QuantizedRows rows;
    private final QuantizedVectorEncoder codes;
    private final float[] rotated;
    private final float[] spare;

    public Writer(QuantizedRows rows) {
      this.rows = rows;
      codes = new QuantizedVectorEncoder(rows.bits, rows.space);
      rotated = new float[rows.space.size()];
      spare = new float[rows.space.size()];
    }

    public void put(int row, float[] vector) {
      rows.space.apply(vector, rotated, spare);
      float times = codes.put(rows.memory, rows.offset(row), rotated);
      if (rows.areLimited()) {
        codes.putErrorBounds(rows.memory, rows.gaps(row), rotated, times);
      }
    }
  }
}
