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
 * A validated copy of a shard from a snapshot, a backup or another peer. Checksums only prove that
 * files arrived intact; this check proves that they can be served.
 */
public final class ValidatedShardSnapshot {
  private final Manifest manifest;

  private ValidatedShardSnapshot(Manifest manifest) {
    this.manifest = manifest;
  }

  /**
   * Validates a shard snapshot by reading every segment in full. Blocking.
   *
   * @throws StorageException {@code Corrupt} if the copy is invalid; any other failure is a local
   *     disk error
   */
  public static ValidatedShardSnapshot of(Path frozen) {
    var file = frozen.resolve(Manifest.NAME);
    if (!ImmutableFileOperations.isFile(file)) {
      throw StorageException.corrupt(file, 0, "the file is missing");
    }
    return of(frozen, ManifestCodec.decodeCopy(file, LocalDisk.INSTANCE.read(file)));
  }

  /** Validates a snapshot whose manifest is not on disk yet. */
  static ValidatedShardSnapshot of(Path frozen, Manifest manifest) {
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
    return new ValidatedShardSnapshot(manifest);
  }

  /** Returns the replica's opaque replication state; empty in snapshots of the first release. */
  public byte[] replicaState() {
    return manifest.replicaState();
  }

  /**
   * Returns true if the shard's named vectors are compatible with the collection's. Either side may
   * have extra names, because a schema change reaches the cluster metadata before it reaches the
   * shards.
   */
  public boolean matches(Map<String, NewVector> vectors) {
    return matches(manifest, vectors);
  }

  /** Does the same for a shard whose files are not at hand. */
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
