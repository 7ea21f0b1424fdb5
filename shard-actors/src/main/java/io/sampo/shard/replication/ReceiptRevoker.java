package io.sampo.shard.replication;

import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Revokes the results of conditions that only a deposed leader has evaluated. Its successor has not
 * seen those writes, so a client that repeats one must not be told that it has won.
 */
final class ReceiptRevoker {
  private ReceiptRevoker() {}

  /**
   * Revokes the receipts that the in-sync local replica is about to get from one that is out of
   * sync. The revocation is a replicated operation, so the source gets it in its recovery.
   */
  static CompletionStage<?> revokeUnknown(ReplicaHandle local, List<Receipt> receipts) {
    var revocations =
        receipts.stream()
            .filter(receipt -> receipt.effect().changed() != null)
            .filter(receipt -> !local.receipts(receipt.id().request()).contains(receipt))
            .map(Receipt::revocation)
            .toList();
    return revocations.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : local
            .submit(
                new ReplicaWriteRequest.Resolved(ReplicaWriteRequest.NO_OP),
                false,
                WriteTerms.NONE.withTag(new WriteTag(0, revocations)))
            .here()
            .logged();
  }
}
