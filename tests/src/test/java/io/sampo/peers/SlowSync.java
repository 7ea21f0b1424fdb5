package io.sampo.peers;

import io.sampo.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.commons.io.function.Uncheck;

/** A preloaded library that delays every sync of a peer, as a throttled volume does. */
public record SlowSync(Path library) {
  private static final String SOURCE =
      """
      #define _GNU_SOURCE
      #include <errno.h>
      #include <sys/syscall.h>
      #include <time.h>
      #include <unistd.h>

      static void delay() {
        struct timespec left = {MILLIS / 1000, MILLIS % 1000 * 1000000L};
        while (nanosleep(&left, &left) != 0 && errno == EINTR) {}
      }

      int fsync(int file) { delay(); return syscall(SYS_fsync, file); }
      int fdatasync(int file) { delay(); return syscall(SYS_fdatasync, file); }
      int msync(void *at, size_t size, int flags) { delay(); return syscall(SYS_msync, at, size, flags); }
      """;

  /** Compiles the library in a folder, with {@code cc}. */
  public static SlowSync build(Path folder, Duration delay) {
    Uncheck.run(() -> Files.writeString(folder.resolve("slow-sync.c"), SOURCE));
    Program.line(
            "cc -std=c23 -shared -fPIC -DMILLIS=%d -o slow-sync.so slow-sync.c"
                .formatted(delay.toMillis()))
        .in(folder)
        .succeed();
    return new SlowSync(folder.resolve("slow-sync.so").toAbsolutePath());
  }

  /** Delays the peer's syncs from its next start. The peer must not have a {@link PeerClock}. */
  public void install(Peer peer) {
    peer.setVariable("LD_PRELOAD", library.toString());
  }
}
