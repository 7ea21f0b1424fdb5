package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.snapshot.JsonMemoryEstimator;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.storage.engine.ShardImage;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.engine.ShardSnapshotValidator;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.ImmutableFileOperations;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.NewVector;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The shards of a snapshot or backup, extracted to a temporary folder. Methods block. */
public record ExtractedShardsDirectory(Path folder, Reservation memory) {
  private static final Disk DISK = LocalDisk.INSTANCE;

  /** Opens and validates every shard that is to be restored. */
  public void validate(List<RestorePlan> wanted) throws BadSnapshotException {
    for (var fit : wanted) {
      for (int shard : fit.shards()) {
        validate(fit, shard);
      }
    }
  }

  void validate(RestorePlan plan, int shard) throws BadSnapshotException {
    validate(plan.place(), shard, NewVector.of(plan.content().config().params()));
  }

  /** Opens and validates one shard of the collection at position {@code place}. */
  public void validate(int place, int shard, Map<String, NewVector> vectors)
      throws BadSnapshotException {
    var copy = folder.resolve(SnapshotHeader.folder(place, shard));
    long before = memory.bytes();
    manifest(copy);
    var checked = read(() -> ShardSnapshotValidator.validate(copy));
    memory.shrink(memory.bytes() - before);
    if (!ShardSnapshotValidator.matches(checked, vectors)) {
      throw new BadSnapshotException(
          "the vectors of shard " + shard + " differ from the settings of its collection");
    }
    if (!ReplicaStateCodec.isValid(checked.replicaState())) {
      throw new BadSnapshotException("the replica state of shard " + shard + " is invalid");
    }
  }

  /**
   * Turns a partial snapshot into a complete shard by adding the omitted files from the local
   * replica.
   */
  void complete(RestorePlan fit, Supplier<PinnedReplicaFiles> own) throws BadSnapshotException {
    var copy = folder.resolve(SnapshotHeader.folder(fit.place(), fit.shards().getFirst()));
    var manifest = manifest(copy);
    try (var here = (PinnedReplicaFiles.Local) own.get();
        var image = read(() -> ShardImage.open(copy, manifest))) {
      image.fetchFrom(here.files().folder());
      if (!image.missing().isEmpty()) {
        // The other server has omitted what this replica lists, so one of those files may be
        // damaged.
        here.files().files().forEach(here.files()::verify);
        throw new BadSnapshotException(
            "it lacks files that this shard does not have, or not any more; have one made for"
                + " the shard as it is now");
      }
      image.writeManifest();
    }
  }

  /** Reads the manifest of a shard, and reserves the memory to parse it. */
  private byte[] manifest(Path copy) throws BadSnapshotException {
    var file = copy.resolve(ShardSnapshotFileEntry.MANIFEST);
    if (!ImmutableFileOperations.isFile(file)) {
      throw new BadSnapshotException(folder.relativize(file) + " is missing in it");
    }
    memory.grow(ImmutableFileOperations.size(file));
    return JsonMemoryEstimator.reserved(DISK.read(file), memory);
  }

  /**
   * Runs a read of the extracted data. Corrupt data is reported as a BadSnapshotException; any
   * other failure is treated as a server error.
   */
  public <T> T read(Supplier<T> reader) throws BadSnapshotException {
    try {
      return reader.get();
    } catch (StorageException e) {
      if (e.failure() instanceof StorageFailure.Corrupt(var file, _, var detail)) {
        var name = file.startsWith(folder) ? folder.relativize(file) : file;
        throw new BadSnapshotException(name + " in it is damaged: " + detail);
      }
      throw e;
    }
  }
}
