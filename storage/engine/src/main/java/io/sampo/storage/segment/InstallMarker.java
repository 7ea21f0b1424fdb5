package io.sampo.storage.segment;

import io.sampo.storage.io.Disk;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Tells a damaged shard's own segments from those that a salvage has begun to install. Otherwise
 * only the manifest could, which may be what the shard has lost. The marker is an empty file whose
 * name has the first new segment's number.
 */
public final class InstallMarker {
  private static final String PREFIX = "installing-";
  private static final Pattern NAME = Pattern.compile(PREFIX + "\\d{1,9}");

  private InstallMarker() {}

  /** Durably marks the segments from a number on as new. Call it before the first is created. */
  public static void create(Disk disk, Path shard, int firstSegment) {
    disk.create(shard.resolve(PREFIX + firstSegment)).close();
    disk.forceFolder(shard);
  }

  /** Returns a number above those of the shard's own segments, and at most that of a new one. */
  public static int firstNewSegment(Disk disk, Path shard) {
    return names(disk, shard).stream()
        .mapToInt(name -> Integer.parseInt(name.substring(PREFIX.length())))
        .min()
        .orElse(Integer.MAX_VALUE);
  }

  /** Durably removes the markers. Call it before the replaced segments are deleted. */
  public static void clear(Disk disk, Path shard) {
    for (var name : names(disk, shard)) {
      disk.delete(shard.resolve(name));
      disk.forceFolder(shard);
    }
  }

  private static List<String> names(Disk disk, Path shard) {
    return disk.listIfExists(shard).stream().filter(name -> NAME.matcher(name).matches()).toList();
  }
}
