package io.sampo.storage.qdrant.segment;

import io.sampo.storage.model.PointId;
import io.sampo.storage.qdrant.source.SourceFile;
import io.sampo.storage.qdrant.source.SourceFolder;
import io.sampo.storage.qdrant.source.UnreadableQdrantDataException;
import java.util.function.ObjIntConsumer;

/// Reads the mapping from point ids to rows. Each format has a file of 64-bit versions by row.
///
/// | Tracker | File | Content |
/// |---|---|---|
/// | Mutable | `mutable_id_tracker.mappings` | A log of links and deletions |
/// | Immutable | `id_tracker.mappings` | A count, then the id of each row |
/// | On disk | `id_tracker.e2i` | Sorted numbers, then sorted UUIDs, each with its row |
final class IdTracker {
  private static final String LOG = "mutable_id_tracker.mappings";
  private static final String LOG_VERSIONS = "mutable_id_tracker.versions";
  private static final String SORTED = "id_tracker.e2i";
  private static final long SORTED_MAGIC = 0x5144_5F45_3249_0001L;
  private static final int SORTED_HEADER_BYTES = 48;
  private static final int UUID_BYTES = 16;

  private IdTracker() {}

  /**
   * Returns true if the segment has an id tracker file. An empty segment has none, and neither does
   * one that stores its ids in RocksDB.
   */
  static boolean exists(SourceFolder segment) {
    return isSealed(segment) || segment.has(LOG);
  }

  private static boolean isSealed(SourceFolder segment) {
    return segment.names().stream().anyMatch(name -> name.startsWith("id_tracker."));
  }

  static void read(SourceFolder segment, PointIdMappingListener events) {
    if (!isSealed(segment)) {
      readLog(segment, events);
      return;
    }
    FormatVersion.rejectServerless(segment, "id_tracker.compact_versions");
    var versions = segment.file("id_tracker.versions");
    var deleted = segment.file("id_tracker.deleted");
    ObjIntConsumer<PointId> rows =
        (id, row) -> {
          if (deleted.bits(row, 1) == 0) {
            events.linked(id, row, version(versions, row));
          }
        };
    if (segment.has(SORTED)) {
      readSorted(segment.file(SORTED), rows);
    } else {
      readList(segment.file("id_tracker.mappings"), rows);
    }
  }

  /**
   * Reads the log of the mutable id tracker. Each record starts with a type and a point id, which
   * is a UUID for even types. Types 1 and 2 assign the id to the row given next. Types 3 and 4
   * delete the id, and types 5 and 6 delete it with a version.
   */
  private static void readLog(SourceFolder segment, PointIdMappingListener events) {
    var log = orEmpty(segment, LOG);
    var versions = orEmpty(segment, LOG_VERSIONS);
    long versionedRows = versions.size() / Long.BYTES;
    long rows = 0;
    for (long at = 0; at < log.size(); ) {
      int type = log.u8(at);
      boolean uuid = type % 2 == 0;
      int suffixBytes =
          switch (type) {
            case 1, 2 -> Integer.BYTES;
            case 3, 4 -> 0;
            case 5, 6 -> Long.BYTES;
            default -> throw log.damaged("a record has an unknown type");
          };
      long suffix = at + 1 + idBytes(uuid);
      if (!log.has(suffix, suffixBytes)) {
        log.require(!segment.isArchived(), "it is cut short");
        break; // torn by a crash, so the WAL still has the operation
      }
      var id = id(log, at + 1, uuid);
      if (type <= 2) {
        int row = row(log, suffix);
        rows = Math.max(rows, row + 1L);
        events.linked(
            id,
            row,
            row < versionedRows ? version(versions, row) : PointIdMappingListener.NO_VERSION);
      } else {
        events.deleted(id, Long.MAX_VALUE);
      }
      at = suffix + suffixBytes;
    }
    // Qdrant flushes this log before the versions, so it must cover every row that has a version.
    log.require(rows >= versionedRows, "it is cut short");
  }

  private static void readList(SourceFile list, ObjIntConsumer<PointId> rows) {
    long count = list.count(0);
    long at = Long.BYTES;
    for (long expected = 0; expected < count; expected++) {
      int type = list.u8(at);
      boolean uuid = type == 1;
      int row = row(list, at + 1 + idBytes(uuid));
      list.require(type <= 1 && row == expected, "a record is invalid");
      rows.accept(id(list, at + 1, uuid), row);
      at += 1 + idBytes(uuid) + Integer.BYTES;
    }
    list.require(at == list.size(), "its length differs from its count");
  }

  /**
   * Reads the on-disk id tracker: sorted integer ids, then sorted UUIDs. Skips the two block
   * indexes that precede them. All sections are aligned to 16 bytes.
   */
  private static void readSorted(SourceFile file, ObjIntConsumer<PointId> rows) {
    file.require(file.i64(0) == SORTED_MAGIC, "its header is invalid");
    long format = file.u32(8);
    if (format > 2) {
      throw UnreadableQdrantDataException.unsupported(file.path(), "the newer id format " + format);
    }
    long numbers = file.count(16);
    long uuids = file.count(24);
    long numbersPerBlock = file.u32(32);
    long uuidsPerBlock = file.u32(36);
    file.require(numbersPerBlock > 0 && uuidsPerBlock > 0, "its header is invalid");
    long at = aligned(SORTED_HEADER_BYTES + Math.ceilDiv(numbers, numbersPerBlock) * Long.BYTES);
    at += Math.ceilDiv(uuids, uuidsPerBlock) * UUID_BYTES;
    at = aligned(readRun(file, at, numbers, false, rows));
    at = readRun(file, at, uuids, true, rows);
    file.require(at == file.size(), "its length differs from its counts");
  }

  /**
   * Reads a sorted run of point ids with their rows, and returns its end offset. UUIDs are
   * little-endian in this format.
   */
  private static long readRun(
      SourceFile file, long from, long count, boolean uuid, ObjIntConsumer<PointId> rows) {
    PointId previous = null;
    long at = from;
    for (long i = 0; i < count; i++) {
      long low = file.i64(at);
      PointId id = uuid ? new PointId.Uuid(file.i64(at + Long.BYTES), low) : PointId.num(low);
      file.require(previous == null || previous.compareTo(id) < 0, "its ids are out of order");
      rows.accept(id, row(file, at + idBytes(uuid)));
      previous = id;
      at += idBytes(uuid) + Integer.BYTES;
    }
    return at;
  }

  private static long aligned(long offset) {
    return Math.ceilDiv(offset, UUID_BYTES) * UUID_BYTES;
  }

  private static int idBytes(boolean uuid) {
    return uuid ? UUID_BYTES : Long.BYTES;
  }

  /** Reads a little-endian number or a big-endian UUID. */
  private static PointId id(SourceFile file, long at, boolean uuid) {
    return uuid
        ? new PointId.Uuid(
            Long.reverseBytes(file.i64(at)), Long.reverseBytes(file.i64(at + Long.BYTES)))
        : PointId.num(file.i64(at));
  }

  private static int row(SourceFile file, long at) {
    long row = file.u32(at);
    file.require(row <= Integer.MAX_VALUE, "a row is out of range");
    return (int) row;
  }

  private static long version(SourceFile versions, int row) {
    long version = versions.i64((long) row * Long.BYTES);
    versions.require(version >= 0, "a version is out of range");
    return version;
  }

  private static SourceFile orEmpty(SourceFolder segment, String name) {
    return segment.find(name).orElseGet(() -> SourceFile.of(segment.pathOf(name), new byte[0]));
  }
}
