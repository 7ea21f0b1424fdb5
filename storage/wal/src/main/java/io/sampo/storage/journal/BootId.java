package io.sampo.storage.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Identifies this run of the kernel, during which writes survive without an fsync. */
final class BootId {
  /** Empty if the system does not tell. */
  static final String CURRENT = read();

  private BootId() {}

  private static String read() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException _) {
      return "";
    }
  }
}
