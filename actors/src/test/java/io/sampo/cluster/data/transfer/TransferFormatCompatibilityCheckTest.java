package io.sampo.cluster.data.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogFixtures;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.TransferMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class TransferFormatCompatibilityCheckTest {
  private static final long TRANSFER = 7;

  private final List<CatalogCommand> committed = new ArrayList<>();

  private CompletionStage<Void> check(int protocol, long transfer) {
    var state =
        CatalogFixtures.with(
            List.of(Map.of(1L, ReplicaState.ACTIVE, 2L, ReplicaState.RECOVERY)),
            List.of(new TransferEntry(TRANSFER, 0, 1, 2, true, TransferMethod.SNAPSHOT)));
    return new TransferFormatCompatibilityCheck(
            new Catalog(state),
            _ -> protocol,
            (command, _) -> CompletableFuture.completedStage(committed.add(command)))
        .check(CatalogFixtures.entry(state).replica(new ShardId(0)), transfer);
  }

  @Test
  void anOlderTargetReceivesPointsInsteadOfFiles() {
    assertThat(check(PeerProtocolVersions.MIN_SUPPORTED, TRANSFER)).isCompletedExceptionally();
    assertThat(committed)
        .containsExactly(
            new CatalogCommand.ReplaceTransfer(
                CatalogFixtures.COLLECTION_ID, TRANSFER, TransferMethod.STREAM_RECORDS));
  }

  @Test
  void currentTargetsAndBackupsChangeNoTransfer() {
    assertThat(check(PeerProtocolVersions.CURRENT, TRANSFER)).isCompleted();
    assertThat(
            check(
                PeerProtocolVersions.MIN_SUPPORTED, ReplicaFileSnapshotStore.FIRST_NON_TRANSFER_ID))
        .isCompleted();
    assertThat(committed).isEmpty();
  }
}
