package io.sampo.storage.system;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * An open file of which Linux can tell whether anybody else uses it. Only ext4 is trusted with
 * that: an overlay does not count the mappings of its files. One thread at a time.
 */
public final class Ext4File implements AutoCloseable {
  /** The numbers and layouts here are those of these processors. */
  private static final boolean IS_KNOWN =
      SystemFunction.IS_LINUX && Set.of("amd64", "aarch64").contains(System.getProperty("os.arch"));

  private static final int O_RDWR = 2;
  private static final int O_CLOEXEC = 0x80000;
  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_WRLCK = 1;
  private static final int F_UNLCK = 2;
  private static final int SIGURG = 23;
  private static final long EXT4_SUPER_MAGIC = 0xEF53;

  /** Words of {@code struct statfs}, of which the first is the type. */
  private static final int STATFS_WORDS = 15;

  private static final SystemFunction OPEN =
      SystemFunction.named(
          "open",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final SystemFunction FCNTL =
      SystemFunction.named(
          "fcntl",
          FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
          Linker.Option.firstVariadicArg(2));
  private static final SystemFunction FSTATFS =
      SystemFunction.named("fstatfs", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS));
  private static final SystemFunction CLOSE =
      SystemFunction.named("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private final int descriptor;

  private Ext4File(int descriptor) {
    this.descriptor = descriptor;
  }

  /** Empty on other systems and file systems, and where it cannot be opened. */
  public static Optional<Ext4File> open(Path path) {
    try (var arena = Arena.ofConfined()) {
      if (IS_KNOWN
          && OPEN.call(arena.allocateFrom(path.toString()), O_RDWR | O_CLOEXEC)
              instanceof Integer descriptor
          && descriptor >= 0) {
        var facts = arena.allocate(JAVA_LONG, STATFS_WORDS);
        if (FSTATFS.succeeds(descriptor, facts) && facts.get(JAVA_LONG, 0) == EXT4_SUPER_MAGIC) {
          return Optional.of(new Ext4File(descriptor));
        }
        CLOSE.call(descriptor);
      }
      return Optional.empty();
    }
  }

  /** A path that leads to it until it is closed, also when it has lost its names. */
  public Path path() {
    return Path.of("/proc/self/fd/" + descriptor);
  }

  /**
   * Whether no other descriptor and no mapping of any process refers to it. Only then does Linux
   * grant a write lease.
   */
  public boolean isUnshared() {
    // Who opens a leased file has a signal sent here. The usual one would end the process.
    return FCNTL.succeeds(descriptor, F_SETSIG, SIGURG)
        && FCNTL.succeeds(descriptor, F_SETLEASE, F_WRLCK)
        && FCNTL.succeeds(descriptor, F_SETLEASE, F_UNLCK);
  }

  /** To be called once. */
  @Override
  public void close() {
    CLOSE.call(descriptor);
  }
}
