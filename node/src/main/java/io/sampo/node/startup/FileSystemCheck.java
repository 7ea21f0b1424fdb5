package io.sampo.node.startup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns at the start if the storage folder is on a file system that endangers the data. */
final class FileSystemCheck {
  private static final Logger LOG = LoggerFactory.getLogger(FileSystemCheck.class);

  private FileSystemCheck() {}

  static void warnIfUnfit(Path storage) {
    try {
      var type = Files.getFileStore(storage).type();
      risk(type)
          .ifPresent(risk ->
              LOG.warn(
                  "The storage folder {} is on a file system of type {}: {}. Use a local or"
                      + " block volume with ext4, XFS, Btrfs, ZFS or APFS",
                  storage,
                  type,
                  risk));
    } catch (IOException e) {
      LOG.debug("The file system of {} is unknown", storage, e);
    }
  }

  /**
   * Returns a warning text if this type of file system is unsafe for the database's files, and
   * empty otherwise.
   */
  static Optional<String> risk(String type) {
    return Optional.ofNullable(
        switch (type.startsWith("fuse") || type.endsWith("fuse") ? "fuse" : type) {
          case "nfs", "nfs4", "cifs", "smb3", "smbfs", "afpfs", "webdav" ->
              "a network failure can end the process while it reads a mapped file, and locks and"
                  + " fsync may not be reliable";
          case "fuse", "9p", "virtiofs", "vboxsf", "fakeowner", "drvfs" ->
              "mapped files may not show what was written, and fsync may not reach the disk";
          case "vfat", "msdos", "exfat", "hfs" ->
              "it has no sparse files, so every open segment takes its full length on the disk";
          case "tmpfs", "ramfs" -> "it is held in memory, and a reboot loses all data";
          default -> null;
        });
  }
}
