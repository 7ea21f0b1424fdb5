package io.sampo.cluster.data.upkeep;

import io.sampo.cluster.api.upkeep.Issue;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The folders that this peer keeps, and that the operator has not acknowledged. Thread-safe. */
public final class KeptFiles {
  /** The most folders that are listed. The others appear as those are dealt with. */
  private static final int MAX_FOLDERS = 100;

  private final Supplier<Map<String, String>> reasons;
  private final Set<String> acknowledged = new HashSet<>();

  /** Creates the list; {@code reasons} returns why each folder is kept at present. */
  public KeptFiles(Supplier<Map<String, String>> reasons) {
    this.reasons = reasons;
  }

  synchronized List<Issue.KeptFiles> list(Instant now) {
    var kept = reasons.get();
    acknowledged.retainAll(kept.keySet());
    return kept.entrySet().stream()
        .filter(folder -> !acknowledged.contains(folder.getKey()))
        .limit(MAX_FOLDERS)
        .map(folder -> new Issue.KeptFiles(folder.getKey(), folder.getValue(), now))
        .toList();
  }

  synchronized void clear() {
    acknowledged.addAll(reasons.get().keySet());
  }
}
