package io.sampo.storage.io;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Keeps a server's data out of Sampo's sources. Qdrant's default folder, {@code storage}, is also
 * the name of a Maven module, so whoever deleted the data in a checkout would delete that module.
 */
public final class SourceCheckout {
  /** The folder that replaces {@code storage} in the root of a checkout. */
  public static final String DATA_FOLDER = "data";

  /** Any release that has used a storage folder has left one of these in it. So has Qdrant. */
  private static final List<String> DATA_FILES =
      List.of("audit", "collections", "journal", "peer_id", "raft", "raft_state.json");

  private SourceCheckout() {}

  /** Returns true if the working folder's {@code storage} is the module, and holds no data. */
  public static boolean needsDataFolder(Path workingFolder) {
    var storage = workingFolder.resolve("storage");
    return Files.isRegularFile(storage.resolve("pom.xml"))
        && Files.isDirectory(storage.resolve("engine/src/main/java/io/sampo"))
        && DATA_FILES.stream().map(storage::resolve).noneMatch(Files::exists);
  }
}
