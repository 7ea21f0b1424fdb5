package io.sampo.storage.engine;

import io.sampo.storage.index.field.SegmentPayloadIndexes;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.ReadOnlyDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.Payload;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.ManifestCodec;
import io.sampo.storage.segment.PayloadIndexBuilder;
import io.sampo.storage.segment.SegmentChecker;
import io.sampo.storage.segment.SegmentValidator;
import java.nio.file.Path;
import java.util.Map;

/**
 * Validates a copy of a shard from a snapshot, a backup or another peer. Checksums only prove that
 * files arrived intact; this check proves that they can be served.
 */
public final class ShardSnapshotValidator {
  private ShardSnapshotValidator() {}

  /**
   * Validates a shard snapshot by reading every segment in full, and returns its manifest.
   * Blocking.
   *
   * @throws StorageException {@code Corrupt} if the copy is invalid; any other failure is a local
   *     disk error
   */
  public static Manifest validate(Path frozen) {
    var file = frozen.resolve(Manifest.NAME);
    if (!ImmutableFileOperations.isFile(file)) {
      throw StorageException.corrupt(file, 0, "the file is missing");
    }
    var manifest = ManifestCodec.decodeCopy(file, LocalDisk.INSTANCE.read(file));
    validate(frozen, manifest);
    return manifest;
  }

  /** Validates a snapshot whose manifest is not on disk yet. */
  static void validate(Path frozen, Manifest manifest) {
    var indexes = PayloadIndexBuilder.schemas(manifest.indexes());
    SegmentChecker.attempt(
        frozen.resolve(Manifest.NAME),
        () -> SegmentPayloadIndexes.ofOneRow(indexes, Payload.EMPTY));
    try (var disk = new ReadOnlyDisk()) {
      for (var entry : manifest.allSegments()) {
        var validator = new SegmentValidator(disk, frozen, manifest, entry);
        validator.verifyChecksums();
        validator.validate();
      }
    }
  }

  /**
   * Returns true if the shard's named vectors are compatible with the collection's. Either side may
   * have extra names, because a schema change reaches the cluster metadata before it reaches the
   * shards.
   */
  public static boolean matches(Manifest manifest, Map<String, NewVector> vectors) {
    var fields = manifest.schema().fields();
    int shared = 0;
    for (var field : fields) {
      var wanted = vectors.get(field.name());
      if (wanted != null) {
        if (!wanted.shape().equals(field.shape())) {
          return false;
        }
        shared++;
      }
    }
    return shared == Math.min(fields.size(), vectors.size());
  }
}
