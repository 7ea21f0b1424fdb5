package io.sampo.storage.io;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.sampo.storage.memory.HugePageAllocator;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

public final class LocalDisk implements Disk {
  public static final LocalDisk INSTANCE = new LocalDisk();

  private static final int ZEROS = (int) HugePageAllocator.SIZE;

  private static final FileMappings MAPPINGS = new FileMappings();

  private final AtomicLong releases = new AtomicLong();

  private LocalDisk() {}

  /** Counts deletions and closed shards, after which a garbage collection may free resources. */
  public long releases() {
    return releases.get();
  }

  @Override
  public DiskFile create(Path file) {
    return make(file);
  }

  private static LocalFile make(Path file) {
    deleteFile(file);
    return open(
        file,
        StandardOpenOption.CREATE,
        StandardOpenOption.TRUNCATE_EXISTING,
        StandardOpenOption.READ,
        StandardOpenOption.WRITE);
  }

  @Override
  public DiskFile open(Path file) {
    return open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  private static LocalFile open(Path file, StandardOpenOption... options) {
    return FileCalls.get(file, () -> new LocalFile(file, FileChannel.open(file, options)));
  }

  @Override
  public void unshare(Path file, long lengthBytes) {
    if (ImmutableFileOperations.isLinked(file, true)) {
      var copy = temporary(file);
      deleteFile(copy);
      try {
        ImmutableFileOperations.copy(
            file, Math.min(lengthBytes, ImmutableFileOperations.size(file)), copy);
        ImmutableFileOperations.publish(copy, file);
      } finally {
        deleteFile(copy);
      }
    }
  }

  private static void deleteFile(Path file) {
    FileCalls.run(file, () -> Files.deleteIfExists(file));
  }

  /**
   * Allocates memory backed by a temporary file. The file is filled with zeros rather than left
   * sparse, so that a full disk throws here instead of raising SIGBUS later.
   */
  @Override
  public MemorySegment scratch(Path file, long bytes, Arena arena) {
    try (var made = make(file)) {
      delete(file);
      var zeros = ByteBuffer.allocateDirect(ZEROS);
      for (long at = 0; at < bytes; at += ZEROS) {
        made.write(zeros.clear().limit((int) Math.min(ZEROS, bytes - at)), at);
      }
      return made.channel.map(FileChannel.MapMode.READ_WRITE, 0, bytes, arena);
    } catch (IOException e) {
      throw StorageException.of(file, e);
    }
  }

  @Override
  public boolean exists(Path file) {
    return ImmutableFileOperations.attributes(file).isPresent();
  }

  @Override
  public byte[] read(Path file) {
    return FileCalls.get(file, () -> Files.readAllBytes(file));
  }

  @Override
  public void replace(Path file, byte[] content) {
    replace(file, ByteBuffer.wrap(content));
  }

  /** Atomically and durably replaces a file's content with the remaining bytes of a buffer. */
  public void replace(Path file, ByteBuffer content) {
    put(file, content, true);
    forceFolder(parent(file));
  }

  @Override
  public void replaceWithoutSync(Path file, byte[] content) {
    put(file, ByteBuffer.wrap(content), false);
  }

  private void put(Path file, ByteBuffer content, boolean force) {
    var temporary = temporary(file);
    try (var to = create(temporary)) {
      to.write(content, 0);
      if (force) {
        to.force();
      }
    }
    ImmutableFileOperations.rename(temporary, file);
  }

  private static Path temporary(Path file) {
    return PortableFileNames.resolve(
        file.resolveSibling(""), PortableFileNames.name(file) + ".new");
  }

  private static Path parent(Path file) {
    var parent = file.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IllegalArgumentException(file + " is not in a folder");
    }
    return parent;
  }

  @Override
  public void createFolder(Path folder) {
    var parents = new ArrayDeque<Path>();
    for (var at = folder; !exists(at); at = parent(at)) {
      parents.push(parent(at));
    }
    FileCalls.run(folder, () -> Files.createDirectories(folder));
    for (var parent : parents) {
      try {
        forceFolder(parent);
      } catch (StorageException e) {
        if (!(e.getCause() instanceof AccessDeniedException)) { // writable need not be readable
          throw e;
        }
      }
    }
  }

  @Override
  public void forceFolder(Path folder) {
    try (var channel = FileChannel.open(folder, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (IOException e) {
      throw StorageException.of(folder, e);
    }
  }

  @Override
  public void delete(Path path) {
    releases.incrementAndGet();
    FileCalls.run(path, () -> deleteTree(path));
  }

  /** Deletes a symbolic link itself, and nothing that it points to. */
  private static void deleteTree(Path path) throws IOException {
    try {
      if (Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS).isDirectory()) {
        for (var child : PortableFileNames.list(path, Stream::toList)) {
          deleteTree(child);
        }
      }
      Files.delete(path);
    } catch (NoSuchFileException _) {
      // It is gone already.
    }
  }

  @Override
  public Mappings detach(Path folder) {
    releases.incrementAndGet();
    return MAPPINGS.detach(folder);
  }

  @Override
  public Mappings detach(Path folder, MemorySegment whole) {
    return MAPPINGS.detach(folder, whole);
  }

  @Override
  public List<String> list(Path folder) {
    return PortableFileNames.children(folder).stream()
        .map(PortableFileNames::name)
        .sorted()
        .toList();
  }

  private record LocalFile(Path path, FileChannel channel) implements DiskFile {
    @Override
    public long size() {
      return FileCalls.get(path, channel::size);
    }

    @Override
    public void write(ByteBuffer from, long offsetBytes) {
      var at = offsetBytes;
      try {
        while (from.hasRemaining()) {
          at += channel.write(from, at);
        }
      } catch (IOException e) {
        throw StorageException.of(path, e);
      }
    }

    @Override
    public void read(ByteBuffer into, long offsetBytes) {
      var at = offsetBytes;
      try {
        while (into.hasRemaining()) {
          var read = channel.read(into, at);
          if (read < 0) {
            throw StorageException.corrupt(
                path, at, "the file ends " + into.remaining() + " bytes early");
          }
          at += read;
        }
      } catch (IOException e) {
        throw StorageException.of(path, e);
      }
    }

    @Override
    public MemorySegment map(long offsetBytes, long lengthBytes) {
      return FileCalls.get(path, () -> MAPPINGS.map(path, channel, offsetBytes, lengthBytes));
    }

    @Override
    public void fetch(long offsetBytes, long lengthBytes) {
      withMapping(offsetBytes, lengthBytes, HugePageAllocator::fetch);
    }

    private void withMapping(long offsetBytes, long lengthBytes, Consumer<MemorySegment> use) {
      try (var arena = Arena.ofConfined()) {
        var mode = FileChannel.MapMode.READ_ONLY;
        FileCalls.run(path, () -> use.accept(channel.map(mode, offsetBytes, lengthBytes, arena)));
      }
    }

    @Override
    public void force() {
      FileCalls.run(path, () -> channel.force(false));
    }

    @Override
    public void force(long offsetBytes, long lengthBytes) {
      withMapping(offsetBytes, lengthBytes, MemorySegment::force);
    }

    @Override
    public void truncate(long sizeBytes) {
      FileCalls.run(path, () -> channel.truncate(sizeBytes));
    }

    @Override
    public void close() {
      FileCalls.run(path, channel::close);
    }
  }
}
