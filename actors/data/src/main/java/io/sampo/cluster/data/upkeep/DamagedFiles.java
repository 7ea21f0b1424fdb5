package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.storage.io.StorageFailure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * The damaged files that this peer has found lately. They stay listed after their repair, which may
 * take under a second, so that an operator learns of the failing disk. Thread-safe.
 */
public final class DamagedFiles {
  static final Duration RETENTION = Duration.ofHours(1);

  /** The most files that are listed. The log has all. */
  static final int MAX_FILES = 100;

  private final InstantSource clock;
  private final SequencedMap<String, Issue.DamagedFile> byFile = new LinkedHashMap<>();

  public DamagedFiles(InstantSource clock) {
    this.clock = clock;
  }

  public synchronized void add(StorageFailure damage) {
    var file = damage.file().toString();
    byFile.putLast(file, new Issue.DamagedFile(file, damage.describe(), clock.instant()));
    if (byFile.size() > MAX_FILES) {
      byFile.pollFirstEntry();
    }
  }

  synchronized List<Issue.DamagedFile> list() {
    var oldest = clock.instant().minus(RETENTION);
    byFile.values().removeIf(issue -> issue.seen().isBefore(oldest));
    return List.copyOf(byFile.values());
  }

  synchronized void clear() {
    byFile.clear();
  }
}
