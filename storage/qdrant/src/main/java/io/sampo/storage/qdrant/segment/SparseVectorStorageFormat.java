package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.qdrant.source.SourceFile;
import java.util.Arrays;
import java.util.Optional;

/**
 * Qdrant's storage format for sparse vectors: the bit-packed deltas of the indices, then the
 * float32 values. Each array has a 64-bit length prefix. The configured datatype affects only
 * Qdrant's inverted index, not this format.
 */
public record SparseVectorStorageFormat() implements VectorStorageFormat {
  /**
   * Bit width of the header of a sparse vector's packed indices. The header's value plus 8 is the
   * number of bits per index delta.
   */
  private static final int WIDTH_BITS = 6;

  @Override
  public VectorValue decode(SourceFile stored) {
    var invalid = "a sparse vector is invalid";
    var gaps = stored.slice(Long.BYTES, stored.count(0));
    long count = stored.count(Long.BYTES + gaps.size());
    var floats = stored.from(2 * Long.BYTES + gaps.size());
    stored.require(floats.size() == count * Float.BYTES, invalid);
    var indices = new int[(int) count];
    var values = new float[(int) count];
    floats.read(0, (int) floats.size()).asFloatBuffer().get(values);
    int width = count == 0 ? 0 : Byte.SIZE + (int) gaps.bits(0, WIDTH_BITS);
    stored.require(width <= Integer.SIZE, invalid);
    long index = 0;
    for (int i = 0; i < indices.length; i++) {
      long gap = gaps.bits(WIDTH_BITS + (long) i * width, width);
      index += gap;
      stored.require((i == 0 || gap > 0) && index >>> Integer.SIZE == 0, invalid);
      indices[i] = (int) index;
    }
    return new VectorValue.Sparse(indices, values);
  }

  @Override
  public Optional<VectorValue> accept(VectorValue written) {
    return written instanceof VectorValue.Sparse sparse
            && sparse.indices().length == sparse.values().length
            && Arrays.stream(sparse.indices()).distinct().count() == sparse.indices().length
        ? Optional.of(sparse.sorted())
        : Optional.empty();
  }
}
