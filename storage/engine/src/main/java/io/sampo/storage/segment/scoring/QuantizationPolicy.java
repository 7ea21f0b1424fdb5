package io.sampo.storage.segment.scoring;

import io.sampo.storage.model.SearchParams;
import io.sampo.storage.quantization.QuantizedRows;
import io.sampo.storage.quantization.RandomRotation;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.segment.field.VectorField;
import org.jspecify.annotations.Nullable;

/**
 * Interprets quantization settings. Every quantization type is stored as {@link QuantizedRows},
 * with the number of bits per dimension that the type implies.
 */
public final class QuantizationPolicy {
  /** Up to this many bits per dimension, ranking is coarse and hits are rescored by default. */
  private static final int FEW_BITS = 2;

  private QuantizationPolicy() {}

  /** Returns the bits per dimension of the quantized vectors in a graph's file; 0 for none. */
  public static int bits(VectorField field, @Nullable QuantizationConfig config) {
    return field.isPlain() ? vectorBits(field, config) : 0;
  }

  /** Returns the bits per dimension of a dense or multivector field; 0 if it is not quantized. */
  public static int vectorBits(VectorField field, @Nullable QuantizationConfig config) {
    if (config == null || !QuantizedRows.supports(field.distance())) {
      return 0;
    }
    int bits =
        switch (config) {
          case QuantizationConfig.Scalar _ -> 8;
          case QuantizationConfig.Product product ->
              switch (product.compression()) {
                case X4 -> 8;
                case X8 -> 4;
                case X16 -> 2;
                case X32, X64 -> 1;
              };
          case QuantizationConfig.Binary binary ->
              binary.encoding() == null || binary.encoding() == QuantizationConfig.Encoding.ONE_BIT
                  ? 1
                  : 2;
          case QuantizationConfig.Turbo turbo ->
              switch (turbo.bits()) {
                case BITS1 -> 1;
                case BITS1_5, BITS2 -> 2;
                case BITS8 -> 8;
                case BITS4 -> 4;
                case null -> 4;
              };
        };
    int size = RandomRotation.size(field.size());
    return QuantizedRows.strideBytes(size, bits) < field.encoding().bytes(field.size()) ? bits : 0;
  }

  /** Returns true if the search asks to bypass quantization. */
  public static boolean areIgnored(SearchParams params) {
    return params.quantization() != null && params.quantization().ignore();
  }

  /** Returns true if hits should be rescored with the original vectors. */
  public static boolean areRescored(int bits, SearchParams params) {
    var wanted = params.quantization() == null ? null : params.quantization().rescore();
    return wanted == null ? bits <= FEW_BITS : wanted;
  }

  /** Returns true if the search itself chooses how many candidates to fetch. */
  public static boolean setsOversampling(SearchParams params) {
    return params.quantization() != null && params.quantization().oversampling() != null;
  }

  /** Returns the number of candidates to fetch: the limit times the oversampling factor. */
  public static int oversampled(int limit, SearchParams params) {
    var factor = params.quantization() == null ? null : params.quantization().oversampling();
    return factor == null ? limit : Math.max(limit, (int) (factor * limit));
  }
}
