package io.sampo.node.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The empty marker file {@code .qdrant-initialized}, which tells scripts the node is ready. */
public final class ReadyMarkerFile {
  private static final Logger LOG = LoggerFactory.getLogger(ReadyMarkerFile.class);

  private final Path file;

  public ReadyMarkerFile(Path workingFolder, Map<String, String> environment) {
    this.file =
        workingFolder.resolve(
            environment.getOrDefault("QDRANT_INIT_FILE_PATH", ".qdrant-initialized"));
  }

  /** Deletes the marker of an earlier run. */
  public void remove() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOG.warn("Cannot remove {}: {}", file, e.toString());
    }
  }

  public void write() {
    try {
      Files.write(file, new byte[0]);
    } catch (IOException e) {
      LOG.warn("Cannot write {}: {}", file, e.toString());
    }
  }
}
