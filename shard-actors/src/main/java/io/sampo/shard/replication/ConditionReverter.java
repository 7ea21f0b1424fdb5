package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteOptions;
import io.sampo.shard.model.WriteTag;
import io.sampo.shard.model.WriteTerms;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointWriteTimestamps;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Gatherers;

/// Merges another replica's operations without the effects of its *orphans*: conditional updates
/// that a deposed leader has logged, and whose clients got an error. Another client may have won
/// the same condition since. Thread-safe.
///
/// ## Steps
///
/// 1. {@link WalCatchUp} logs the other operations, and returns the orphans.
/// 2. The local replica becomes the elected leader, and so gets all that an in-sync replica has. An
///    orphan among that has been seen by all later conditions, and stays.
/// 3. It writes the points of the others again as they are, just after the orphans' timestamps.
/// 4. It revokes their receipts and logs them, which no longer changes a point.
///
/// ## Invariants
///
/// - No in-sync replica logs an orphan before all of them have the write of step 3.
/// - That write loses against every write whose timestamp is after the orphans'.
///
/// So replicas converge by their operations alone, and the source needs no full copy.
///
/// If the source's WAL no longer has the orphans, {@link ReplicaPointCopier} merges its points
/// instead, and has steps 2 and 3 run for those that carry an orphan's timestamp.
public record ConditionReverter(
    ReplicaRegistry replicas,
    ReplicaSetTracker sets,
    WalCatchUp wal,
    WriteLeader leader,
    ClusterMembershipView peers) {
  private static final int PAGE = 500;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(20);

  /** Like {@link WalCatchUp#from}, but never ends at an orphan. Fails if it cannot revert one. */
  public CompletionStage<WalCatchUp.Result> catchUp(PeerId source, ReplicaId id) {
    return wal.from(source, id)
        .thenCompose(result ->
            result instanceof WalCatchUp.Result.Orphans(var orphans, _)
                ? revert(id, orphans).thenCompose(_ -> catchUp(source, id))
                : CompletableFuture.completedFuture(result));
  }

  /**
   * Keeps orphans from changing the local replica when it merges these points of an out-of-sync
   * one. With an even number of voters it does nothing: a half may have acknowledged a write that
   * an orphan has overwritten, and only the WAL could tell.
   *
   * @param conditions the stamps of that replica's conditional updates
   */
  CompletionStage<?> revertIn(
      ReplicaId id, ReplicaHandle local, List<Stamp> conditions, List<ReplicatedPoint> points) {
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    if (peers.hasHalves() || !sets.fences()) {
      return done;
    }
    var known = local.log().versionVector();
    for (var orphan : conditions.stream().filter(stamp -> !known.has(stamp)).toList()) {
      var written =
          points.stream()
              .filter(point -> point.stamps().has(orphan))
              .map(ReplicatedPoint::id)
              .filter(sets.committed().foreign(id).negate())
              .toList();
      if (!written.isEmpty()) {
        done = done.thenCompose(_ -> rewrite(id, local, orphan, written));
      }
    }
    return done;
  }

  private CompletionStage<?> revert(ReplicaId id, List<OperationLogged> orphans) {
    var local = replicas.find(id).filter(ReplicaHandle::leads).orElse(null);
    if (local == null) {
      return RejectedException.failed(
          new Rejection.Precondition("the replica of shard " + id.shard() + " is not in sync"));
    }
    CompletionStage<?> done = CompletableFuture.completedFuture(null);
    for (var orphan : orphans) {
      var pages =
          UpdatedPointIdExtractor.of(orphan.update()).stream()
              .filter(sets.committed().foreign(id).negate())
              .gather(Gatherers.windowFixed(PAGE))
              .toList();
      for (var page : pages) {
        done = done.thenCompose(_ -> rewrite(id, local, orphan.stamp(), page));
      }
    }
    return done.thenCompose(_ -> Futures.all(orphans.stream().map(orphan -> log(local, orphan))));
  }

  private CompletionStage<?> rewrite(
      ReplicaId id, ReplicaHandle local, Stamp orphan, List<PointId> points) {
    var draft =
        new ReplicaWriteRequest.Conditional((view, _) -> {
          if (local.log().versionVector().has(orphan)) {
            return new ReplicaWriteRequest.Resolved(ReplicaWriteRequest.NO_OP);
          }
          var read = ShardReadRequest.ReadPointStates.of(points);
          var stored = view.readSync(read, Deadline.in("Reverting a condition", PAGE_TIMEOUT));
          return new ReplicaWriteRequest.Resolved(restamp(points, stored, orphan.successor()));
        });
    var terms = WriteTerms.NONE.withTag(WriteTag.of(Origin.REPAIR));
    long epoch = sets.of(id).leader().epoch();
    return leader.write(
        id,
        local,
        new LeaderWrite(draft, terms, LeaderWrite.Order.EXCLUSIVE, epoch, null),
        WriteOptions.WAIT);
  }

  /** Returns the write after which no part of these points is older than {@code floor}. */
  private static UpdateOperation restamp(
      List<PointId> points, List<ReplicatedPoint> stored, Stamp floor) {
    var states = new LinkedHashMap<PointId, ReplicatedPoint>();
    points.forEach(id -> states.put(id, ReplicatedPoint.of(id, PointWriteTimestamps.UNKNOWN)));
    stored.forEach(point -> states.put(point.id(), point));
    var raised = new ArrayList<ReplicatedPoint>();
    for (var point : states.values()) {
      var old = point.stamps();
      var stamps =
          old.joined(new PointWriteTimestamps(floor, old.alive(), null, Map.of(), Map.of()));
      if (!stamps.equals(old)) {
        raised.add(new ReplicatedPoint(point.id(), stamps, point.payload(), point.vectors()));
      }
    }
    return new UpdateOperation.MergePoints(raised);
  }

  private static CompletionStage<?> log(ReplicaHandle local, OperationLogged orphan) {
    // The replica logs in the order of submission, so the revocations precede the operation.
    var _ = ReceiptRevoker.revokeUnknown(local.writes(), orphan.tag().receipts());
    var copy = new ReplicaWriteRequest.Copied(orphan.stamp(), orphan.update());
    return local.writes().log(copy, WriteTerms.NONE.withTag(orphan.tag()));
  }
}
