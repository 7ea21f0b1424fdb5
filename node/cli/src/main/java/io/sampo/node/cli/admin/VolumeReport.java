package io.sampo.node.cli.admin;

import io.sampo.cluster.control.metadata.MembershipStore;
import io.sampo.cluster.control.metadata.PeerRemovedMarkerFile;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.keyvalue.LevelDbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * What a storage folder says about its peer.
 *
 * @param position the catalog index, which is comparable between the members of one cluster
 * @param ancestors the clusters whose metadata this one continues, the latest first
 * @param peers the members' URIs by peer id
 * @param detached true if it has run standalone, and can go back to its first ancestor
 */
public record VolumeReport(
    long peerId,
    UUID clusterId,
    long position,
    List<Origin> ancestors,
    SortedMap<Long, String> peers,
    List<String> collections,
    boolean removed,
    boolean detached) {

  /** An earlier cluster, and the position at which its successor began. */
  public record Origin(UUID clusterId, long position) {}

  /**
   * Reads a temporary copy of the metadata, because LevelDB locks and rewrites a store that it
   * opens. Returns empty if the folder has none.
   */
  public static Optional<VolumeReport> read(Path storage) throws IOException {
    var source = MembershipStore.folder(storage);
    if (!Files.isDirectory(source)) {
      return Optional.empty();
    }
    var copy = Files.createTempDirectory("sampo-inspect");
    try {
      copyTree(source.toRealPath(), copy);
      try (var store = LevelDbStore.open(copy)) {
        var memberships = new MembershipStore(store);
        boolean removed = PeerRemovedMarkerFile.in(LocalDisk.INSTANCE, storage).isSet();
        return memberships.read().map(self -> of(self, removed, memberships.hasSaved()));
      }
    } finally {
      LocalDisk.INSTANCE.delete(copy);
    }
  }

  private static void copyTree(Path from, Path to) throws IOException {
    try (var files = Files.walk(from)) {
      // A running peer writes mirror, database and witness in this order, so copy them backwards.
      var order =
          Comparator.comparing((Path file) -> file.endsWith("mirror"))
              .thenComparing(file -> !file.endsWith("witness"));
      for (var file : files.filter(Files::isRegularFile).sorted(order).toList()) {
        var target = to.resolve(from.relativize(file));
        Files.createDirectories(target.resolveSibling(""));
        try (var in = Files.newInputStream(file)) { // the copy must be writable, whatever the file
          Files.copy(in, target);
        }
      }
    }
  }

  private static VolumeReport of(StoredMembership self, boolean removed, boolean detached) {
    var peers = new TreeMap<Long, String>();
    self.state().peers().known().forEach((id, peer) -> peers.put(id, peer.uri()));
    return new VolumeReport(
        self.member().peer().value(),
        self.cluster(),
        self.index(),
        self.lineage().ancestors().stream()
            .map(ancestor -> new Origin(ancestor.cluster(), ancestor.index()))
            .toList(),
        peers,
        List.copyOf(self.state().catalog().collections().keySet()),
        removed || self.state().peers().wasRemoved(self.member()),
        detached);
  }
}
