package io.sampo.cluster.backup.incremental;

import io.sampo.cluster.backup.store.SnapshotStore.StoredFile;
import io.sampo.storage.snapshot.BadSnapshotException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the backups that archives have taken, and those among them that are damaged. It also knows
 * which objects the backups have verified. Descriptors do not change, so it reads each one once.
 * All collections share one listing of the data files. Thread-safe; methods block.
 */
public final class BaseIndex {
  private final BackupRepository repository;

  /** The descriptors of the last listing. */
  private Map<StoredFile, Entry> entries = Map.of();

  private @Nullable Inventory inventory;

  /** What a descriptor says, in eight bytes per file of a base, and eight per object. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Entry(
      @Nullable UUID archive, long[] files, long[] verifiedTags, boolean isReadable) {}

  /** The backups that the store had in a period, with their damage. */
  private record Inventory(long period, Map<String, Optional<BaseDamage>> backups) {}

  BaseIndex(BackupRepository repository) {
    this.repository = repository;
  }

  /** Returns the names of a collection's valid bases, with the times of their files. */
  public synchronized Map<String, Instant> basesOf(UUID collection) {
    list(Set.of());
    return entries.entrySet().stream()
        .filter(entry -> collection.equals(entry.getValue().archive()))
        .map(Map.Entry::getKey)
        .collect(Collectors.toMap(BackupRepository::nameOf, StoredFile::written));
  }

  /**
   * Returns why a base cannot be restored. The store is examined once for all calls with the same
   * {@code period}, unless {@link #invalidate} is called.
   */
  public synchronized Optional<BaseDamage> damageOf(String base, long period) {
    if (inventory == null || inventory.period() != period) {
      inventory = new Inventory(period, examine());
    }
    return Objects.requireNonNullElseGet(
        inventory.backups().get(base),
        () ->
            repository.find(base).isPresent()
                ? Optional.empty()
                : damage(base, "is missing", false));
  }

  /**
   * Returns those of the tags that are in no descriptor's {@link BackupDescriptor#verifiedTags}.
   */
  synchronized Set<Long> unverified(Collection<Long> tags) {
    var unknown = new HashSet<>(tags);
    removeVerified(unknown);
    if (!unknown.isEmpty()) {
      list(Set.of());
      removeVerified(unknown);
    }
    return unknown;
  }

  private void removeVerified(Set<Long> tags) {
    entries.values().forEach(entry -> Arrays.stream(entry.verifiedTags()).forEach(tags::remove));
  }

  /** Makes the next {@link #damageOf} examine the store. */
  public synchronized void invalidate() {
    inventory = null;
  }

  private Map<String, Optional<BaseDamage>> examine() {
    var times = repository.damageTimes();
    var marked = times.keySet();
    // In this order, because a backup is published after its files.
    list(marked);
    long[] stored =
        repository.dataFiles(BackupDescriptor.SHARED_POOL).stream()
            // A marker may outlast the replacement of its file.
            .filter(
                file -> file.written().isAfter(times.getOrDefault(file.shortName(), Instant.MIN)))
            .mapToLong(file -> fingerprint(file.shortName(), file.sizeBytes()))
            .sorted()
            .toArray();
    var backups = new HashMap<String, Optional<BaseDamage>>();
    entries.forEach((file, entry) -> {
      var name = BackupRepository.nameOf(file);
      backups.put(name, damage(name, entry, marked, stored));
    });
    return backups;
  }

  private static Optional<BaseDamage> damage(
      String name, Entry entry, Set<String> marked, long[] stored) {
    if (!entry.isReadable()) {
      return damage(name, "cannot be read", true);
    }
    if (marked.contains(name)) {
      return damage(name, "has a damaged shard", false);
    }
    return Arrays.stream(entry.files()).allMatch(file -> Arrays.binarySearch(stored, file) >= 0)
        ? Optional.empty()
        : damage(name, "has a missing or damaged file", false);
  }

  private static Optional<BaseDamage> damage(String name, String problem, boolean isUnreadable) {
    return Optional.of(new BaseDamage("base backup " + name + " " + problem, isUnreadable));
  }

  /** Lists the descriptors, and reads the new ones and those that are suspect. */
  private void list(Set<String> suspect) {
    var listed = new HashMap<StoredFile, Entry>();
    for (var file : repository.descriptors(BackupRepository.ROOT)) {
      var known = suspect.contains(BackupRepository.nameOf(file)) ? null : entries.get(file);
      Optional.ofNullable(known).or(() -> read(file)).ifPresent(entry -> listed.put(file, entry));
    }
    entries = listed;
  }

  private Optional<Entry> read(StoredFile file) {
    try {
      var descriptor = repository.read(file).orElse(null);
      if (descriptor == null) {
        return Optional.empty();
      }
      var archive = descriptor.origin() == null ? null : descriptor.origin().archive();
      long[] files =
          archive == null
              ? new long[0]
              : descriptor.files().stream()
                  .mapToLong(one -> fingerprint(one.key(), one.extent().lengthBytes()))
                  .toArray();
      long[] tags = descriptor.verifiedTags().stream().mapToLong(Long::longValue).toArray();
      return Optional.of(new Entry(archive, files, tags, true));
    } catch (BadSnapshotException _) {
      return Optional.of(new Entry(null, new long[0], new long[0], false));
    }
  }

  private static long fingerprint(String key, long sizeBytes) {
    return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits()
        + sizeBytes;
  }
}
