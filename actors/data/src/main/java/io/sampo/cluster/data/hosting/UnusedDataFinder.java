package io.sampo.cluster.data.hosting;

import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.shard.actor.LocalReplicaAssignment;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Lists the shard files that this peer keeps although it does not serve them. */
public final class UnusedDataFinder {
  /** Bounds each kind in a report. The others appear as those listed are dealt with. */
  private static final int MAX_LISTED = 100;

  private UnusedDataFinder() {}

  /** Reads the storage folder, and blocks. */
  public static List<UnusedData> find(
      ShardFolders folders, CatalogState state, List<LocalReplicaAssignment> dropped) {
    var replicas =
        dropped.stream()
            .flatMap(replica ->
                state.collection(replica.id().collection()).stream()
                    .map(entry ->
                        new UnusedData(
                            UnusedData.DROPPED,
                            path(replica.folder()),
                            entry.name(),
                            replica.id().shard().value())));
    var orphans =
        ShardFolders.subfolders(folders.orphans()).stream()
            .filter(folder -> !ShardFolders.shardsIn(folder).isEmpty())
            .map(folder ->
                new UnusedData(
                    UnusedData.ORPHAN, path(folder), ShardFolders.collectionIn(folder), null));
    var salvaged =
        ShardFolders.subfolders(folders.salvaged()).stream()
            .map(folder ->
                new UnusedData(
                    UnusedData.SALVAGED, path(folder), ShardFolders.collectionIn(folder), null));
    var former =
        ShardFolders.subfolders(folders.storage().resolve("former")).stream()
            .map(folder -> new UnusedData(UnusedData.FORMER, path(folder), null, null));
    return Stream.of(replicas, orphans, salvaged, former)
        .flatMap(kind -> kind.limit(MAX_LISTED))
        .toList();
  }

  private static String path(Path folder) {
    return folder.toAbsolutePath().normalize().toString();
  }
}
