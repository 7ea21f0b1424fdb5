package io.sampo.storage.shard;

import java.nio.file.Path;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A point-in-time copy of a shard as hard links. The content up to the given lengths is immutable.
 * The requester must delete the directory.
 *
 * @param lengths valid bytes per file, by path relative to {@code folder} with {@code /}
 *     separators; bytes beyond them belong to later writes
 */
public record ShardSnapshotFiles(Path folder, SortedMap<String, Long> lengths) {
  public ShardSnapshotFiles {
    lengths = Collections.unmodifiableSortedMap(new TreeMap<>(lengths));
  }

  /** Returns the path of the manifest, which lists the other files. */
  public Path manifest() {
    return folder.resolve("manifest.json");
  }
}
