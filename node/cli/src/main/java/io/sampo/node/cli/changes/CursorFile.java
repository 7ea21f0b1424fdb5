package io.sampo.node.cli.changes;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A file that holds a cursor of the change stream, and is replaced atomically. */
public final class CursorFile {
  /** Far more than any cursor, so that a file named by mistake is not read whole. */
  private static final int MAX_BYTES = 32 << 20;

  private final Path file;
  private final Path partial;

  private CursorFile(Path file) {
    this.file = file;
    this.partial = file.resolveSibling(".sampo-cursor-" + ProcessHandle.current().pid() + ".tmp");
  }

  /** Checks that the file, which need not exist, can be replaced. */
  public static CursorFile open(Path path) throws IOException {
    if (Files.exists(path) && (!Files.isRegularFile(path) || Files.size(path) > MAX_BYTES)) {
      throw new IOException("it is not a cursor file");
    }
    var opened = new CursorFile(Files.exists(path) ? path.toRealPath() : path);
    Files.write(opened.partial, new byte[0]);
    Files.delete(opened.partial);
    opened.partial.toFile().deleteOnExit();
    return opened;
  }

  /** Returns the cursor, or empty if the file is missing or empty. */
  public Optional<String> read() throws IOException {
    return !Files.notExists(file)
        ? Optional.of(Files.readString(file, StandardCharsets.ISO_8859_1).strip())
            .filter(text -> !text.isEmpty())
        : Optional.empty();
  }

  public void write(String cursor) throws IOException {
    Files.writeString(partial, cursor + "\n");
    try (var channel = FileChannel.open(partial, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
    if (Files.exists(file)
        && !Files.getPosixFilePermissions(file).equals(Files.getPosixFilePermissions(partial))) {
      Files.setPosixFilePermissions(partial, Files.getPosixFilePermissions(file));
    }
    Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
