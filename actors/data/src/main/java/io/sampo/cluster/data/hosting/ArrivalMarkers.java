package io.sampo.cluster.data.hosting;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The empty files {@code arrivals/<collection id>-<shard>-<index>}, which name the last arrival of
 * each replica that this volume has seen. Markers of other kinds have a prefix. Any thread may
 * read, and one at a time may write.
 */
final class ArrivalMarkers {
  private final Disk disk;
  private final Path folder;
  private final String prefix;
  private final Map<ReplicaId, Long> indexes = new ConcurrentHashMap<>();

  /** Reads the markers of arrivals. */
  ArrivalMarkers(Disk disk, ShardFolders folders) {
    this(disk, folders, "");
  }

  private ArrivalMarkers(Disk disk, ShardFolders folders, String prefix) {
    this.prefix = prefix;
    this.disk = disk;
    folder = folders.storage().resolve("arrivals");
    if (disk.exists(folder)) {
      disk.list(folder).stream()
          .filter(name -> name.startsWith(prefix))
          .flatMap(name -> NumberedName.parse(name.substring(prefix.length())).stream())
          .forEach(name -> indexes.merge(name.id(), name.number(), Math::max));
    }
  }

  /** Reads the markers of diverged replicas, whose number is 1. */
  static ArrivalMarkers ofDivergence(Disk disk, ShardFolders folders) {
    return new ArrivalMarkers(disk, folders, "diverged-");
  }

  /** Reads the markers of a {@link DepartureTracker}. */
  static ArrivalMarkers ofDepartures(Disk disk, ShardFolders folders) {
    return new ArrivalMarkers(disk, folders, "departed-");
  }

  Set<ReplicaId> replicas() {
    return Set.copyOf(indexes.keySet());
  }

  /** Returns the catalog index of the replica's last arrival, or 0. */
  long get(ReplicaId id) {
    return indexes.getOrDefault(id, 0L);
  }

  /** Durably raises the replicas' markers to these indexes. */
  synchronized void raise(Map<ReplicaId, Long> arrivals) {
    var later = new HashMap<>(arrivals);
    later.entrySet().removeIf(arrival -> arrival.getValue() <= get(arrival.getKey()));
    if (later.isEmpty()) {
      return;
    }
    disk.createFolder(folder);
    later.forEach((id, index) -> {
      if (!disk.exists(file(id, index))) {
        disk.create(file(id, index)).close();
      }
    });
    disk.forceFolder(folder);
    later.forEach((id, index) -> {
      disk.delete(file(id, get(id)));
      indexes.put(id, index);
    });
  }

  synchronized void delete(ReplicaId id) {
    var index = indexes.remove(id);
    if (index != null) {
      disk.delete(file(id, index));
    }
  }

  private Path file(ReplicaId id, long index) {
    return folder.resolve(prefix + new NumberedName(id, index));
  }
}
