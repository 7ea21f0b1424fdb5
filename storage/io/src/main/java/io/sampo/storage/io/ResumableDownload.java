package io.sampo.storage.io;

import io.sampo.storage.memory.HugePageAllocator;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file that is downloaded sequentially in chunks. The file has a temporary name until it is
 * complete and matches its {@link FileLengthAndChecksums}. An incomplete download can be resumed
 * after a restart. Nothing is fsynced, which speeds up downloads of many small files, so callers
 * must verify the file after a crash. Not thread-safe.
 */
public final class ResumableDownload implements AutoCloseable {
  private static final String UNFINISHED = ".part";

  private final Path path;
  private final Path unfinished;
  private final FileLengthAndChecksums extent;
  private final DiskFile file;
  private Checksums checksums;
  private long lengthBytes;

  private ResumableDownload(
      Path path,
      Path unfinished,
      FileLengthAndChecksums extent,
      DiskFile file,
      Checksums checksums) {
    this.path = path;
    this.unfinished = unfinished;
    this.extent = extent;
    this.file = file;
    this.checksums = checksums;
    lengthBytes = (long) checksums.values().size() * FileLengthAndChecksums.BLOCK;
  }

  /** Starts a download, or resumes it after the last complete block with a valid checksum. */
  public static ResumableDownload open(Disk disk, Path path, FileLengthAndChecksums extent) {
    var unfinished = unfinished(path);
    var file = disk.exists(unfinished) ? disk.open(unfinished) : disk.create(unfinished);
    try {
      var received =
          new ResumableDownload(
              path, unfinished, extent, file, Checksums.ofGoodBlocks(file, extent));
      file.truncate(received.lengthBytes);
      return received;
    } catch (StorageException e) {
      file.close();
      throw e;
    }
  }

  /** Returns true if an earlier download of the file was left incomplete. */
  public static boolean hasBegun(Disk disk, Path path) {
    return disk.exists(unfinished(path));
  }

  /** Deletes a file, or as much of it as has arrived. */
  public static void discard(Disk disk, Path path) {
    disk.delete(path);
    disk.delete(unfinished(path));
  }

  private static Path unfinished(Path path) {
    return path.resolveSibling(path.getFileName() + UNFINISHED);
  }

  /** Returns the current path: the temporary one until the file is complete. */
  public Path place() {
    return lengthBytes == extent.lengthBytes() ? path : unfinished;
  }

  /** Returns the number of bytes received. */
  public long lengthBytes() {
    return lengthBytes;
  }

  /**
   * Appends the next downloaded bytes, and gives the file its final name once it is complete.
   *
   * @return true if the file is complete
   * @throws StorageException {@code Corrupt} on a checksum mismatch; that block must be sent again
   */
  public boolean append(ByteBuffer bytes) {
    if (bytes.remaining() > extent.lengthBytes() - lengthBytes) {
      throw damaged("more came than the file has");
    }
    while (bytes.hasRemaining()) {
      long left = FileLengthAndChecksums.BLOCK - lengthBytes % FileLengthAndChecksums.BLOCK;
      var part = bytes.slice(bytes.position(), (int) Math.min(bytes.remaining(), left));
      bytes.position(bytes.position() + part.remaining());
      if (left == FileLengthAndChecksums.BLOCK && extent.lengthBytes() >= HugePageAllocator.SIZE) {
        file.fetch(lengthBytes, Math.min(left, extent.lengthBytes() - lengthBytes));
      }
      lengthBytes += part.remaining();
      FileHoles.write(part, lengthBytes - part.remaining(), file::write);
      checksums.update(part);
      if (!checksums.isLastBlockGood(extent)) {
        checksums.dropLastBlock();
        lengthBytes -= FileLengthAndChecksums.BLOCK;
        file.truncate(lengthBytes); // the next attempt will not overwrite where it has zeros
        throw damaged("checksum mismatch in a received block");
      }
    }
    return lengthBytes == extent.lengthBytes() && finish();
  }

  private boolean finish() {
    if (file.size() < lengthBytes) {
      file.write(ByteBuffer.allocate(1), lengthBytes - 1); // the file ends with a hole
    }
    if (!checksums.values().equals(extent.blockCrcs())) {
      checksums = Checksums.ofGoodBlocks(file, extent);
      lengthBytes = (long) checksums.values().size() * FileLengthAndChecksums.BLOCK;
      file.truncate(lengthBytes);
      throw damaged("the checksum of the last block that came differs");
    }
    file.close();
    ImmutableFileOperations.rename(unfinished, path);
    return true;
  }

  private StorageException damaged(String detail) {
    return StorageException.corrupt(path, lengthBytes, detail);
  }

  /** Closes the file. Received data remains on disk for a later attempt. */
  @Override
  public void close() {
    file.close();
  }
}
