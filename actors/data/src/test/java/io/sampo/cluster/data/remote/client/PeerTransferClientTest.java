package io.sampo.cluster.data.remote.client;

import static io.sampo.shard.model.ReplicaState.ACTIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.membership.StubPeers;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.PeerHealth;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerTransferClientTest {
  private static final long BEGUN_AT = 7;

  private static final PeerId SOURCE = new PeerId(1);

  private final Map<PeerId, Duration> timeouts = new HashMap<>();

  /** Returns a client whose peers never respond. */
  private PeerTransferClient client(Catalog catalog, ClusterMembershipView peers) {
    return new PeerTransferClient(
        (peer, _, _, _, timeout) -> {
          timeouts.put(peer, timeout);
          return new CompletableFuture<>();
        },
        catalog,
        new MetadataCommandClient(
            new FakeGroup(FakeGroup.leading(MemberId.of(SOURCE, 0))),
            (_, _) -> {
              throw new AssertionError("nothing is to be committed");
            },
            ProtocolVersionCheck.alone(),
            catalog,
            SOURCE,
            InstantSource.system(),
            UUID::randomUUID,
            SystemScheduler.INSTANCE),
        peers,
        SystemScheduler.INSTANCE);
  }

  @Test
  void aTransferWaitsOnlyBrieflyForTheActiveReplicasOfSickAndSilentPeers() {
    var state =
        CatalogFixtures.with(
            List.of(Map.of(1L, ACTIVE, 3L, ACTIVE, 4L, ACTIVE, 5L, ACTIVE)), List.of());
    var peers = new StubPeers(SOURCE, PeerHealth.HEALTHY);
    var sick = new PeerId(3);
    peers.hear(sick, PeerHealth.Report.NORMAL.with(PeerHealth.Disk.FAILED));
    var silent = new PeerId(4);
    peers.silence(silent);
    var replica = new ReplicaId(CatalogFixtures.COLLECTION_ID, new ShardId(0));
    var transfer =
        new Transfer(
            state.index(),
            "c",
            replica,
            SOURCE,
            new PeerId(2),
            TransferMethod.SNAPSHOT,
            Optional.empty());

    var _ =
        client(new Catalog(state, SystemScheduler.INSTANCE), peers).awaitActiveReplicas(transfer);

    assertThat(timeouts.get(sick)).isLessThan(Duration.ofSeconds(5));
    assertThat(timeouts.get(silent)).isLessThan(Duration.ofSeconds(5));
    assertThat(timeouts.get(new PeerId(5))).isEqualTo(Duration.ofMinutes(1));
  }

  /**
   * Otherwise the other peers would await an older catalog index and send no writes to the target.
   */
  @Test
  void aTransferIsNotKnownBeforeTheCoordinatorsOwnPeerKnowsIt() {
    var catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
    var transfers = client(catalog, ClusterMembershipView.alone(SOURCE));
    var replica = new ReplicaId(new UUID(0, 1), new ShardId(0));

    var known =
        transfers
            .awaitActiveReplicas(
                new Transfer(
                    BEGUN_AT,
                    "c",
                    replica,
                    SOURCE,
                    new PeerId(2),
                    TransferMethod.WAL_DELTA,
                    Optional.empty()))
            .toCompletableFuture();

    assertThat(known).isNotDone();
    catalog.publish(
        new CatalogState(
            BEGUN_AT,
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>(),
            RecentCommandOutcomes.NONE));
    known.join();
  }
}
