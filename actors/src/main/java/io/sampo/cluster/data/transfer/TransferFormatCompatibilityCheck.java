package io.sampo.cluster.data.transfer;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a file transfer with {@code stream_records} if the target peer runs an older release
 * that cannot read this peer's files. The source peer makes this check, because the coordinator may
 * also run the older release.
 *
 * @param protocols returns the protocol version of a peer
 * @param commit commits a catalog command
 */
public record TransferFormatCompatibilityCheck(
    Catalog catalog,
    ToIntFunction<PeerId> protocols,
    BiFunction<CatalogCommand, Duration, CompletionStage<?>> commit) {
  /** The lowest peer protocol version that supports version 4 of the shard manifest format. */
  private static final int MIN_PROTOCOL = 10;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Logger LOG = LoggerFactory.getLogger(TransferFormatCompatibilityCheck.class);

  /**
   * Checks that the transfer's target can read this peer's file format. If it cannot, switches the
   * transfer to streaming records and fails the returned stage.
   */
  public CompletionStage<Void> check(ReplicaId id, long transfer) {
    // The transfer is in the local catalog, because its PREPARING stage has waited for that.
    return catalog.state().collection(id.collection()).stream()
        .flatMap(entry -> entry.transfers().stream())
        .filter(entry -> entry.number() == transfer)
        .map(entry -> new PeerId(entry.to()))
        .filter(target -> protocols.applyAsInt(target) < MIN_PROTOCOL)
        .findFirst()
        .map(target -> replace(id, transfer, target))
        .orElseGet(() -> CompletableFuture.completedStage(null));
  }

  private CompletionStage<Void> replace(ReplicaId id, long transfer, PeerId target) {
    var why =
        "peer %s runs an older release, so shard %s is sent by stream_records"
            .formatted(target, id.shard());
    LOG.info("Replacing transfer {}: {}", transfer, why);
    return commit
        .apply(
            new CatalogCommand.ReplaceTransfer(
                id.collection(), transfer, TransferMethod.STREAM_RECORDS),
            TIMEOUT)
        .thenCompose(
            _ ->
                CompletableFuture.failedStage(
                    new RejectedException(new Rejection.Precondition(why))));
  }
}
