package io.sampo.cluster.backup.store;

import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.storage.model.PeerId;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.UUID;

/**
 * Generates the folder and file names of snapshots.
 *
 * @param shared true if other peers use the same store, in which case every name includes the peer
 *     id
 */
public record SnapshotNames(PeerId self, boolean shared) {
  public static final String SUFFIX = ".snapshot";

  /** Maximum length of a collection name within a file name. A longer name is hashed. */
  private static final int MAX_NAME_BYTES = 200;

  /** The 255-byte file name limit, minus the suffix of the temporary checksum file. */
  private static final int MAX_FILE_NAME_BYTES = 255 - ".checksum.new".length();

  private static final DateTimeFormatter SECOND =
      DateTimeFormatter.ofPattern("yyyy-MM-dd-HH-mm-ss", Locale.ROOT);

  public static String folder(SnapshotScope scope) {
    return switch (scope) {
      case SnapshotScope.OfCollection(var collection) -> shortened(collection);
      case SnapshotScope.OfShard(var collection, var shard) ->
          shortened(collection) + "/shards/" + shard;
      case SnapshotScope.OfNode() -> "";
    };
  }

  public String name(SnapshotScope scope, LocalDateTime time) {
    var own = shared ? self + "-" : "";
    var end = SECOND.format(time) + SUFFIX;
    return switch (scope) {
      case SnapshotScope.OfCollection(var collection) -> fitted(collection, "-" + self + "-" + end);
      case SnapshotScope.OfShard(var collection, var shard) ->
          fitted(collection, "-shard-" + shard + "-" + own + end);
      case SnapshotScope.OfNode() -> "full-snapshot-" + own + end;
    };
  }

  private static String fitted(String collection, String end) {
    var name = shortened(collection) + end;
    return name.getBytes(StandardCharsets.UTF_8).length > MAX_FILE_NAME_BYTES
        ? hashed(collection) + end
        : name;
  }

  /** Returns the collection name, or its hash if it is too long for a file name. */
  private static String shortened(String collection) {
    return collection.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
        ? hashed(collection)
        : collection;
  }

  private static String hashed(String collection) {
    return UUID.nameUUIDFromBytes(collection.getBytes(StandardCharsets.UTF_8)).toString();
  }
}
