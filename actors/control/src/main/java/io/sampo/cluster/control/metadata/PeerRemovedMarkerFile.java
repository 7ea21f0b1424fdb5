package io.sampo.cluster.control.metadata;

import io.sampo.storage.io.Disk;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** A marker file that records, across restarts, that this peer was removed from its cluster. */
public record PeerRemovedMarkerFile(Disk disk, Path file) {
  private static final String TEXT =
      "This peer was removed from its cluster; start it with --bootstrap to have it join again.\n";

  /** Returns the marker of a storage folder. */
  public static PeerRemovedMarkerFile in(Disk disk, Path storage) {
    return new PeerRemovedMarkerFile(disk, storage.resolve("removed"));
  }

  public boolean isSet() {
    return disk.exists(file);
  }

  public void set() {
    disk.replace(file, TEXT.getBytes(StandardCharsets.UTF_8));
  }

  public void clear() {
    disk.delete(file);
  }
}
