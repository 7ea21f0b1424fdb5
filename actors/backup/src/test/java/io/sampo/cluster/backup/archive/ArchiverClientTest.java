package io.sampo.cluster.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.metadata.DisabledRaftGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.runtime.ClusterClock;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.CollectionDiff;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ArchiverClientTest {
  private static final PeerId SELF = new PeerId(1);
  private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);

  private final ClusterMembershipView members = ClusterMembershipView.alone(SELF);
  private final Catalog catalog = new Catalog(claimed(), SystemScheduler.INSTANCE);
  private final ClusterClock clock = ClusterClock.trusting(CLOCK);
  private final RunningArchivers archivers =
      new RunningArchivers(catalog, clock, Duration.ofSeconds(1));
  private final CompletableFuture<Boolean> flushed = new CompletableFuture<>();

  @Test
  void aDeletionWaitsForTheLastChunk() {
    archivers.markStarted();

    var deleted = delete();

    assertThat(deleted).isNotDone();
    flushed.complete(true);
    assertThat(deleted.join()).isTrue();
  }

  @Test
  void aPeerWhoseShardsAreClosedDeletesWithoutWaiting() {
    assertThat(delete()).isCompletedWithValue(true);
  }

  private CompletableFuture<Boolean> delete() {
    var peers = PeerClient.alone(SELF);
    peers.serve(ArchiveCalls.FLUSH, _ -> flushed);
    var scheduler = SystemScheduler.INSTANCE;
    var commands =
        new MetadataCommandClient(
            new DisabledRaftGroup(MemberId.of(SELF, 0), 0),
            (_, _) -> new CompletableFuture<>(),
            ProtocolVersionCheck.alone(),
            catalog,
            SELF,
            CLOCK,
            () -> new UUID(7, 7),
            scheduler);
    return new ArchiverClient(
            catalog,
            clock,
            archivers,
            commands,
            new PeerTasks(peers, members, scheduler),
            Runnable::run)
        .around(
            new CatalogCommand.DeleteCollection("c"), () -> CompletableFuture.completedStage(true))
        .toCompletableFuture();
  }

  private static CatalogState claimed() {
    var diff = CollectionDiff.ofMetadata(Map.of("sampo_changes", Map.of("retain_sec", 60)));
    var archived =
        CatalogFixtures.after(
            CatalogFixtures.withShards(1), new CatalogCommand.UpdateCollection("c", diff));
    return CatalogFixtures.after(archived, ArchiveClaims.set(CatalogFixtures.COLLECTION_ID, SELF));
  }
}
