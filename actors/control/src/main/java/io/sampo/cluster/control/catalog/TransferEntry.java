package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferMethod;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The catalog entry of a running shard transfer.
 *
 * @param number catalog index of the event that started the transfer
 * @param sync whether the source keeps its replica
 * @param toShard the target shard of {@code replicate_points}; {@code null} if the target is a
 *     replica of the same shard
 * @param filter selects the points for {@code toShard}; encoded as in the peer protocol
 * @param replaces true if the target of a move had a replica before, which an abort must leave
 * @param requested true if an operator has asked for it, rather than the balancer or recovery
 */
public record TransferEntry(
    long number,
    int shard,
    long from,
    long to,
    boolean sync,
    TransferMethod method,
    @JsonInclude(Include.NON_NULL) @Nullable Integer toShard,
    @JsonInclude(Include.NON_NULL) @Nullable String filter,
    @JsonInclude(Include.NON_DEFAULT) boolean replaces,
    @JsonInclude(Include.NON_DEFAULT) boolean requested) {

  public TransferEntry(
      long number, int shard, long from, long to, boolean sync, TransferMethod method) {
    this(number, shard, from, to, sync, method, null, null, false, false);
  }

  /** Returns the transfer that a command asks for, without a number. */
  static TransferEntry startedBy(CatalogCommand.StartTransfer start, boolean replaces) {
    return new TransferEntry(
        0,
        start.shard().value(),
        start.from().value(),
        start.to().value(),
        start.sync(),
        start.method(),
        null,
        null,
        replaces,
        start.requested());
  }

  /** Returns a transfer between the same replicas of one shard. */
  TransferEntry restarted(long index, TransferMethod by) {
    return new TransferEntry(index, shard, from, to, sync, by, null, null, replaces, requested);
  }

  /** Converts this entry to the input of a transfer actor. */
  public Transfer of(CollectionEntry entry) {
    var into = toShard;
    return new Transfer(
        number,
        entry.name(),
        entry.replica(new ShardId(shard)),
        new PeerId(from),
        new PeerId(to),
        method,
        into == null
            ? Optional.empty()
            : Optional.of(
                new Transfer.Selection(
                    entry.replica(new ShardId(into)), Objects.requireNonNullElse(filter, ""))));
  }

  /** Describes the transfer for clients. */
  public TransferInfo info() {
    return new TransferInfo(number, shard, toShard, from, to, sync, method);
  }

  /** Returns the shard of the target replica. */
  public int target() {
    return toShard == null ? shard : toShard;
  }

  boolean touches(ShardId otherShard, PeerId peer) {
    return touches(otherShard.value(), peer.value());
  }

  /** Returns true if the peer's replica of that shard is the source or the target. */
  public boolean touches(int otherShard, long peer) {
    return (shard == otherShard && from == peer) || (target() == otherShard && to == peer);
  }
}
