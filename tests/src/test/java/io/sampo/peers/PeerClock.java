package io.sampo.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.commons.io.function.Uncheck;

/**
 * The wall clock of one peer, which libfaketime shifts while the peer runs. The monotonic clock is
 * left alone, as it is when an administrator or NTP sets the time.
 */
public final class PeerClock {
  private final Path library;
  private final Path offsetFile;
  private List<Path> sharedMemory = List.of();

  PeerClock(Path folder) {
    library = Uncheck.get(PeerClock::findLibrary);
    offsetFile = folder.resolve("clock-offset");
    setOffset(Duration.ZERO);
  }

  private static Path findLibrary() throws IOException {
    try (var architectures = Files.list(Path.of("/usr/lib"))) {
      return architectures
          .map(folder -> folder.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() ->
              new IllegalStateException(
                  "Skewed clocks need Debian's libfaketime. ./dev test --long installs it, and ./dev faults soak --without clocks runs without it."));
    }
  }

  /** Sets how far the clock is ahead of the real time. It takes effect within two seconds. */
  public void setOffset(Duration offset) {
    Peer.replace(offsetFile, String.format(Locale.ROOT, "%+.3f%n", offset.toMillis() / 1e3));
  }

  Map<String, String> environment() {
    return Map.of(
        "LD_PRELOAD", library.toString(),
        "FAKETIME_TIMESTAMP_FILE", offsetFile.toString(),
        "FAKETIME_CACHE_DURATION", "1",
        "FAKETIME_DONT_FAKE_MONOTONIC", "1",
        "FAKETIME_FORCE_MONOTONIC_FIX", "0", // with it, the JVM's timed waits spin
        "NO_FAKE_STAT", "1");
  }

  /** Notes the process that now uses the clock. The previous one must have ended. */
  void attach(long pid) {
    detach();
    sharedMemory =
        List.of(
            Path.of("/dev/shm/faketime_shm_" + pid), Path.of("/dev/shm/sem.faketime_sem_" + pid));
  }

  /** Deletes the files that the library leaves behind when its process is killed. */
  void detach() {
    sharedMemory.forEach(file -> Uncheck.run(() -> Files.deleteIfExists(file)));
    sharedMemory = List.of();
  }
}
