package io.sampo.storage.salvage;

import io.sampo.storage.io.Disk;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.segment.Manifest;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.field.FieldWriteTimestamps;
import io.sampo.storage.segment.row.RowMetadataFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a segment whose files may be damaged. The formats are those of {@link
 * RowMetadataFile} and {@link io.sampo.storage.segment.row.DeletedRows}. Not thread-safe.
 */
final class SegmentRemains implements AutoCloseable {
  private static final int DELETION_BYTES = 16;

  /** A row whose id is readable. */
  record Row(SegmentRemains segment, int number, PointId id, ByteBuffer fields) {
    long operation() {
      return fields.getLong(16);
    }

    Stamp stamp() {
      return new Stamp(
          new PeerId(fields.getLong(40)),
          fields.getInt(60),
          fields.getLong(32),
          fields.getLong(24));
    }

    boolean hasVector(int slot) {
      return (fields.get(64 + (slot + 1) / Byte.SIZE) >>> ((slot + 1) % Byte.SIZE) & 1) != 0;
    }

    boolean isDeleted() {
      return segment.deleted.get(number);
    }

    /** Returns the operation that wrote the row, or its last known payload. */
    long version() {
      return segment.payloadOf(this).operation();
    }
  }

  private final Disk disk;
  private final Path folder;
  private final Manifest.SegmentEntry entry;
  private final Inventory inventory;
  private final boolean hasTombstones;
  private final int strideBytes;
  private final Map<String, DamagedFile> files = new HashMap<>();
  private final BitSet deleted = new BitSet();
  private int rowCount;

  /** The readable rows in the order of their ids, or {@code null} if that is their own order. */
  private int @Nullable [] order;

  private @Nullable UpdateRemains updates;
  private int lostDeletions;
  private int unnamedRows;

  SegmentRemains(Disk disk, Path shard, Inventory inventory, Manifest.SegmentEntry entry) {
    this.disk = disk;
    this.entry = entry;
    this.inventory = inventory;
    folder = SegmentFiles.folder(shard, entry.number());
    hasTombstones = inventory.manifest().tombstones().contains(entry);
    strideBytes = RowMetadataFile.strideBytes(entry.vectors().size());
  }

  /** Verifies and reads the rows and the deletions. */
  void load() {
    rowCount = count(SegmentFiles.ROWS, strideBytes);
    loadDeletions();

    PointId last = null;
    boolean isSorted = true;
    for (int number = 0; number < rowCount; number++) {
      var row = row(number);
      if (row != null) {
        isSorted &= last == null || last.compareTo(row.id()) <= 0;
        last = row.id();
      } else if (!deleted.get(number)) {
        unnamedRows++;
      }
    }
    if (!isSorted) {
      record Key(PointId id, int number) {}
      order =
          rows()
              .map(row -> new Key(row.id(), row.number()))
              .sorted(Comparator.comparing(Key::id))
              .mapToInt(Key::number)
              .toArray();
    }
  }

  private void loadDeletions() {
    var log = verified(SegmentFiles.DELETED);
    int count = count(SegmentFiles.DELETED, DELETION_BYTES);
    for (int index = 0; index < count; index++) {
      long offsetBytes = (long) index * DELETION_BYTES;
      int row = log.read(offsetBytes, Integer.BYTES).getInt();
      if (log.integrity(offsetBytes, DELETION_BYTES) != Integrity.VERIFIED
          || row < 0
          || row >= rowCount) {
        lostDeletions++;
      } else {
        deleted.set(row);
      }
    }
  }

  private UpdateRemains updates() {
    if (updates == null) {
      updates =
          new UpdateRemains(
              verified(SegmentFiles.UPDATES),
              count(SegmentFiles.UPDATES, UpdateRemains.RECORD_BYTES),
              new PayloadRemains(file(SegmentFiles.UPDATED_PAYLOADS)),
              entry.files().extent(SegmentFiles.UPDATED_PAYLOADS).lengthBytes(),
              rowCount);
    }
    return updates;
  }

  private int count(String name, int recordBytes) {
    long bytes =
        inventory.isListed()
            ? entry.files().extent(name).lengthBytes()
            : verified(name).usedBytes();
    return Math.toIntExact(Math.ceilDiv(bytes, recordBytes));
  }

  private DamagedFile file(String name) {
    return files.computeIfAbsent(name, _ -> new DamagedFile(disk, folder.resolve(name)));
  }

  private DamagedFile verified(String name) {
    if (!files.containsKey(name)) {
      if (inventory.isListed()) {
        file(name).verify(entry.files().extent(name));
      } else {
        file(name).verifyUnlisted();
      }
    }
    return file(name);
  }

  /** Returns the rows whose ids are readable, deleted ones too, in the order of their ids. */
  Stream<Row> rows() {
    return (order == null ? IntStream.range(0, rowCount) : Arrays.stream(order))
        .mapToObj(this::row)
        .filter(Objects::nonNull);
  }

  private @Nullable Row row(int number) {
    if (integrity(number) == Integrity.DAMAGED) {
      return null;
    }
    var fields = verified(SegmentFiles.ROWS).read((long) number * strideBytes, strideBytes);
    PointId id =
        (fields.get(64) & 1) == 0
            ? new PointId.Num(fields.getLong(8))
            : new PointId.Uuid(fields.getLong(0), fields.getLong(8));
    return new Row(this, number, id, fields);
  }

  private Integrity integrity(int row) {
    return verified(SegmentFiles.ROWS).integrity((long) row * strideBytes, strideBytes);
  }

  private UpdateRemains.Version payloadOf(Row row) {
    return updates()
        .find(row.number())
        .orElseGet(() ->
            new UpdateRemains.Version(
                new PayloadRemains(file(SegmentFiles.PAYLOADS)),
                row.fields().getLong(48),
                row.fields().getInt(56),
                row.operation()));
  }

  boolean hasLostDeletions() {
    return lostDeletions > 0;
  }

  /** Records that a later row has replaced this one, which accounts for one lost deletion. */
  void supersede(Row row) {
    deleted.set(row.number());
    lostDeletions = Math.max(0, lostDeletions - 1);
  }

  /** Lost tombstones are no holes, because the rows that they deleted are marked as well. */
  Holes holes() {
    if (hasTombstones) {
      return Holes.NONE;
    }
    boolean hasVerifiedIds =
        IntStream.range(0, rowCount).noneMatch(row -> integrity(row) == Integrity.UNVERIFIED);
    return new Holes(unnamedRows, (long) lostDeletions + updates().lostCount(), hasVerifiedIds);
  }

  /** Reads a row that is not marked as deleted. Returns empty for a damaged tombstone. */
  Optional<Remnant> read(Row row) {
    return Optional.of(remnant(row)).filter(remnant -> !hasTombstones || remnant.isTombstone());
  }

  private Remnant remnant(Row row) {
    boolean isExact = lostDeletions == 0 && integrity(row.number()) == Integrity.VERIFIED;
    var stored = payloadOf(row);
    var content = stored.read();
    if (content == null) {
      boolean isPlain = !stored.hasFieldTimestamps() && !updates().mayHaveChanged(row.number());
      return withoutContent(row, PointWriteTimestamps.put(row.stamp()), isExact && isPlain);
    }
    var fields =
        FieldWriteTimestamps.decode(
            row.stamp(), !hasTombstones, content.fieldTimestamps(), inventory.manifest().schema());
    var vectors = new LinkedHashMap<>(fields.vectors());
    var integrity = integrity(row.number()).worst(readVectors(row, vectors));
    var point = new ReplicatedPoint(row.id(), fields.stamps(), content.payload(), vectors);
    boolean isLast =
        lostDeletions == 0
            && !updates().mayHaveChanged(row.number(), point, inventory.manifest().schema());
    return switch (integrity) {
      case VERIFIED -> new Remnant(isLast ? Remnant.Kind.INTACT : Remnant.Kind.DOUBTFUL, point);
      case UNVERIFIED ->
          isLast ? new Remnant(Remnant.Kind.UNVERIFIED, point) : Remnant.idOnly(row.id());
      case DAMAGED -> withoutContent(row, fields.stamps(), isExact && isLast);
    };
  }

  private static Remnant withoutContent(Row row, PointWriteTimestamps stamps, boolean isExact) {
    return isExact
        ? new Remnant(Remnant.Kind.STAMPS_ONLY, ReplicatedPoint.of(row.id(), stamps))
        : Remnant.idOnly(row.id());
  }

  private Integrity readVectors(Row row, Map<String, VectorValue> into) {
    var integrity = inventory.knowsVectors() ? Integrity.VERIFIED : Integrity.UNVERIFIED;
    for (int slot = 0; slot < entry.vectors().size(); slot++) {
      var field = inventory.manifest().schema().find(entry.vectors().get(slot).number());
      if (field != null && row.hasVector(slot)) {
        integrity =
            integrity.worst(new VectorRemains(field, this::verified).read(row.number(), into));
      }
    }
    return integrity;
  }

  @Override
  public void close() {
    files.values().forEach(DamagedFile::close);
  }
}
