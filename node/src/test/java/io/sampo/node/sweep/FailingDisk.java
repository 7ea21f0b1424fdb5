package io.sampo.node.sweep;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * Makes pages of files unreadable, makes calls fail, and reports syncs, in a process that has
 * preloaded {@code failing-disk.c}. Unlike a fake {@code Disk}, it also reaches mapped files and
 * the native LevelDB. Thread-safe.
 */
@SuppressWarnings("restricted") // calls the preloaded library
final class FailingDisk {
  private static final String SOURCE = "failing-disk.c";
  private static final int MAX_PATH_BYTES = 4096;
  private static final Map<Path, SyncListener> LISTENERS = new ConcurrentHashMap<>();

  private static final Map<Integer, BooleanSupplier> DECIDERS = new ConcurrentHashMap<>();

  /** Runs in the thread that syncs a file or folder, and must not throw. */
  interface SyncListener {
    void synced(Path path, long offsetBytes, long lengthBytes);
  }

  private FailingDisk() {}

  /** Compiles the library with {@code cc}, and returns the value for {@code LD_PRELOAD}. */
  static Path build(Path folder) throws IOException {
    var library = folder.resolve("failing-disk.so");
    try (var source = Objects.requireNonNull(FailingDisk.class.getResourceAsStream(SOURCE))) {
      var copy = Files.write(folder.resolve(SOURCE), source.readAllBytes());
      Folders.run(
          "cc",
          "-std=c23",
          "-shared",
          "-fPIC",
          "-pthread",
          "-o",
          library.toString(),
          copy.toString());
    }
    return library;
  }

  /**
   * Makes reads of a page fail with EIO, or SIGBUS if it is mapped, until it is written anew.
   *
   * @return the action that ends the fault
   */
  static Runnable breakPage(Path file, long offsetBytes) {
    try (var arena = Arena.ofConfined()) {
      var type =
          FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG);
      int slot =
          (int) call("disk_break_page", type, arena.allocateFrom(file.toString()), offsetBytes);
      if (slot < 0) {
        throw new IllegalStateException("cannot break a page of " + file);
      }
      return () -> call("disk_release_page", FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT), slot);
    }
  }

  /**
   * Makes calls on the files in and below a folder fail.
   *
   * @param fails decides on each call, in its thread, and must not throw
   * @return the action that ends the fault
   */
  @SuppressWarnings("EnumOrdinal") // the library has the same enum
  static synchronized Runnable failCalls(Path folder, FileCall kind, BooleanSupplier fails) {
    var decider =
        upcall("decide", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
    try (var arena = Arena.ofConfined()) {
      var type =
          FunctionDescriptor.of(
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS,
              ValueLayout.JAVA_INT,
              ValueLayout.JAVA_INT,
              ValueLayout.ADDRESS);
      var name = arena.allocateFrom(folder.toString());
      int slot =
          (int) call("disk_fail_calls", type, name, kind.ordinal(), kind.errorNumber, decider);
      if (slot < 0) {
        throw new IllegalStateException("cannot make the calls in " + folder + " fail");
      }
      DECIDERS.put(slot, fails);
      return () -> {
        DECIDERS.remove(slot);
        call("disk_allow_calls", FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT), slot);
      };
    }
  }

  /** The library's callback, which returns 1 to fail a call. */
  static int decide(int slot) {
    return DECIDERS.getOrDefault(slot, () -> false).getAsBoolean() ? 1 : 0;
  }

  /** Reports the syncs in and below a folder. */
  static synchronized void listen(Path folder, SyncListener listener) {
    LISTENERS.put(folder, listener);
    var type =
        FunctionDescriptor.ofVoid(
            ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_LONG);
    setCallback(upcall("dispatch", type));
  }

  private static MemorySegment upcall(String method, FunctionDescriptor type) {
    try {
      var target =
          MethodHandles.lookup().findStatic(FailingDisk.class, method, type.toMethodType());
      return Linker.nativeLinker().upcallStub(target, type, Arena.global());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  static synchronized void stopListening(Path folder) {
    LISTENERS.remove(folder);
    if (LISTENERS.isEmpty()) {
      setCallback(MemorySegment.NULL);
    }
  }

  /** The library's callback. */
  static void dispatch(MemorySegment name, long offsetBytes, long lengthBytes) {
    var path = Path.of(name.reinterpret(MAX_PATH_BYTES).getString(0));
    LISTENERS.forEach((folder, listener) -> {
      if (path.startsWith(folder)) {
        listener.synced(path, offsetBytes, lengthBytes);
      }
    });
  }

  private static void setCallback(MemorySegment function) {
    call("disk_listen", FunctionDescriptor.ofVoid(ValueLayout.ADDRESS), function);
  }

  private static Object call(String function, FunctionDescriptor type, Object... arguments) {
    var library = SymbolLookup.libraryLookup(System.getenv("LD_PRELOAD"), Arena.global());
    try {
      return Linker.nativeLinker()
          .downcallHandle(library.findOrThrow(function), type)
          .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IllegalStateException(function, e);
    }
  }
}
