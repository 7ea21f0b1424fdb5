package io.sampo.cluster.backup.restore;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.backup.snapshot.JsonMemoryEstimator;
import io.sampo.cluster.backup.snapshot.PinnedReplicaFiles;
import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.storage.hash.Sha256;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Extracts a snapshot and changes nothing else. It validates the header, compatibility with
 * existing collections, all checksums and every shard. Methods block.
 */
record SnapshotExtractor(Catalog catalog) {

  /**
   * Extracts and validates an archive.
   *
   * @param folder the destination, which must not exist yet
   * @param own pins the local replica's files, to complete a partial snapshot
   */
  SnapshotHeader extract(
      SnapshotScope scope,
      InputStream archive,
      Path folder,
      RestoreOptions recovery,
      Supplier<PinnedReplicaFiles> own,
      Reservation memory) {
    var in = Sha256.hashing(archive);
    in.on(recovery.checksum() != null);
    try {
      var reader = new SnapshotReader(in, memory);
      var header =
          SnapshotHeader.read(
              JsonMemoryEstimator.reserved(reader.first(SnapshotHeader.NAME), memory));
      var wanted = fits(scope, header, recovery, in);
      reader.extract(folder);
      compareChecksum(in, recovery.checksum());
      var extracted = new ExtractedShardsDirectory(folder, memory);
      if (header.kind() == SnapshotHeader.Kind.PARTIAL) {
        extracted.complete(wanted.getFirst(), own);
      }
      extracted.validate(wanted);
      return header;
    } catch (BadSnapshotException e) {
      compareChecksum(in, recovery.checksum());
      throw broken(e);
    }
  }

  /**
   * Plans the restore, and rejects a snapshot that is incompatible with its target. If the checksum
   * is also wrong, the checksum error is reported instead.
   */
  private List<RestorePlan> fits(
      SnapshotScope scope,
      SnapshotHeader header,
      RestoreOptions recovery,
      DigestInputStream archive)
      throws BadSnapshotException {
    try {
      return RestorePlan.check(scope, header, catalog.state(), recovery.overwrites());
    } catch (RejectedException e) {
      compareChecksum(archive, recovery.checksum());
      throw e;
    }
  }

  static RejectedException broken(BadSnapshotException cause) {
    return RejectedException.badInput("This file cannot be restored: " + cause.getMessage());
  }

  /** Reads the rest of the archive and verifies its checksum, if one is expected. */
  static void compareChecksum(DigestInputStream archive, @Nullable String expected) {
    if (expected == null) {
      return;
    }
    try {
      var actual = Sha256.rest(archive);
      if (!actual.equalsIgnoreCase(expected)) {
        throw RejectedException.badInput(
            "Snapshot checksum mismatch: expected " + expected + ", got " + actual);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
