package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.backup;
import static io.sampo.cluster.peer.BackupsTest.entry;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.restore;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.data.transfer.ReplicaFileSnapshotStore;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.engine.ShardSnapshotFileEntry;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.OptimizersConfig;
import io.sampo.storage.schema.VectorParams;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives the peers of an {@link ArchiveFixture} a collection with a sealed segment, and damages
 * files.
 */
abstract class CopyFixture extends ArchiveFixture {
  enum Fault {
    FLIPPED,
    SHORTENED,
    MISSING;

    /** Changes the file in place, so that its hard links change too. */
    void apply(Path file) throws IOException {
      try (var open = new RandomAccessFile(file.toFile(), "rw")) {
        switch (this) {
          case FLIPPED -> {
            open.seek(open.length() / 2);
            int value = open.read();
            open.seek(open.length() / 2);
            open.write(value ^ 1);
          }
          case SHORTENED -> open.setLength(open.length() / 2);
          case MISSING -> Files.delete(file);
        }
      }
    }
  }

  /**
   * Creates {@code c} with one shard on all peers, waits until each has indexed it, and returns its
   * points.
   */
  List<String> fill() {
    var first = peers.getFirst();
    Polling.await(
        () -> first.node().metadataPlane().peers().allowing(PeerUse.TAKE).size() == peers.size());
    first.create(
        1,
        peers.size(),
        null,
        VectorParams.of(2, Distance.EUCLID),
        new OptimizersConfig(null, null, null, null, null, 1L, 1L, null, null));
    write(first, "c", 0, 500, 1);
    for (var peer : peers) {
      Polling.await(() ->
          isFlushedWithIndexes(peer)
              && replica(peer)
                  .filter(ReplicaFileSnapshotStore::isCurrent)
                  .filter(found -> found.stats().summary().status() == CollectionInfo.Status.GREEN)
                  .isPresent());
    }
    return points(first, "c");
  }

  static Optional<ReplicaHandle> replica(TestNode peer) {
    return peer.node().dataPlane().registry.find(entry(peer).replica(new ShardId(0)));
  }

  /** Before that flush, a replica would undo any damage by replaying its WAL. */
  private boolean isFlushedWithIndexes(TestNode peer) {
    return findListed(peer, "graph").isPresent() && findListed(peer, "ids").isPresent();
  }

  /** Returns a file of the indexed segment. */
  Path live(TestNode peer, String name) {
    return findListed(peer, "graph").orElseThrow().resolveSibling(name);
  }

  private Optional<Path> findListed(TestNode peer, String prefix) {
    var manifest = folder.resolve("peer-" + peer.id() + "/collections/c/0/manifest.json");
    return Stream.of(manifest)
        .filter(Files::exists)
        .flatMap(file -> ShardSnapshotFileEntry.of(LocalDisk.INSTANCE.read(file)).stream())
        .map(ShardSnapshotFileEntry::path)
        .filter(path -> path.contains("/" + prefix))
        .map(manifest::resolveSibling)
        .findAny();
  }

  static void assertRestores(TestNode peer, BackupsApi.Backup backup, List<String> expected) {
    get(peer.node().collections().delete("c", null));
    restore(peer, backup);
    assertThat(points(peer, "c")).isEqualTo(expected);
  }
}
