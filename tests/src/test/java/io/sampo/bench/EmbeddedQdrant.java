package io.sampo.bench;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Qdrant's embedded engine in a Python process, if it is installed. Loads its points while the
 * server loads them, and runs no queries until requested.
 */
final class EmbeddedQdrant implements AutoCloseable {
  private static final Path SCRIPT = Path.of("tests", "bench", "features.py");

  private final Process process;
  private final BufferedReader lines;

  private EmbeddedQdrant(Process process) {
    this.process = process;
    lines = process.inputReader();
  }

  static EmbeddedQdrant start(FeaturePoints points, Path folder) throws IOException {
    points.write(folder);
    return new EmbeddedQdrant(
        new ProcessBuilder("python3", SCRIPT.toString(), folder.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start());
  }

  /** Waits until the engine has finished loading or has exited. */
  void awaitLoaded() throws IOException {
    lines.readLine();
  }

  /** Returns CPU-milliseconds by request name, or an empty map if the engine is unavailable. */
  Map<String, Double> millis() throws IOException {
    var millis = new HashMap<String, Double>();
    if (!process.isAlive()) {
      return millis;
    }
    try (var out = process.outputWriter()) {
      out.write("go\n");
    }
    for (var line = lines.readLine(); line != null; line = lines.readLine()) {
      var words = line.split(" ");
      millis.put(words[0], Double.parseDouble(words[1]));
    }
    return millis;
  }

  @Override
  public void close() {
    process.destroy();
  }
}
