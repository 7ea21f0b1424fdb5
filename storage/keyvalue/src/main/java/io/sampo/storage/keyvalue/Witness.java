package io.sampo.storage.keyvalue;

import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;

/** The file with the number of the last batch that both copies of a store have made durable. */
record Witness(Disk disk, Path file) {
  /** Throws {@link StorageException} if the file is damaged or missing. */
  long read() {
    return new CheckedFile(disk, file)
        .read()
        .map(text -> HexFormat.fromHexDigitsToLong(text.strip()))
        .orElseThrow(() -> StorageException.corrupt(file, 0, "the file is missing"));
  }

  /** Atomically and durably replaces the file. */
  void create(long sequence) {
    disk.replace(file, encode(sequence));
  }

  /** Overwrites the file's only sector. That needs no sync, because an older number stays true. */
  void advance(long sequence) {
    try (var open = disk.open(file)) {
      open.write(ByteBuffer.wrap(encode(sequence)), 0);
    }
  }

  private static byte[] encode(long sequence) {
    return CheckedFile.encode(HexFormat.of().toHexDigits(sequence) + "\n");
  }
}
