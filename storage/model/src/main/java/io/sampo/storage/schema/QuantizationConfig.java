package io.sampo.storage.schema;

import org.jspecify.annotations.Nullable;

/** Settings for storing quantized vectors alongside the originals. Returned to clients as given. */
public sealed interface QuantizationConfig {
  @Nullable Boolean alwaysRam();

  @Nullable Memory memory();

  /** Scalar quantization: one byte per dimension. */
  record Scalar(
      @Bounds(min = 0.5, max = 1) @Nullable Float quantile,
      @Nullable Boolean alwaysRam,
      @Nullable Memory memory)
      implements QuantizationConfig {}

  /** Product quantization, at the given compression ratio. */
  record Product(Compression compression, @Nullable Boolean alwaysRam, @Nullable Memory memory)
      implements QuantizationConfig {}

  /** Binary quantization: one to two bits per dimension. */
  record Binary(
      @Nullable Boolean alwaysRam,
      @Nullable Memory memory,
      @Nullable Encoding encoding,
      @Nullable QueryEncoding queryEncoding)
      implements QuantizationConfig {}

  /** Turbo quantization: a rotation, then a few bits per dimension. */
  record Turbo(@Nullable Bits bits, @Nullable Boolean alwaysRam, @Nullable Memory memory)
      implements QuantizationConfig {}

  /** Compression ratio of product quantisation. */
  enum Compression {
    X4,
    X8,
    X16,
    X32,
    X64
  }

  /** Bits per dimension of binary quantisation. */
  enum Encoding {
    ONE_BIT,
    TWO_BITS,
    ONE_AND_HALF_BITS
  }

  /** The precision of a query vector that is compared with binary-quantized vectors. */
  enum QueryEncoding {
    DEFAULT,
    BINARY,
    SCALAR4BITS,
    SCALAR8BITS
  }

  /** Bits per dimension of turbo quantisation. */
  enum Bits {
    BITS1,
    BITS1_5,
    BITS2,
    BITS4,
    BITS8
  }
}
