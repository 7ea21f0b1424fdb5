package io.sampo.storage.keyvalue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Simulates a power loss on a LevelDB whose last write was synced. */
public final class PowerCut {
  private PowerCut() {}

  /**
   * Copies the directory without the data that was only in the page cache.
   *
   * @param forced the separately synced content of log files; the newest log file is complete
   */
  public static void copy(Path folder, Path to, Map<String, byte[]> forced) throws IOException {
    Files.createDirectories(to);
    try (var entries = Files.list(folder)) {
      var files = entries.sorted().toList();
      var newest = files.stream().filter(PowerCut::isLog).reduce((_, last) -> last).orElseThrow();
      for (var file : files) {
        var name = file.getFileName().toString();
        boolean lost = isLog(file) && !file.equals(newest);
        Files.write(
            to.resolve(name),
            lost ? forced.getOrDefault(name, new byte[0]) : Files.readAllBytes(file));
      }
    }
  }

  private static boolean isLog(Path file) {
    return file.toString().endsWith(".log");
  }
}
