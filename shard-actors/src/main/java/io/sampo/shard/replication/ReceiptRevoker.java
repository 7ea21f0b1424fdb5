package io.sampo.shard.replication;

import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Revokes the results of writes that only a deposed leader has run. Its successor has not seen a
 * condition, so a client that repeats one must not be told that it has won. And a plain write
 * without a key may have a timestamp below one that was acknowledged earlier, so its retry must not
 * report success.
 */
final class ReceiptRevoker {
  private ReceiptRevoker() {}

  /**
   * Revokes the receipts that the in-sync local replica is about to get from one that is out of
   * sync. The revocation is a replicated operation, so the source gets it in its recovery.
   */
  static CompletionStage<?> revokeUnknown(ReplicaWrites local, List<Receipt> receipts) {
    var revocations =
        Receipts.NONE.with(receipts).toList().stream()
            .filter(
                receipt -> receipt.effect().changed() != null || !receipt.id().request().hasKey())
            .filter(receipt -> !local.receipts(receipt.id().request()).contains(receipt))
            .map(Receipt::revocation)
            .toList();
    return revocations.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : local.log(
            new ReplicaWriteRequest.Resolved(ReplicaWriteRequest.NO_OP),
            WriteTerms.NONE.withTag(new WriteTag(0, revocations)));
  }
}
