package io.sampo.cluster.control.metadata;

import io.sampo.storage.io.Disk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A marker file that records, across restarts, that this peer was removed from its cluster. */
public final class PeerRemovedMarkerFile {
  private static final byte[] TEXT =
      "This peer was removed from its cluster; start it with --bootstrap to have it join again.\n"
          .getBytes(StandardCharsets.UTF_8);

  private final Disk disk;
  private final Path file;

  /** Returns the marker of a storage folder. */
  public static PeerRemovedMarkerFile in(Disk disk, Path storage) {
    return new PeerRemovedMarkerFile(disk, storage.resolve("removed"));
  }

  private PeerRemovedMarkerFile(Disk disk, Path file) {
    this.disk = disk;
    this.file = file;
  }

  public boolean isSet() {
    return disk.exists(file);
  }

  public void set() {
    disk.replace(file, TEXT);
  }

  public void clear() {
    if (isSet()) {
      disk.delete(file);
    }
  }
}
