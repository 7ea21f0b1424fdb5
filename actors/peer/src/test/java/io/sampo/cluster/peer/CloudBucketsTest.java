package io.sampo.cluster.peer;

import static io.sampo.cluster.peer.BackupsTest.backup;
import static io.sampo.cluster.peer.BackupsTest.points;
import static io.sampo.cluster.peer.BackupsTest.restore;
import static io.sampo.cluster.peer.BackupsTest.write;
import static io.sampo.cluster.peer.TestNode.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.api.backup.RestoreOptions;
import io.sampo.cluster.api.backup.SnapshotScope;
import io.sampo.cluster.api.backup.SnapshotSource;
import io.sampo.cluster.backup.store.BucketEmulator;
import io.sampo.cluster.backup.store.BucketSettings;
import io.sampo.runtime.SystemScheduler;
import io.sampo.runtime.http.HttpConnector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs two peers on SeaweedFS, and on the emulators of Google Cloud Storage and Azure Blob Storage.
 */
class CloudBucketsTest extends ArchiveFixture {
  private static final SnapshotScope C = new SnapshotScope.OfCollection("c");

  private Optional<BucketSettings> settings = Optional.empty();

  @Override
  Optional<BucketSettings> bucketSettings() {
    return settings;
  }

  @ParameterizedTest
  @EnumSource
  void snapshotsBackupsAndArchivesAreRestored(BucketEmulator.Cloud cloud) throws IOException {
    try (var emulator = BucketEmulator.start(cloud)) {
      settings = Optional.of(emulator.settings());
      var first = start(1, 2);
      first.create(2, 2, null);
      write(first, "c", 0, 200, 1);

      assertRestoresSnapshot(first);
      assertRestoresBackup(first, peers.getLast());
      assertRestoresMoment(first, peers.getLast());
      stopPeers();
    }
  }

  private void assertRestoresSnapshot(TestNode peer) {
    var before = points(peer, "c");
    var snapshots = peer.node().snapshots();
    var snapshot = get(snapshots.create(C));
    assertThat(get(snapshots.list(C))).containsExactly(snapshot);
    write(peer, "c", 100, 300, 2);

    var url = URI.create(settings.orElseThrow() + "/c/" + snapshot.name());
    var options = new RestoreOptions(RestoreOptions.Priority.SNAPSHOT, snapshot.checksum(), null);
    get(
        snapshots.recover(
            C, new SnapshotSource.Location(url, InetAddress.getLoopbackAddress()), options));

    assertThat(points(peer, "c")).isEqualTo(before);
    get(snapshots.delete(C, snapshot.name()));
    assertThat(get(snapshots.list(C))).isEmpty();
  }

  private void assertRestoresBackup(TestNode first, TestNode second) {
    var before = points(first, "c");
    var backup = backup(first);
    write(second, "c", 100, 300, 3);

    restore(second, backup);

    assertThat(points(second, "c")).isEqualTo(before);
    var store = settings.orElseThrow().open(HttpConnector.DEFAULT, SystemScheduler.INSTANCE);
    assertThat(store.list("backups/files/0")).isNotEmpty();
    get(second.node().snapshots().backups().delete(backup.name()));
    assertThat(store.list("backups/files/0")).isEmpty();
  }

  private void assertRestoresMoment(TestNode first, TestNode second) {
    archive(first, 3600);
    write(first, "c", 150, 250, 4);
    var state = state(first);
    write(first, "c", 0, 50, 5);
    awaitArchived(first);

    assertRestores(second, state);
  }
}
