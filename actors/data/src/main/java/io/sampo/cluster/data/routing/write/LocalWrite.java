package io.sampo.cluster.data.routing.write;

import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaSet;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.replication.LeaderWrite;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateResult;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Runs a routed write with the local replica as its leader. */
record LocalWrite(
    ReplicaId id, RouterDependencies dependencies, ShardWriteRequest write, WriteOptions options) {

  /** Returns how the write is ordered against the others of its shard. */
  LeaderWrite.Order order(ReplicaSet set) {
    if (set.settings().isLinearizable() || options.ordering() == Ordering.STRONG) {
      return LeaderWrite.Order.EXCLUSIVE;
    }
    if (write instanceof ShardWriteRequest.Points points && points.compareAndSet()) {
      return LeaderWrite.Order.COMPARE_AND_SET;
    }
    // Repetitions of a key may arrive at the same time through different peers.
    boolean needsOneLeader =
        write instanceof ShardWriteRequest.Points(var part, _, var writeId, _, _)
            && (ReplicaWriteRequestFactory.readsPoints(part)
                || LocalPointWrite.editsExpiringPoints(part, set)
                || (writeId != null && writeId.request().hasKey()));
    return needsOneLeader || options.ordering() == Ordering.MEDIUM
        ? LeaderWrite.Order.SERIAL
        : LeaderWrite.Order.NONE;
  }

  /**
   * Starts the write.
   *
   * @param mayBegin checked when the replica stamps the write; see {@link WriteTerms}
   * @param seenEpoch the shard's epoch on the peer that chose this replica
   * @param previous the leader of an earlier attempt that may have started, or {@code null}
   */
  CompletionStage<UpdateResult> run(
      ReplicaHandle local, BooleanSupplier mayBegin, long seenEpoch, @Nullable PeerId previous) {
    var set = dependencies.sets().of(id);
    LocalPointWrite.Leader leader =
        (draft, terms) ->
            dependencies
                .lead()
                .write(
                    id,
                    local,
                    new LeaderWrite(draft, terms, order(set), seenEpoch, previous),
                    options);
    BiFunction<UpdateOperation, WriteTag, CompletionStage<UpdateResult>> log =
        (operation, tag) ->
            leader.lead(
                new ReplicaWriteRequest.Resolved(operation),
                WriteTerms.when(mayBegin).withTag(tag));
    return switch (write) {
      case ShardWriteRequest.Points points ->
          new LocalPointWrite(id, dependencies, set, local, points, options).run(leader, mayBegin);
      case ShardWriteRequest.Moved(var resharding, var points, _) ->
          log.apply(new UpdateOperation.MergePoints(points), tagOfMovedPoints(set, resharding));
      case ShardWriteRequest.Mirrored mirrored ->
          log.apply(mirrored.decode(), WriteTag.of(Origin.CLUSTER));
      case ShardWriteRequest.Receipts(var encoded) ->
          log.apply(ReplicaWriteRequest.NO_OP, new WriteTag(0, ReceiptCodec.read(encoded)));
      case ShardWriteRequest.Barrier _ -> log.apply(ReplicaWriteRequest.NO_OP, WriteTag.NONE);
    };
  }

  /** Marks a resharding's copies, so that the readers of the feed do not take them for changes. */
  private WriteTag tagOfMovedPoints(ReplicaSet set, long resharding) {
    return set.settings().changeRetention().isPresent()
            && dependencies.fence().isCopying(id, resharding)
        ? WriteTag.of(Origin.MIGRATION)
        : WriteTag.NONE;
  }
}
