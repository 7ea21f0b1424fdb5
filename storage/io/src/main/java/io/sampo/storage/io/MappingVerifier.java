package io.sampo.storage.io;

import io.sampo.storage.hash.Crc32c;
import io.sampo.storage.memory.MappedFilePrefetcher;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Verifies an {@link AppendFile} through its mappings, which are what readers see, and which
 * outlast the file's name. Damage throws a {@link StorageException} with {@code Corrupt}.
 * Thread-safe.
 *
 * <p>Bytes are copied before they are checksummed. If a page is unreadable, the JVM turns the fault
 * of a copy into an {@link InternalError}, but crashes on that of its CRC32C routine.
 */
final class MappingVerifier {
  private static final int SECTOR = SectorChecksums.SECTOR;
  private static final int BLOCK = FileLengthAndChecksums.BLOCK;

  /** {@link #verifyOnce} works in pages of 4 KiB, the least that the OS reads. */
  private static final int PAGE_SHIFT = 12;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final long[] NO_PAGES = {};

  private final AppendFile file;
  private volatile @Nullable SectorChecksums sectors;

  /** One bit per page. Threads race on it, because a lost bit only repeats a verification. */
  private long[] verifiedPages = NO_PAGES;

  /** The verified blocks that have no usable sector checksums. Copy-on-write. */
  private volatile @Nullable BitSet trustedBlocks;

  MappingVerifier(AppendFile file) {
    this.file = file;
  }

  @Nullable SectorChecksums sectors() {
    return sectors;
  }

  void use(SectorChecksums checksums) {
    sectors = checksums;
  }

  /** Verifies a range of at most one page, unless that was done before. */
  void verifyOnce(long offsetBytes, int lengthBytes) {
    long last = (offsetBytes + lengthBytes - 1) >>> PAGE_SHIFT;
    verifyOnce(last);
    if (offsetBytes >>> PAGE_SHIFT != last) {
      verifyOnce(last - 1);
    }
  }

  private void verifyOnce(long page) {
    var pages = verifiedPages;
    long word = page >>> 6;
    if (word >= pages.length || (pages[(int) word] & (1L << page)) == 0) {
      verifyPage(page);
    }
  }

  private void verifyPage(long page) {
    long start = page << PAGE_SHIFT;
    verify(start, Math.min(1 << PAGE_SHIFT, file.lengthBytes() - start));
    var pages = verifiedPages;
    if (page >>> 6 >= pages.length) {
      pages = Arrays.copyOf(pages, (int) (file.lengthBytes() >>> PAGE_SHIFT >>> 6) + 1);
      verifiedPages = pages;
    }
    pages[(int) (page >>> 6)] |= 1L << page;
  }

  void forget() {
    verifiedPages = NO_PAGES;
    trustedBlocks = null;
  }

  /** Verifies the sectors of a range. Where they have no checksums, it verifies the block once. */
  void verify(long offsetBytes, long lengthBytes) {
    Objects.checkFromIndexSize(offsetBytes, lengthBytes, file.lengthBytes());
    var buffer = new byte[SECTOR];
    long end = offsetBytes + lengthBytes;
    for (long sector = offsetBytes / SECTOR; sector * SECTOR < end; sector++) {
      if (!isTrusted(sector) && !matches(sector, buffer)) {
        verifyByBlock(sector, buffer);
      }
    }
  }

  private boolean isTrusted(long sector) {
    var trusted = trustedBlocks;
    return trusted != null && trusted.get(blockOf(sector));
  }

  private static int blockOf(long sector) {
    return (int) (sector * SECTOR / BLOCK);
  }

  private boolean matches(long sector, byte[] buffer) {
    var checksums = sectors;
    if (checksums == null) {
      return false;
    }
    var tail = checksums.tail();
    int length = (int) Math.min(SECTOR, tail.lengthBytes() - sector * SECTOR);
    try {
      file.read(sector * SECTOR, buffer, 0, length);
      if (checksums.matches(tail, sector, Crc32c.of(buffer, 0, length))) {
        return true;
      }
      raisePendingFault();
      return false;
    } catch (InternalError _) {
      return false;
    }
  }

  /** Compiled code throws the error of a memory fault late, at the latest after a native call. */
  @SuppressWarnings("ThreadPriorityCheck") // the call matters, not the scheduling
  private static void raisePendingFault() {
    Thread.yield();
  }

  /** Holds the lock so that concurrent readers of a block do not all verify it. */
  private synchronized void verifyByBlock(long sector, byte[] buffer) {
    if (isTrusted(sector) || matches(sector, buffer)) {
      return;
    }
    verifyBlock(file.extent(), blockOf(sector));
    var checksums = sectors;
    if (checksums != null && !matches(sector, buffer)) {
      checksums.remap();
    }
    if (!matches(sector, buffer)) {
      var known = trustedBlocks;
      var trusted = known == null ? new BitSet() : (BitSet) known.clone();
      trusted.set(blockOf(sector));
      trustedBlocks = trusted;
    }
  }

  /** Verifies every block, even those that were verified before. */
  void verifyAll() {
    var extent = file.extent();
    for (int block = 0; block < extent.blockCrcs().size(); block++) {
      verifyBlock(extent, block);
    }
  }

  private void verifyBlock(FileLengthAndChecksums extent, int block) {
    var check = new BlockCheck(extent, block, sectors);
    var buffer = new byte[Math.min(BUFFER_BYTES, check.lengthBytes())];
    long end = check.startBytes() + check.lengthBytes();
    try {
      for (long at = check.startBytes(); at < end; at += buffer.length) {
        int length = (int) Math.min(buffer.length, end - at);
        MappedFilePrefetcher.prefetch(file.whole(), at, length); // read-ahead may be off
        file.read(at, buffer, 0, length);
        check.update(ByteBuffer.wrap(buffer, 0, length));
      }
      raisePendingFault();
    } catch (InternalError e) {
      var detail = "unreadable or missing bytes";
      throw new StorageException(StorageFailure.Corrupt.inBlock(file.path(), block, detail), e);
    }
    if (!check.finish()) {
      throw Checksums.damaged(file.path(), block);
    }
  }
}
