package io.sampo.node.startup;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.node.config.AuditKeys;
import io.sampo.node.config.LogKeys;
import io.sampo.runtime.settings.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Closes existing data to all accounts but its owner and group. The launcher's umask does that for
 * new files.
 *
 * <p>A setting may name a folder that has other uses, such as {@code /tmp}. So the server's paths
 * are recognized by their names, and a folder above them is closed only if it holds nothing else.
 */
public final class DataPermissions {
  private static final Pattern STORAGE =
      Pattern.compile(
          """
          (?x) collections | journal | raft | raft\\.damaged | replicas | arrivals | frozen
          | resharded | replaced | salvaged | orphans | former | deleted | rehearsal | audit | sampo\\.log
          | (\\.lock | \\.probe | disk_reserve | scrub | erasure | members | removed | clock_history
            | peer_id | peer_auth | peer_protocols | raft_state\\.json) (\\.new)?
          """);
  private static final Pattern SNAPSHOTS =
      Pattern.compile(
          """
          (?x) ([^/]+/)? [^/]+\\.snapshot (\\.checksum)? | [^/]+/shards/\\d+
          | backups/ (files | archives | damaged | pending | sweeps | [\\d-]{23}[^/]*\\.json)
          | tmp/ (unfinished | restores)
          """);
  private static final Pattern AUDIT = Pattern.compile("audit\\.[\\d-]+\\.log");

  /** The permissions of {@link Files#setPosixFilePermissions} would lose the setgid bit. */
  private static final String MODE = "unix:mode";

  private static final int OTHERS = 0007;
  private static final int STICKY = 01000;

  private DataPermissions() {}

  /** Closes the storage, snapshots and logs. A path that stays open is logged. */
  public static void restrict(NodeConfig config) {
    restrictFolder(config.path(StorageKeys.STORAGE_PATH), "", STORAGE);
    restrictFolder(config.path(StorageKeys.SNAPSHOTS_PATH), "", SNAPSHOTS);
    if (config.get(AuditKeys.ENABLED)) {
      restrictFolder(config.path(AuditKeys.DIR), "", AUDIT);
    }
    close(LogKeys.file(config));
  }

  /** Returns true if all of the folder is the server's. {@code below} is its relative path. */
  private static boolean restrictFolder(Path folder, String below, Pattern own) {
    try (var listing = Files.list(folder)) {
      var entries = listing.toList();
      boolean isOwn = !entries.isEmpty() && !isShared(folder);
      for (var entry : entries) {
        var name = below + entry.getFileName();
        if (own.matcher(name).matches()) {
          close(entry);
        } else if (canMatchBelow(name, own) && Files.isDirectory(entry)) {
          isOwn &= restrictFolder(entry, name + "/", own);
        } else {
          isOwn = false;
        }
      }
      if (isOwn) {
        close(folder);
      }
      return isOwn;
    } catch (IOException | UncheckedIOException _) {
      return false; // the folder does not exist yet, or is another user's
    }
  }

  @SuppressWarnings("JdkObsolete") // only hitEnd tells whether a longer text could match
  private static boolean canMatchBelow(String name, Pattern own) {
    var prefix = own.matcher(name + "/");
    return !prefix.matches() && prefix.hitEnd();
  }

  private static boolean isShared(Path folder) throws IOException {
    return ((int) Files.getAttribute(folder, MODE) & STICKY) != 0
        || !Files.getOwner(folder).getName().equals(System.getProperty("user.name"))
        || Stream.of(System.getProperty("user.home"), System.getenv("HOME"))
            .anyMatch(folder.toString()::equals);
  }

  /** Follows a link to a folder, which may be on another disk, but none to a file or device. */
  private static void close(Path path) {
    try {
      if (Files.isDirectory(path) || Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS)) {
        int mode = (int) Files.getAttribute(path, MODE);
        if ((mode & OTHERS) != 0 && (mode & STICKY) == 0) {
          Files.setAttribute(path, MODE, mode & ~OTHERS);
        }
      }
    } catch (IOException e) {
      LoggerFactory.getLogger(DataPermissions.class)
          .warn(
              "Other accounts can access {}; run chmod o= on it as its owner: {}",
              path,
              e.toString());
    }
  }
}
