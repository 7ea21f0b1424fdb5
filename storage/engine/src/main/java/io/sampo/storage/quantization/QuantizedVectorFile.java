package io.sampo.storage.quantization;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.nio.ByteOrder;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;

/// Quantized vectors in a mapped file of their own. Little-endian:
///
/// | bytes | content |
/// |---|---|
/// | 4 | the bits per dimension |
/// | 4 | 1 if the centroid is subtracted before the rotation, else 0 |
/// | 4 | the length of the longest sampled vector |
/// | 4 per dimension | the centroid |
/// | the rest | the {@link QuantizedRows} |
public record QuantizedVectorFile(AppendFile file, QuantizedRows rows) {
  private static final int FIXED_HEADER_BYTES = 12;
  private static final int BUFFER_BYTES = 256 << 10;

  /**
   * Writes quantized vectors to an empty file and seals the file. {@code count} must be at least 1.
   *
   * @param cancellation runs between batches, and throws to stop the work
   */
  public static QuantizedVectorFile write(
      AppendFile file,
      Distance distance,
      int bits,
      int count,
      IntFunction<float[]> vectors,
      Runnable cancellation) {
    var sample = QuantizationTrainingSample.evenlySpaced(count, vectors);
    var space = PreQuantizationVectorTransform.fitting(distance, sample, sample.maxLength());
    var header = new WriteBuffer(headerBytes(space.centroid().length));
    header.putInts(new int[] {bits, space.isCentred() ? 1 : 0});
    header.putFloats(new float[] {space.maxLength()});
    header.putFloats(space.centroid());
    file.append(header.content());
    try (var arena = Arena.ofConfined()) {
      var buffer = new QuantizedRows(arena.allocate(BUFFER_BYTES, Long.BYTES), space, bits);
      var writer = new QuantizedRows.Writer(buffer);
      for (int next = 0; next < count; ) {
        cancellation.run();
        int batch = (int) Math.min(count - next, BUFFER_BYTES / buffer.strideBytes());
        buffer.memory().fill((byte) 0);
        for (int row = 0; row < batch; row++) {
          writer.put(row, vectors.apply(next + row));
        }
        file.append(buffer.memory().asSlice(0, buffer.offset(batch)).asByteBuffer());
        next += batch;
      }
    }
    file.seal();
    return read(file, distance, space.centroid().length, count).orElseThrow();
  }

  /** Reads a sealed file; returns empty unless it holds {@code count} vectors of this dimension. */
  public static Optional<QuantizedVectorFile> read(
      AppendFile file, Distance distance, int dimension, int count) {
    long headerBytes = headerBytes(dimension);
    if (file.lengthBytes() < headerBytes) {
      return Optional.empty();
    }
    file.verify(0, headerBytes);
    var header = file.whole().asSlice(0, headerBytes).asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
    int bits = header.getInt();
    boolean centered = header.getInt() != 0;
    float maxLength = header.getFloat();
    var centroid = new float[dimension];
    header.asFloatBuffer().get(centroid);
    var space = new PreQuantizationVectorTransform(distance, centroid, centered, maxLength);
    var rows =
        new QuantizedRows(
            file.whole(), headerBytes, QuantizedRows.strideBytes(space.size(), bits), space, bits);
    return Set.of(1, 2, 4, 8).contains(bits) && rows.offset(count) == file.lengthBytes()
        ? Optional.of(new QuantizedVectorFile(file, rows))
        : Optional.empty();
  }

  private static long headerBytes(int dimension) {
    return FIXED_HEADER_BYTES + (long) dimension * Float.BYTES;
  }
}
