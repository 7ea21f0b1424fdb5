package io.sampo.cluster.snapshot;

import io.sampo.storage.io.WholeFiles;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Keeps whole files under names such as {@code c/one.snapshot}, whose parts are folders. Blocks;
 * any thread.
 */
interface SnapshotStore {
  /**
   * A file that is kept.
   *
   * @param archived whether a listing shows it in a storage class that cannot be read directly
   */
  record Kept(String name, long sizeBytes, Instant written, boolean archived) {
    Kept(String name, long sizeBytes, Instant written) {
      this(name, sizeBytes, written, false);
    }

    /** The last part of its name. */
    String shortName() {
      return name.substring(name.lastIndexOf('/') + 1);
    }
  }

  /** The files in a folder, but not those in folders below it, by name. */
  List<Kept> list(String folder);

  Optional<Kept> find(String name);

  /** The content of one that is there, to be closed. */
  InputStream read(String name);

  /** A part of it, which it must have. */
  default InputStream read(String name, long offsetBytes, long lengthBytes) {
    return WholeFiles.part(read(name), Path.of(name), offsetBytes, lengthBytes);
  }

  /** Takes a finished file in, which is not needed any more then. Durable on return. */
  void add(Path file, String name);

  /** Keeps something small, in the place of what has that name. Durable on return. */
  void write(String name, byte[] content);

  /** Does nothing where there is no such file. */
  void remove(String name);
}
