package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.cluster.data.hosting.ShardKeyMapping;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.PortableFileNames;
import io.sampo.storage.model.ShardKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the record of a copy from what releases before 0.7.0 stored instead. Thread-safe;
/// blocks.
///
/// | File or name | Tells |
/// |---|---|
/// | `collection-<id>` in the folder | Its collection. The first releases wrote none. |
/// | `incarnation-<n>` in the folder | Its incarnation, unless that is 0 |
/// | `arrivals/<name>` | A replica's last arrival |
/// | `arrivals/departed-<name>`, `arrivals/diverged-<name>`, `replaced/lossy-<name>` | Its reason |
/// | The name of the parent of a copy in `resharded/`, `replaced/` or `salvaged/` | All but its key |
///
/// Each name is a {@link NumberedName}.
final class LegacyMarkers {
  private static final String OWNER = "collection-";
  private static final String INCARNATION = "incarnation-";
  private static final Pattern INSIDE =
      Pattern.compile(OWNER + NumberedName.UUID_FORM + "|" + INCARNATION + "\\d{1,18}");
  private static final Pattern OUTSIDE = Pattern.compile("((?:departed|diverged|lossy)-)?(.*)");

  private final Disk disk;
  private final ShardFolders folders;
  private final Supplier<CatalogState> catalog;

  /** The markers outside the replicas' folders; null until they are listed. */
  private @Nullable Map<ReplicaId, List<Marker>> outside;

  private record Marker(Path file, String prefix, long number) {}

  LegacyMarkers(Disk disk, ShardFolders folders, Supplier<CatalogState> catalog) {
    this.disk = disk;
    this.folders = folders;
    this.catalog = catalog;
  }

  /** Returns true if an earlier release has named the collection of a folder. */
  boolean isMarked(Path folder) {
    return !values(folder, OWNER).isEmpty();
  }

  /** Returns empty if nothing names the copy's collection, or several are named. */
  Optional<CopyRecord> read(Path folder, Place place) {
    var name = NumberedName.parse(PortableFileNames.name(folder.resolveSibling("")));
    return switch (place) {
      case COLLECTIONS -> fromMarkers(folder, place).map(this::withOutsideMarkers);
      case ORPHANS, FORMER, DELETED -> fromMarkers(folder, place);
      case RESHARDED ->
          name.map(found ->
              record(folder, place, found.id().collection(), 0)
                  .withContent(ShardContent.ofNumber(found.number()))
                  .withReason(
                      Reason.RESHARDED, ShardContent.ofNumber(found.number()).incarnation()));
      case REPLACED, SALVAGED ->
          name.map(found ->
              record(folder, place, found.id().collection(), found.number())
                  .withReason(
                      place == Place.REPLACED ? Reason.REPLACED : Reason.SALVAGED, found.number()));
    };
  }

  /**
   * A folder that was copied over an older one has the markers of both. Those of a deleted
   * collection do not count, and its incarnations are from before its deletion.
   */
  private Optional<CopyRecord> fromMarkers(Path folder, Place place) {
    var owners = new ArrayList<>(values(folder, OWNER).stream().map(UUID::fromString).toList());
    if (owners.isEmpty() && place == Place.COLLECTIONS) {
      folders.collectionAt(folder, catalog.get()).ifPresent(entry -> owners.add(entry.uuid()));
    }
    long deletedAt = 0;
    for (var owner : List.copyOf(owners)) {
      var deletions =
          owners.size() > 1 ? Deletion.recordedIn(catalog.get(), owner) : List.<Deletion>of();
      if (!deletions.isEmpty() && deletions.getLast().coversCollection()) {
        owners.remove(owner);
        deletedAt = Math.max(deletedAt, deletions.getLast().index());
      }
    }
    long incarnation =
        values(folder, INCARNATION).stream().mapToLong(Long::parseLong).max().orElse(0);
    return owners.size() == 1
        ? Optional.of(
            record(folder, place, owners.getFirst(), incarnation > deletedAt ? incarnation : 0))
        : Optional.empty();
  }

  /** The catalog knows the keys of replicas, but a copy that is set aside may be older than it. */
  private CopyRecord record(Path folder, Place place, UUID collection, long incarnation) {
    var shard = ShardFolders.shardOf(folder);
    var key =
        catalog
            .get()
            .collection(collection)
            .filter(
                entry -> !entry.isKeyed() || (place == Place.COLLECTIONS && entry.hasShard(shard)))
            .map(entry -> CopyRecord.keyOf(entry, shard))
            .or(() -> ShardKeyMapping.keyOf(disk, folder).map(ShardKey::shown))
            .orElse(null);
    return new CopyRecord(null, collection, shard.value(), key, incarnation, 0, 0, Reason.NONE, 0);
  }

  private CopyRecord withOutsideMarkers(CopyRecord inside) {
    var record = inside;
    for (var marker : outside(inside.id())) {
      record =
          switch (marker.prefix()) {
            case "departed-" ->
                record
                    .withContent(ShardContent.ofNumber(marker.number()))
                    .withReason(Reason.DEPARTED, 0);
            case "diverged-" -> record.withReason(Reason.DIVERGED, 0);
            case "lossy-" -> record.withReason(Reason.LOSSY, marker.number());
            default -> record.withArrival(marker.number());
          };
    }
    return record;
  }

  long lastArrival(ReplicaId id) {
    return outside(id).stream()
        .filter(marker -> marker.prefix().isEmpty())
        .mapToLong(Marker::number)
        .max()
        .orElse(0);
  }

  /** Deletes the markers in a folder that has got its record. */
  void deleteInside(Path folder) {
    inside(folder).forEach(name -> disk.delete(folder.resolve(name)));
  }

  /** Deletes the other markers of a replica that has got its record, or whose files are gone. */
  synchronized void deleteOutside(ReplicaId id) {
    outside(id).forEach(marker -> disk.delete(marker.file()));
    Objects.requireNonNull(outside).remove(id);
  }

  private Stream<String> inside(Path folder) {
    return disk.listIfExists(folder).stream().filter(INSIDE.asMatchPredicate());
  }

  private List<String> values(Path folder, String prefix) {
    return inside(folder)
        .filter(name -> name.startsWith(prefix))
        .map(name -> name.substring(prefix.length()))
        .toList();
  }

  private synchronized List<Marker> outside(ReplicaId id) {
    if (outside == null) {
      var found = new HashMap<ReplicaId, List<Marker>>();
      collect(Place.REPLACED.in(folders), "lossy-", found);
      collect(folders.storage().resolve("arrivals"), "", found);
      outside = found;
    }
    return outside.getOrDefault(id, List.of());
  }

  private void collect(Path folder, String start, Map<ReplicaId, List<Marker>> found) {
    for (var file : disk.listIfExists(folder)) {
      var parts = OUTSIDE.matcher(file);
      if (file.startsWith(start) && parts.matches()) {
        var prefix = Objects.requireNonNullElse(parts.group(1), "");
        NumberedName.parse(parts.group(2))
            .ifPresent(name ->
                found
                    .computeIfAbsent(name.id(), _ -> new ArrayList<>())
                    .add(new Marker(folder.resolve(file), prefix, name.number())));
      }
    }
  }
}
