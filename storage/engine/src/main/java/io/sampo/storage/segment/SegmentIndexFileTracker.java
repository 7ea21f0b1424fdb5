package io.sampo.storage.segment;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.FileLengthAndChecksums;
import io.sampo.storage.memory.PageCacheControl;
import io.sampo.storage.schema.Memory;
import io.sampo.storage.segment.SegmentFiles.SegmentIo;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a segment's id index and payload index files: which ones the manifest lists, their page
 * cache modes, and which ones await deletion. One thread changes the set at a time; any thread may
 * read it.
 */
final class SegmentIndexFileTracker {
  private final Map<String, AppendFile> files = new ConcurrentHashMap<>();
  private final Map<String, Memory> modes = new ConcurrentHashMap<>();
  private final Map<String, AppendFile> obsolete = new ConcurrentHashMap<>();

  /**
   * Names of all files opened so far. A new file must not reuse one, because a pending flush may
   * still delete the file of that name.
   */
  private final Set<String> openedNames = new HashSet<>();

  private int nextNumber;

  Map<String, AppendFile> all() {
    return new TreeMap<>(files);
  }

  @Nullable AppendFile get(String name) {
    return files.get(name);
  }

  /** Returns a payload index file name that has not been used since the segment was opened. */
  String newName() {
    String name;
    do {
      name = SegmentIndexFiles.PREFIX + nextNumber++;
    } while (openedNames.contains(name));
    return name;
  }

  /**
   * Memory-maps an index file that the manifest lists. Read-ahead is disabled, so that parsing the
   * file reads only one page.
   */
  void open(SegmentIo place, String name, FileLengthAndChecksums extent) {
    var file =
        AppendFile.openSealed(place.disk(), place.file(name), IndexFileWriter.CHUNK_BYTES, extent);
    openedNames.add(name);
    files.put(name, file);
    setMode(name, Memory.COLD, () -> false);
  }

  void add(String name, AppendFile file) {
    files.put(name, file);
  }

  /**
   * Excludes a file from future manifests. The file stays on disk as long as an earlier manifest
   * may list it.
   */
  void remove(String name) {
    resetMode(name);
    var file = files.remove(name);
    if (file != null) {
      obsolete.put(name, file);
    }
  }

  /** Excludes a file from future manifests, and leaves its deletion to the caller. */
  void forget(String name) {
    resetMode(name);
    files.remove(name);
  }

  Set<String> obsolete() {
    return Set.copyOf(obsolete.keySet());
  }

  void deleteObsolete(SegmentIo place, String name) {
    place.disk().delete(place.file(name));
    var file = obsolete.remove(name);
    if (file != null) {
      place.retire(file.whole());
    }
  }

  boolean hasMode(String name, Memory mode) {
    return !files.containsKey(name) || modes.get(name) == mode;
  }

  /** Sets a file's page cache mode: cold (no read-ahead), cached (preloaded) or pinned in RAM. */
  void setMode(String name, Memory mode, BooleanSupplier cancelled) {
    var file = files.get(name);
    if (file == null || modes.get(name) == mode) {
      return;
    }
    modes.remove(name);
    PageCacheControl.reset(file.whole());
    switch (mode) {
      case COLD -> PageCacheControl.cool(file.whole());
      case CACHED -> PageCacheControl.warm(file.whole(), cancelled);
      case PINNED -> PageCacheControl.pin(file.whole(), cancelled);
    }
    if (!cancelled.getAsBoolean()) {
      modes.put(name, mode);
    }
  }

  /** Unlocks all files from RAM and restores their read-ahead. */
  void resetModes() {
    files.keySet().forEach(this::resetMode);
  }

  private void resetMode(String name) {
    var file = files.get(name);
    modes.remove(name);
    if (file != null) {
      PageCacheControl.reset(file.whole());
    }
  }
}
