package io.sampo.cluster.data.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.raft.FakeGroup;
import io.sampo.cluster.raft.MemberId;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import java.time.InstantSource;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PeerTransferClientTest {
  private static final long BEGUN_AT = 7;

  /**
   * Otherwise the other peers would await an older catalog index and send no writes to the target.
   */
  @Test
  void aTransferIsNotKnownBeforeTheCoordinatorsOwnPeerKnowsIt() {
    var catalog = new Catalog(CatalogState.EMPTY, SystemScheduler.INSTANCE);
    var source = new PeerId(1);
    var transfers =
        new PeerTransferClient(
            (_, _, _, _, _) -> new CompletableFuture<>(),
            catalog,
            new MetadataCommandClient(
                new FakeGroup(FakeGroup.leading(MemberId.of(source, 0))),
                (_, _) -> {
                  throw new AssertionError("nothing is to be committed");
                },
                ProtocolVersionCheck.alone(),
                catalog,
                source,
                InstantSource.system(),
                UUID::randomUUID,
                SystemScheduler.INSTANCE),
            ClusterMembershipView.alone(source),
            SystemScheduler.INSTANCE);
    var replica = new ReplicaId(new UUID(0, 1), new ShardId(0));

    var known =
        transfers
            .awaitActiveReplicas(
                new Transfer(
                    BEGUN_AT,
                    "c",
                    replica,
                    source,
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
