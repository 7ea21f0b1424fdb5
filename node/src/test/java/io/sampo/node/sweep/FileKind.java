package io.sampo.node.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The kinds of stored files. A pattern matches the path below a peer's working folder, in which a
 * shard's folder reads {@code shard}, and a segment's {@code sealed}, {@code growing} or {@code
 * tombstones}.
 */
enum FileKind {
  SEALED_ROWS(Part.POINTS, Size.LARGE, "sealed/rows"),
  SEALED_PAYLOADS(Part.POINTS, Size.LARGE, "sealed/payloads"),
  SEALED_VECTORS(Part.POINTS, Size.LARGE, "sealed/vectors-\\d+"),
  SEALED_ENDS(Part.POINTS, Size.LARGE, "sealed/ends-\\d+"),
  GROWING_ROWS(Part.POINTS, Size.LARGE, "growing/rows"),
  GROWING_PAYLOADS(Part.POINTS, Size.LARGE, "growing/payloads"),
  GROWING_VECTORS(Part.POINTS, Size.LARGE, "growing/vectors-\\d+"),
  GROWING_ENDS(Part.POINTS, Size.SECTOR, "growing/ends-\\d+"),
  TOMBSTONES(Part.SHARD, Size.LARGE, "tombstones/(rows|payloads)"),
  DELETED(Part.SHARD, Size.SECTOR, "\\w+/deleted"),
  UPDATES(Part.SHARD, Size.SECTOR, "\\w+/updates"),
  UPDATED_PAYLOADS(Part.SHARD, Size.LARGE, "\\w+/updated-payloads"),
  UPDATED_KEYS(Part.SHARD, Size.SECTOR, "\\w+/updated-keys"),
  MANIFEST(Part.SHARD, Size.LARGE, "shard/manifest.json"),

  IDS(Part.DERIVED, Size.LARGE, "\\w+/ids"),
  PAYLOAD_INDEX(Part.DERIVED, Size.LARGE, "\\w+/index-\\d+"),
  GRAPH(Part.DERIVED, Size.LARGE, "\\w+/(graph|groups)-\\d+-v2"),
  MEANS(Part.DERIVED, Size.LARGE, "\\w+/means-\\d+"),
  QUANTIZED(Part.DERIVED, Size.LARGE, "\\w+/quantized-\\d+"),
  POSTINGS(Part.DERIVED, Size.LARGE, "\\w+/postings-\\d+"),
  SECTOR_CHECKSUMS(Part.DERIVED, Size.SECTOR, "\\w+/crc-.*"),
  COPY_RECORD(Part.DERIVED, Size.SECTOR, "shard/copy"),
  SUMMARY(Part.DERIVED, Size.SECTOR, "shard/summary"),

  RAFT_LOG(Part.CONSENSUS, Size.LARGE, "storage/raft/(native|java)/\\d+.log"),
  RAFT_TABLE(Part.CONSENSUS, Size.LARGE, "storage/raft/(native|java)/\\d+.(sst|ldb)"),
  RAFT_MANIFEST(Part.CONSENSUS, Size.SECTOR, "storage/raft/(native|java)/MANIFEST-\\d+"),
  RAFT_CURRENT(Part.CONSENSUS, Size.SECTOR, "storage/raft/(native|java)/CURRENT"),
  RAFT_MIRROR(Part.CONSENSUS, Size.LARGE, "storage/raft/mirror"),
  RAFT_WITNESS(Part.CONSENSUS, Size.LARGE, "storage/raft/witness"),
  WAL(Part.JOURNAL, Size.LARGE, "storage/journal/\\d+.log"),
  WAL_INDEX_LOG(Part.JOURNAL, Size.SECTOR, "storage/journal/index-java/\\d+.log"),
  WAL_INDEX_TABLE(Part.JOURNAL, Size.LARGE, "storage/journal/index-java/\\d+.ldb"),
  WAL_INDEX_MANIFEST(Part.JOURNAL, Size.SECTOR, "storage/journal/index-java/MANIFEST-\\d+"),
  WAL_INDEX_CURRENT(Part.JOURNAL, Size.SECTOR, "storage/journal/index-java/CURRENT"),
  PEER_ID(Part.NODE, Size.SECTOR, "storage/peer_id"),
  MEMBERS(Part.NODE, Size.SECTOR, "storage/members"),
  PEER_PROTOCOLS(Part.NODE, Size.SECTOR, "storage/peer_protocols"),
  CLOCK_HISTORY(Part.NODE, Size.SECTOR, "storage/clock_history"),
  ERASURE_PROGRESS(Part.NODE, Size.SECTOR, "storage/erasure"),
  SCRUB_PROGRESS(Part.NODE, Size.SECTOR, "storage/scrub"),

  RECORD_TWIN(Part.NODE, Size.SECTOR, "storage/replicas/[^/]+"),

  LOCK(Part.NODE, Size.EMPTY, "storage/(.*/)?(.lock|lock|LOCK)"),
  /** Files that a node writes for operators, or to test its disk. */
  NOTE(
      Part.NODE,
      Size.SECTOR,
      ".*/((raft_state|config|replica_state|shard_key_mapping).json|LOG|LOG.old|.probe)"),

  BACKUP_DESCRIPTOR(Part.STORE, Size.LARGE, "snapshots/backups/[^/]+.json"),
  BACKUP_FILE(Part.STORE, Size.LARGE, "snapshots/backups/files/.*"),
  SNAPSHOT(Part.STORE, Size.LARGE, "snapshots/.*\\.snapshot"),
  SNAPSHOT_CHECKSUM(Part.STORE, Size.SECTOR, "snapshots/.*\\.snapshot.checksum"),
  ARCHIVE_RANGE(Part.STORE, Size.SECTOR, "snapshots/backups/archives/.*\\.json"),
  ARCHIVE_CHUNK(Part.STORE, Size.LARGE, "snapshots/backups/archives/.*\\.chunk");

  /** Temporary files, and the copies that a node has set aside. No live data depends on them. */
  private static final Pattern LEFTOVER =
      Pattern.compile(
          String.join(
              "|",
              ".*\\.(new|dbtmp)",
              "snapshots/(tmp|backups/damaged)/.*",
              "snapshots/.*\\.chunk.damaged",
              "shard/(damaged|installing-\\d+|incoming/.*)",
              "shard/(collection|incarnation)-.*|storage/arrivals/.*", // the markers of 0.6.0
              "storage/(disk_reserve|(deleted|frozen|replaced|resharded|salvaged)/.*)",
              "storage/raft[./](damaged|unfinished|discarded)/.*"));

  private static final Pattern IN_SHARD =
      Pattern.compile("storage/collections/[^/]+/\\d+/(segment-\\d+/)?(.*)");

  /** What a file belongs to. */
  enum Part {
    /** A shard's file with a record for each point. */
    POINTS,
    /** Another file that a shard needs. */
    SHARD,
    /** A shard's file that follows from its others, so its damage must cost no point. */
    DERIVED,
    CONSENSUS,
    JOURNAL,
    NODE,
    STORE;

    boolean isInShard() {
      return this == POINTS || this == SHARD || this == DERIVED;
    }
  }

  /** How much the sweep's files of a kind hold: nothing, about a sector at most, or more. */
  enum Size {
    EMPTY,
    SECTOR,
    LARGE
  }

  final Part part;
  final Size size;
  private final Pattern pattern;

  FileKind(Part part, Size size, String pattern) {
    this.part = part;
    this.size = size;
    this.pattern = Pattern.compile(pattern);
  }

  /** Returns true if enough peers of a layout have such files. */
  boolean existsIn(Damage.Layout layout) {
    return switch (layout) {
      case SINGLE -> this != PEER_PROTOCOLS;
      case ONE_PEER -> true;
      case TWO_PEERS -> this != ARCHIVE_RANGE && this != ARCHIVE_CHUNK;
    };
  }

  /** Returns the files of this kind below a folder, without empty ones if there are others. */
  List<Path> find(Path home, Path folder) throws IOException {
    var all = Folders.files(folder).stream().filter(file -> matches(describe(home, file))).toList();
    var filled = new ArrayList<Path>();
    for (var file : all) {
      if (size != Size.EMPTY && Folders.content(file).length > 0) {
        filled.add(file);
      }
    }
    return filled.isEmpty() ? all : filled;
  }

  /** Fails if a peer has a file of an unknown kind. */
  static void checkAllKnown(Path home) {
    for (var file : Folders.files(home)) {
      var path = describe(home, file);
      Violation.unless(
          LEFTOVER.matcher(path).matches()
              || Stream.of(values()).anyMatch(kind -> kind.matches(path)),
          "FileKind does not know %s",
          path);
    }
  }

  private boolean matches(String path) {
    return pattern.matcher(path).matches();
  }

  private static String describe(Path home, Path file) {
    var path = home.relativize(file).toString();
    var inShard = IN_SHARD.matcher(path);
    if (!inShard.matches()) {
      return path;
    }
    return (inShard.group(1) == null ? "shard" : segmentOf(file)) + "/" + inShard.group(2);
  }

  private static String segmentOf(Path file) {
    if (!Files.exists(file.resolveSibling("vectors-0"))) {
      return "tombstones";
    }
    return isSealed(file) ? "sealed" : "growing";
  }

  static boolean isSealed(Path file) {
    return Files.exists(file.resolveSibling("ids"));
  }
}
