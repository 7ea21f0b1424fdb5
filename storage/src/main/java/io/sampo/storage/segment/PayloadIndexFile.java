package io.sampo.storage.segment;

import io.sampo.storage.index.field.FieldIndexes;
import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.AppendFileInputStream;
import io.sampo.storage.io.AppendFileOutputStream;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.schema.FieldSchema;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * A segment's serialized payload indexes, which save rebuilding them at startup. The file also
 * covers rows that were deleted after it was written.
 */
record PayloadIndexFile(AppendFile file) {
  private static final long CHUNK = 16L << 20;

  /** Writes the indexes and seals the file. */
  static PayloadIndexFile write(Disk disk, Path path, FieldIndexes indexes) {
    var file = AppendFile.create(disk, path, CHUNK);
    try (var out = new DataOutputStream(new AppendFileOutputStream(file))) {
      indexes.write(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    file.seal();
    return new PayloadIndexFile(file);
  }

  static PayloadIndexFile open(Disk disk, Path path, FileLengthAndChecksums extent) {
    return new PayloadIndexFile(AppendFile.openSealed(disk, path, CHUNK, extent));
  }

  /** Loads those of the wanted indexes that the file contains. */
  FieldIndexes read(Map<JsonPath, FieldSchema> wanted, Reservation memory) {
    var bytes = new AppendFileInputStream(file, file.lengthBytes());
    try (var in = new DataInputStream(new BufferedInputStream(bytes, 1 << 16))) {
      return FieldIndexes.read(in, wanted, memory);
    } catch (IOException e) {
      throw new StorageException(new StorageFailure.Corrupt(file.path(), 0, e.toString()), e);
    }
  }
}
