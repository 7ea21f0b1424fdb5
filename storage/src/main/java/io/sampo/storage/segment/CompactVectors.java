package io.sampo.storage.segment;

import io.sampo.storage.model.SearchParams;
import io.sampo.storage.quantization.CompactRows;
import io.sampo.storage.quantization.Rotation;
import io.sampo.storage.schema.QuantizationConfig;
import org.jspecify.annotations.Nullable;

/**
 * What the settings for quantization come to: all kinds are kept as {@link CompactRows}, in as many
 * bits as the kind is known to take.
 */
final class CompactVectors {
  /** With so few bits the order of the best is rough. */
  private static final int FEW_BITS = 2;

  private CompactVectors() {}

  /** Bits of a dimension, 0 if vectors are to be kept only as they are. */
  static int bits(VectorField field, @Nullable QuantizationConfig config) {
    if (config == null || !field.isPlain() || !CompactRows.supports(field.distance())) {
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
    int size = Rotation.size(field.size());
    return CompactRows.strideBytes(size, bits) < field.encoding().bytes(field.size()) ? bits : 0;
  }

  /** Whether a search is to compare vectors as they are all the same. */
  static boolean areIgnored(SearchParams params) {
    return params.quantization() != null && params.quantization().ignore();
  }

  /** Whether what is found is to be compared as it is. */
  static boolean areRescored(int bits, SearchParams params) {
    var wanted = params.quantization() == null ? null : params.quantization().rescore();
    return wanted == null ? bits <= FEW_BITS : wanted;
  }

  /** How many rows are to be found for so many hits. */
  static int oversampled(int limit, SearchParams params) {
    var factor = params.quantization() == null ? null : params.quantization().oversampling();
    return factor == null ? limit : Math.max(limit, (int) (factor * limit));
  }
}
