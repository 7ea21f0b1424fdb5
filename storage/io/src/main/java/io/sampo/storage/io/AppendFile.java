package io.sampo.storage.io;

import io.sampo.storage.memory.HugePageAllocator;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An append-only file that is read through memory mappings of {@link #chunkBytes} each.
 *
 * <p>One thread appends at a time. Any thread may read bytes whose append happens-before the read.
 * Nothing is durable before {@link #force}.
 */
public final class AppendFile implements AutoCloseable {
  private final Disk disk;
  private final Path path;
  private final long chunkBytes;
  private final MappingVerifier mapping = new MappingVerifier(this);

  /** The block checksums of a growing file. Their lock keeps them in step with the length. */
  private final Checksums checksums;

  private volatile @Nullable DiskFile file;
  private volatile MemorySegment[] chunks = {};

  /** One mapping of the entire sealed file, of which the chunks are slices. */
  private volatile MemorySegment whole = MemorySegment.NULL;

  /** Verifies the checksums of the sealed file; {@code null} while the file still grows. */
  private volatile @Nullable SealedFileVerifier verifier;

  private volatile boolean dirty;
  private volatile long lengthBytes;

  /** {@link #verifyOnce} trusts the bytes from here on, which were just written or verified. */
  private volatile long settledBytes;

  /** The end of what {@link #verifyNextBlock} has covered. A lost update only repeats work. */
  private volatile long verifiedBytes;

  /** See {@link FileLengthAndChecksums#id}. */
  private volatile @Nullable UUID id;

  /** True until the first append to an opened file, whose copies may continue differently. */
  private boolean sharesId;

  private boolean isReadBeforeSealing = true;

  private AppendFile(
      Disk disk,
      Path path,
      long chunkBytes,
      @Nullable DiskFile file,
      Checksums checksums,
      long lengthBytes) {
    this.disk = disk;
    this.path = path;
    this.chunkBytes = chunkBytes;
    this.file = file;
    this.checksums = checksums;
    this.lengthBytes = lengthBytes;
  }

  /** Creates or opens the files of one directory, for a class that need not know which it is. */
  public interface Opener {
    AppendFile open(String name, long chunkBytes);
  }

  public static AppendFile create(Disk disk, Path path, long chunkBytes) {
    return new AppendFile(disk, path, chunkBytes, disk.create(path), new Checksums(), 0);
  }

  /**
   * Creates a file that is not read before it is sealed. {@link #whole} is then its only mapping,
   * so that {@link Unmapper#retireFile} can free its space.
   */
  public static AppendFile createUnmapped(Disk disk, Path path, long chunkBytes) {
    var created = create(disk, path, chunkBytes);
    created.isReadBeforeSealing = false;
    return created;
  }

  /**
   * Opens a file for appending, verifies its checksums and truncates it to the given length.
   *
   * <p>Its other hard links keep their content. A backup, snapshot or fork may have linked the file
   * after it was sealed, and a crash may have come before a manifest recorded that.
   */
  public static AppendFile open(
      Disk disk, Path path, long chunkBytes, FileLengthAndChecksums extent) {
    disk.unshare(path, extent.lengthBytes());
    var file = disk.open(path);
    try {
      var checksums = Checksums.verify(file, extent);
      file.truncate(extent.lengthBytes());
      var opened = new AppendFile(disk, path, chunkBytes, file, checksums, extent.lengthBytes());
      opened.id = extent.id();
      opened.sharesId = true;
      opened.mapUpTo(extent.lengthBytes());
      return opened;
    } catch (StorageException e) {
      file.close();
      throw e;
    }
  }

  /** Opens a finished file read-only, without reading or {@linkplain #verify verifying} it. */
  public static AppendFile openSealed(
      Disk disk, Path path, long chunkBytes, FileLengthAndChecksums extent) {
    try (var file = disk.open(path)) {
      var length = extent.lengthBytes();
      Checksums.requireLength(file, length);
      if (file.size() > length) {
        file.truncate(length);
      }
      var opened = new AppendFile(disk, path, chunkBytes, null, new Checksums(), length);
      opened.id = extent.id();
      opened.mapWhole(file);
      opened.settledBytes = length;
      opened.verifier = new SealedFileVerifier(disk, path, extent.withId(null));
      return opened;
    }
  }

  public Path path() {
    return path;
  }

  public long chunkBytes() {
    return chunkBytes;
  }

  /** Returns the bytes appended so far. Other threads than the writer may see a stale value. */
  public long lengthBytes() {
    return lengthBytes;
  }

  /** Returns the current length and checksums. Thread-safe. */
  public FileLengthAndChecksums extent() {
    var sealed = verifier;
    if (sealed != null) {
      return sealed.extent().withId(id);
    }
    synchronized (checksums) {
      return new FileLengthAndChecksums(lengthBytes, checksums.values(), id);
    }
  }

  /** Gives the file an id, unless it has one. Writer thread only. */
  public void identify(Supplier<UUID> ids) {
    if (id == null) {
      id = ids.get();
    }
  }

  private void beginAppend() {
    dirty = true;
    if (sharesId) {
      sharesId = false;
      id = null;
    }
  }

  /** Returns the verifier of a sealed file. A growing file was verified when it was opened. */
  public Optional<SealedFileVerifier> verifier() {
    return Optional.ofNullable(verifier);
  }

  /** Gives the file {@link SectorChecksums}. Call it before the first append or concurrent read. */
  public void useSectorChecksums() {
    if (disk.isReadOnly()) {
      return;
    }
    if (verifier == null) {
      long lastSector = Math.max(0, lengthBytes - 1) / SectorChecksums.SECTOR;
      var content = new byte[(int) (lengthBytes - lastSector * SectorChecksums.SECTOR)];
      read(lengthBytes - content.length, content);
      mapping.use(new SectorChecksums(disk, path, lastSector, content));
    } else {
      mapping.use(new SectorChecksums(disk, path, extent()));
      verifier = newVerifier();
    }
  }

  private SealedFileVerifier newVerifier() {
    return new SealedFileVerifier(disk, path, extent().withId(null), mapping.sectors());
  }

  /** Returns true if the file's sector checksums are missing. {@link #verify()} restores them. */
  public boolean lacksSectorChecksums() {
    var sectors = mapping.sectors();
    return sectors != null && sectors.isMissing();
  }

  /** Verifies the whole file, even if that was done before. Thread-safe. */
  public void verify() {
    mapping.verifyAll();
  }

  /**
   * Verifies a range, each time if the file has sector checksums. Otherwise the blocks of a sealed
   * file are verified once, as those of a growing one were when it was opened. Thread-safe.
   */
  public void verify(long offsetBytes, long rangeBytes) {
    if (rangeBytes != 0 && (verifier != null || mapping.sectors() != null)) {
      mapping.verify(offsetBytes, rangeBytes);
    }
  }

  /**
   * Verifies a range of up to 4 KiB at its first use since it was flushed. Later calls only test a
   * bit. Thread-safe.
   */
  public void verifyOnce(long offsetBytes, int rangeBytes) {
    if (offsetBytes < settledBytes) {
      mapping.verifyOnce(offsetBytes, rangeBytes);
    }
  }

  /**
   * Verifies the next block of a file that is verified once from start to end. Thread-safe.
   *
   * @param isWanted decides by the block's mapping whether a sealed file is read now
   * @return false if no block is left, or the next one is not wanted
   */
  public boolean verifyNextBlock(Predicate<MemorySegment> isWanted) {
    long from = verifiedBytes;
    long bytes = Math.min(FileLengthAndChecksums.BLOCK, settledBytes - from);
    if (bytes <= 0 || (verifier != null && !isWanted.test(whole.asSlice(from, bytes)))) {
      return false;
    }
    verify(from, bytes);
    verifiedBytes = from + bytes;
    return true;
  }

  /** Returns true if {@link #verifyNextBlock} has covered all that was not just written. */
  public boolean isVerified() {
    return verifiedBytes >= settledBytes;
  }

  /** Makes each range's next use count as its first. Thread-safe. */
  public void forgetVerified() {
    mapping.forget();
    verifiedBytes = 0;
    settledBytes = lengthBytes;
  }

  public void append(ByteBuffer bytes) {
    var length = bytes.remaining();
    if (length == 0) {
      return;
    }
    var content = bytes.duplicate();
    beginAppend();
    var end = lengthBytes + length;
    fetchLargePage(end);
    writable().write(bytes, lengthBytes);
    if (isReadBeforeSealing) {
      mapUpTo(end);
    }
    extend(content);
  }

  /** Adds bytes that are written and mapped to the checksums and the length. */
  private void extend(ByteBuffer content) {
    long end = lengthBytes + content.remaining();
    var sectors = mapping.sectors();
    if (sectors != null) {
      sectors.append(content.duplicate());
    }
    synchronized (checksums) {
      checksums.update(content);
      lengthBytes = end;
    }
  }

  private void flushSectorChecksums() {
    var sectors = mapping.sectors();
    if (sectors != null) {
      sectors.flush();
    }
  }

  /**
   * Asks the OS to back the file with a 2 MiB huge page when an append first reaches that page.
   * {@code end} is the file offset at which the append ends.
   */
  private void fetchLargePage(long end) {
    long page = end / HugePageAllocator.SIZE * HugePageAllocator.SIZE;
    if (page >= Math.max(lengthBytes, HugePageAllocator.SIZE) && page < end) {
      writable().fetch(page, HugePageAllocator.SIZE);
    }
  }

  /** Appends zeros as a file hole, which takes no disk space. */
  public void appendHole(long holeBytes) {
    if (holeBytes == 0) {
      return;
    }
    beginAppend();
    mapUpTo(lengthBytes + holeBytes);
    var zeros = ByteBuffer.allocate((int) Math.min(holeBytes, Checksums.CHUNK));
    for (long left = holeBytes; left > 0; left -= zeros.capacity()) {
      extend(zeros.clear().limit((int) Math.min(zeros.capacity(), left)));
    }
  }

  /** Maps the entire file, which must already be truncated to its final length. */
  private void mapWhole(DiskFile open) {
    if (lengthBytes == 0) {
      return;
    }
    var all = open.map(0, lengthBytes);
    var slices = new MemorySegment[Math.toIntExact((lengthBytes + chunkBytes - 1) / chunkBytes)];
    for (int i = 0; i < slices.length; i++) {
      slices[i] = all.asSlice(i * chunkBytes, Math.min(chunkBytes, lengthBytes - i * chunkBytes));
    }
    whole = all;
    chunks = slices;
  }

  private DiskFile writable() {
    var open = file;
    if (open == null || verifier != null) {
      throw new IllegalStateException(path + " is sealed");
    }
    return open;
  }

  private void mapUpTo(long length) {
    var mapped = chunks;
    var needed = Math.toIntExact((length + chunkBytes - 1) / chunkBytes);
    if (needed <= mapped.length) {
      return;
    }
    var more = Arrays.copyOf(mapped, needed);
    for (int i = mapped.length; i < needed; i++) {
      more[i] = writable().map(i * chunkBytes, chunkBytes);
    }
    chunks = more;
  }

  /** Returns the mapping that starts at offset {@code index * chunkBytes}. */
  public MemorySegment chunk(int index) {
    return chunks[index];
  }

  /** Returns the mappings of the bytes appended so far, without verifying them. Thread-safe. */
  public List<MemorySegment> mappings() {
    var parts = new ArrayList<MemorySegment>();
    long remaining = lengthBytes;
    for (var chunk : chunks) {
      long bytes = Math.min(remaining, chunk.byteSize());
      parts.add(chunk.asSlice(0, bytes));
      remaining -= bytes;
    }
    return parts;
  }

  /** Returns one memory mapping of the entire file, once it is sealed against appends. */
  public MemorySegment whole() {
    return whole;
  }

  /** Returns the file offset of a slice of {@link #whole}. */
  public long offsetOf(MemorySegment slice) {
    return slice.address() - whole.address();
  }

  /** Fills {@code into} from the file, across chunk boundaries if needed. */
  public void read(long offsetBytes, byte[] into) {
    read(offsetBytes, into, 0, into.length);
  }

  /** Copies {@code length} bytes into the array, starting at {@code index}. */
  public void read(long offsetBytes, byte[] into, int index, int length) {
    var done = 0;
    while (done < length) {
      var at = offsetBytes + done;
      var inChunk = at % chunkBytes;
      var part = (int) Math.min(length - done, chunkBytes - inChunk);
      MemorySegment.copy(
          chunk((int) (at / chunkBytes)), ValueLayout.JAVA_BYTE, inChunk, into, index + done, part);
      done += part;
    }
  }

  /** Ends appending and truncates the file to its content. The next {@link #force} closes it. */
  public void seal() {
    writable().truncate(lengthBytes);
    dirty = true;
    mapWhole(writable());
    flushSectorChecksums();
    forgetVerified();
    verifier = newVerifier();
  }

  /** Makes all earlier appends durable. */
  public void force() {
    var wasSealed = verifier != null;
    var open = file;
    if (open != null) {
      if (dirty) {
        dirty = false;
        settledBytes = lengthBytes;
        flushSectorChecksums();
        if (wasSealed && lengthBytes > IncrementalFsync.STEP_BYTES) {
          IncrementalFsync.force(open);
        } else {
          open.force();
        }
      }
      if (wasSealed) {
        file = null;
        open.close();
      }
    }
  }

  /** Closes the file for writing. Existing mappings stay readable. */
  @Override
  public void close() {
    var sectors = mapping.sectors();
    if (sectors != null) {
      sectors.close();
    }
    var open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }
}
