package io.sampo.storage.schema;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Tells a collection's vectors from deleted ones of the same names. All numbers are catalog
 * indexes, so they mean nothing in another collection.
 *
 * @param version the last creation or deletion of a vector; 0 if there was none since all peers run
 *     0.4.0 or later
 * @param lastDrop the last deletion, or 0
 * @param created the creation of each vector that was added with a version
 */
public record VectorVersions(long version, long lastDrop, Map<String, Long> created) {
  public static final VectorVersions NONE = new VectorVersions(0, 0, Map.of());

  /** Precedes every change, but unlike {@link #NONE} lets shards compare their vectors. */
  public static final VectorVersions INITIAL = new VectorVersions(1, 0, Map.of());

  public VectorVersions {
    created = Collections.unmodifiableMap(new TreeMap<>(created));
  }

  /** Returns true if a change has been recorded. */
  public boolean hasChanges() {
    return version > INITIAL.version;
  }

  /** Returns the version that created a vector, or 0 if it predates all versions. */
  public long createdAt(String name) {
    return created.getOrDefault(name, 0L);
  }

  /** Returns the versions after a change from one set of vectors to another. */
  public VectorVersions after(
      Map<String, VectorShape> before, Map<String, VectorShape> after, long index) {
    if (before.equals(after)) {
      return this;
    }
    var next = new HashMap<>(created);
    next.keySet().retainAll(after.keySet());
    after.forEach((name, shape) -> {
      if (!shape.equals(before.get(name))) {
        next.put(name, index);
      }
    });
    boolean drops = !after.entrySet().containsAll(before.entrySet());
    return new VectorVersions(index, drops ? index : lastDrop, next);
  }

  /**
   * Returns the vectors that were created after a version, if any vector was also deleted since.
   * Values that were written under that version may belong to deleted vectors of these names.
   */
  public Set<String> recreatedAfter(long earlier) {
    return lastDrop <= earlier
        ? Set.of()
        : created.keySet().stream()
            .filter(name -> createdAt(name) > earlier)
            .collect(Collectors.toSet());
  }
}
