package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.snapshot.SnapshotHeader;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.snapshot.BadSnapshotException;
import io.sampo.storage.snapshot.SnapshotReader;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A Sampo snapshot that was extracted and validated outside of a running server.
 *
 * @param aliases present only for a full snapshot
 */
public record ExtractedSnapshot(List<Entry> collections, Optional<Map<String, String>> aliases) {
  /**
   * A collection of the snapshot.
   *
   * @param shards the folder of each shard that the snapshot contains
   */
  public record Entry(SnapshotHeader.Content content, Map<Integer, Path> shards) {}

  /** Extracts an archive into a folder that does not exist yet. Blocks. */
  public static ExtractedSnapshot extract(InputStream archive, Path folder)
      throws BadSnapshotException {
    var reader = new SnapshotReader(archive, Reservation.UNLIMITED);
    var header = SnapshotHeader.read(reader.first(SnapshotHeader.NAME));
    if (header.kind() == SnapshotHeader.Kind.PARTIAL) {
      throw new BadSnapshotException("it is a partial snapshot, which lacks files");
    }
    if (header.collections().stream().anyMatch(SnapshotHeader.Content::foreignPoints)) {
      throw new BadSnapshotException(
          "it was taken during a resharding; restore it on a server, and import from there");
    }
    reader.extract(folder);
    var entries = new ArrayList<Entry>();
    for (var content : header.collections()) {
      int position = entries.size();
      new ExtractedShardsDirectory(folder, Reservation.UNLIMITED)
          .validate(List.of(new RestorePlan(content.name(), content, position, content.shards())));
      var shards = new TreeMap<Integer, Path>();
      content
          .shards()
          .forEach(id -> shards.put(id, folder.resolve(SnapshotHeader.folder(position, id))));
      entries.add(new Entry(content, shards));
    }
    return new ExtractedSnapshot(
        entries,
        Optional.of(header.aliases()).filter(_ -> header.kind() == SnapshotHeader.Kind.NODE));
  }
}
