package io.sampo.node.cli.importer;

import io.sampo.http.json.request.PointVectorReader;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.vector.CosinePreimage;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A point whose vectors and payload are kept as the source's raw JSON, so that numbers are copied
 * without conversion.
 *
 * @param vectorHash the hash that a server sent in place of the vectors, if it did
 */
@SuppressWarnings("ArrayRecordComponent") // never modified, and compared by PointEquivalenceChecker
record RawJsonPoint(PointId id, byte[] vector, byte[] payload, @Nullable String vectorHash) {
  /** Upper bound of a point's JSON overhead: a UUID, field names and punctuation. */
  private static final int FRAME_BYTES = 72;

  RawJsonPoint(PointId id, byte[] vector, byte[] payload) {
    this(id, vector, payload, null);
  }

  /**
   * Returns this point with its vectors: its own, or those of {@code original} if they match the
   * hash. Returns empty if they do not.
   */
  Optional<RawJsonPoint> resolveVectors(RawJsonPoint original) {
    if (vectorHash == null) {
      return Optional.of(this);
    }
    return PointVectorReader.parse(original.vector)
        .filter(vectors -> PointJsonWriter.vectorHash(vectors).equals(vectorHash))
        .map(_ -> new RawJsonPoint(id, original.vector, payload));
  }

  /** Returns the point to write, so that these cosine vectors are stored as they were read. */
  RawJsonPoint toWritten(Map<String, DenseVectorEncoding> cosine) {
    if (cosine.isEmpty()) {
      return this;
    }
    return PointVectorReader.parse(vector)
        .map(read -> {
          var written = new LinkedHashMap<>(read);
          cosine.forEach((name, encoding) ->
              written.computeIfPresent(name, (_, value) -> CosinePreimage.of(value, encoding)));
          var json = PointJsonCodec.of(new Point(id, written, Payload.EMPTY));
          return new RawJsonPoint(id, json.vector, payload);
        })
        .orElse(this);
  }

  /** Returns an upper bound of the point's size in a request. */
  int sizeBytes() {
    return FRAME_BYTES + vector.length + payload.length;
  }
}
