package io.sampo.storage.salvage;

import io.sampo.storage.model.VectorValue;
import io.sampo.storage.schema.VectorShape;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.field.VectorField;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;

/**
 * Reads one named vector from the damaged files of a segment.
 *
 * @param files returns a verified file of the segment by its name
 */
record VectorRemains(VectorField field, Function<String, DamagedFile> files) {
  /** Adds a row's vector to the map, unless it is damaged. */
  Integrity read(int row, Map<String, VectorValue> into) {
    long start = row * elementBytes();
    long end = start + elementBytes();
    var integrity = Integrity.VERIFIED;
    if (!field.isPlain()) {
      var ends = files.apply(SegmentFiles.ends(field));
      long offsetBytes = Math.max(0, row - 1L) * Long.BYTES;
      int length = row == 0 ? Long.BYTES : 2 * Long.BYTES;
      integrity = ends.integrity(offsetBytes, length);
      var bounds = ends.read(offsetBytes, length);
      start = row == 0 ? 0 : bounds.getLong();
      end = bounds.getLong();
    }
    var content = files.apply(SegmentFiles.vectors(field));
    long length = end - start;
    integrity = integrity.worst(content.integrity(start, length));
    if (integrity == Integrity.DAMAGED
        || length % elementBytes() != 0
        || length > Integer.MAX_VALUE) {
      return Integrity.DAMAGED;
    }
    into.put(field.name(), decode(content.read(start, (int) length)));
    return integrity;
  }

  /** Returns the size of a dense vector, or of one index and weight of a sparse one. */
  private long elementBytes() {
    return field.shape() instanceof VectorShape.Sparse
        ? Integer.BYTES + Float.BYTES
        : field.encoding().bytes(field.size());
  }

  private VectorValue decode(ByteBuffer bytes) {
    int count = (int) (bytes.remaining() / elementBytes());
    if (field.shape() instanceof VectorShape.Sparse) {
      var indices = new int[count];
      var weights = new float[count];
      bytes.asIntBuffer().get(indices);
      bytes.asFloatBuffer().get(count, weights);
      return new VectorValue.Sparse(indices, weights);
    }
    try (var arena = Arena.ofConfined()) {
      var memory = arena.allocate(bytes.remaining(), Long.BYTES);
      memory.asByteBuffer().put(bytes);
      var flat = field.encoding().decodeAll(memory, field.size());
      return field.isPlain()
          ? new VectorValue.Dense(flat)
          : new VectorValue.Multi(flat, field.size());
    }
  }
}
