package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.data.custody.SimulatedCluster.Commit;
import io.sampo.cluster.data.custody.SimulatedPeer.Status;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Checks a {@link CopySimulation} by its points, and not by records or operations.
///
/// - The last copy of an acknowledged point goes only by a fault, or with an {@link Excuse}.
/// - A shard serves and merges only points of its collection and key, and none that a restore in
///   the cluster's history has replaced.
/// - An automatic promotion takes a copy with all points of its shard that any volume has.
/// - A copy in `deleted/` stays for as long as its deletion can be undone.
/// - Once faults stop, all peers are members, no deleted shard has a copy, and a copy waits only
///   for a shard that needs the operator.
final class CopyInvariants {
  /** The only reasons for which the last copy of a point may be deleted. */
  enum Excuse {
    /** The user has deleted its collection or shard key. */
    DELETION,
    RESTORE,
    /** The operator has promoted a copy of its shard that lacks it. */
    PROMOTION,
    /** The operator has accepted a salvage of its shard that lacks it. */
    SALVAGE,
    /** Its shard was already serving without it when a resharding divided that shard's points. */
    RESHARDING,
    /** A resharding that had copied it was aborted, and its shard is serving without it. */
    ABORT
  }

  /** A broken invariant. */
  static final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1;

    Violation(String message) {
      super(message);
    }
  }

  private record Point(UUID collection, String key) {}

  /** The points of a collection that were written before a restore. */
  private record Restore(Commit commit, BitSet replaced) {}

  private final SimulatedCluster cluster;
  private final List<Point> points = new ArrayList<>();
  private final Map<Integer, Excuse> excuses = new HashMap<>();
  private final List<Restore> restores = new ArrayList<>();

  /** The points that an aborted resharding has copied, with the shards that still own them. */
  private final Map<Integer, ReplicaId> returned = new HashMap<>();

  private BitSet stored = new BitSet();

  CopyInvariants(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  /** Returns the number of a new point. */
  int newPoint(CollectionEntry entry, ShardId shard) {
    points.add(new Point(entry.uuid(), CopyRecord.keyOf(entry, shard)));
    return points.size() - 1;
  }

  /** Returns all points that were ever written to a shard's collection and key. */
  BitSet pointsOf(CollectionEntry entry, ShardId shard) {
    var wanted = new Point(entry.uuid(), CopyRecord.keyOf(entry, shard));
    return select(point -> points.get(point).equals(wanted));
  }

  BitSet pointsOf(UUID collection) {
    return select(point -> points.get(point).collection().equals(collection));
  }

  private BitSet select(IntPredicate test) {
    var selected = new BitSet();
    IntStream.range(0, points.size()).filter(test).forEach(selected::set);
    return selected;
  }

  void excuse(IntStream excused, Excuse excuse) {
    excused.forEach(point -> excuses.putIfAbsent(point, excuse));
  }

  /** Excuses the points of a shard that one of its copies lacks. */
  void excuseAllBut(SimulatedCopy copy, Excuse excuse) {
    var entry = cluster.catalog().require(copy.id());
    var shard = copy.id().shard();
    var ring = SimulatedCluster.ringOf(entry, shard);
    // A stale copy may be from any smaller ring, and so may have any point that such a ring gave
    // it.
    var smallest = ring.subList(0, ring.indexOf(shard) + 1);
    excuse(
        pointsOf(entry, shard).stream()
            .filter(point ->
                !copy.points.get(point) && SimulatedCluster.owner(smallest, point).equals(shard)),
        excuse);
  }

  /** Notes that an aborted resharding has left a point to its shard. */
  void returned(int point, ReplicaId owner) {
    returned.put(point, owner);
  }

  /** Notes that a resharding has handed these points over, whatever an earlier one has done. */
  void handedOver(BitSet moved) {
    moved.stream().forEach(returned::remove);
  }

  private boolean isAbandoned(int point) {
    var owner = returned.get(point);
    return owner != null && !cluster.inSync(owner).isEmpty();
  }

  /** Notes that the latest commit has ended a restore. */
  void restored(BitSet replaced) {
    restores.add(new Restore(cluster.head, replaced));
  }

  private Stream<SimulatedCopy> copies() {
    return cluster.peers.stream().flatMap(peer -> peer.copies.stream());
  }

  /** Accepts what the volumes hold now, after a fault has destroyed points. */
  void recount() {
    var all = new BitSet();
    cluster.peers.forEach(peer -> peer.copies.forEach(copy -> all.or(copy.points)));
    stored = all;
  }

  void checkLosses(String cause) {
    var gone = stored;
    recount();
    gone.andNot(stored);
    for (int point : gone.stream().toArray()) {
      var excuse = excuses.getOrDefault(point, isAbandoned(point) ? Excuse.ABORT : null);
      if (excuse == null) {
        throw new Violation("lost the last copy of a point by %s: %d".formatted(cause, point));
      }
      cluster.count("points given up: " + excuse);
    }
  }

  void checkPurged(SimulatedCopy copy) {
    var name = copy.asCopy().parent().getFileName().toString();
    if (KeptDeletion.names(cluster.catalog()).contains(name)) {
      throw new Violation("a copy is gone although its deletion can be undone: " + copy);
    }
  }

  void checkServed() {
    for (var peer : cluster.peers(Status.UP)) {
      for (var entry : peer.catalog().collections().values()) {
        for (var shard : entry.shardIds()) {
          if (entry.stateAt(peer.self, shard).filter(ReplicaState::isActive).isPresent()) {
            peer.open(entry.replica(shard)).ifPresent(copy -> checkBelongs(copy, entry, shard));
          }
        }
      }
    }
  }

  void checkBelongs(SimulatedCopy copy, CollectionEntry entry, ShardId shard) {
    var own = new Point(entry.uuid(), CopyRecord.keyOf(entry, shard));
    if (!copy.points.stream().allMatch(point -> points.get(point).equals(own))) {
      throw new Violation("a shard has the points of another: " + copy);
    }
    for (var restore : restores) {
      if (restore.replaced().intersects(copy.points)
          && cluster.head.since(restore.commit()).isPresent()) {
        throw new Violation("a shard has points from before its restore: " + copy);
      }
    }
  }

  void checkNewest(SimulatedCopy promoted) {
    var entry = cluster.catalog().require(promoted.id());
    var shard = promoted.id().shard();
    var missing = pointsOf(entry, shard);
    missing.andNot(promoted.points);
    for (var other : copies().filter(copy -> copy.id().equals(promoted.id())).toList()) {
      if (missing.stream()
          .anyMatch(point ->
              other.points.get(point)
                  && !excuses.containsKey(point)
                  && SimulatedCluster.owns(entry, shard, point))) {
        throw new Violation(
            "promoted an older copy than one in %s: %s".formatted(other.place, other));
      }
    }
  }

  void checkSettled() {
    if (cluster.peers(Status.UP).size() < cluster.peers.size()) {
      throw new Violation("a peer is not admitted");
    }
    var history = cluster.head.since(Commit.NONE).orElseThrow();
    for (var copy : copies().toList()) {
      if (history.stream().anyMatch(commit -> deletes(commit, copy.record))) {
        throw new Violation("a deleted shard still has a copy: " + copy);
      }
      boolean isDecided =
          switch (copy.rule.action()) {
            case SERVE -> true;
            case KEEP -> copy.rule != CopyRule.RETAINED;
            case ASK -> needsOperator(copy);
            case WAIT,
                ANNOUNCE,
                PROMOTE,
                REINSTALL,
                TO_REPLACED,
                TO_SALVAGED,
                TO_ORPHANS,
                TO_DELETED,
                DELETE ->
                false;
          };
      if (!isDecided) {
        throw new Violation("a copy stays %s in %s: %s".formatted(copy.rule, copy.place, copy));
      }
    }
  }

  private static boolean deletes(Commit commit, CopyRecord record) {
    var before = Objects.requireNonNull(commit.parent()).catalog().collection(record.collection());
    var after = commit.catalog().collection(record.collection());
    if (commit.command() instanceof CatalogCommand.DropShardKey) {
      return before
              .filter(record::isShardOf)
              .filter(entry ->
                  entry.epochsOf(record.id().shard()).incarnation() >= record.incarnation())
              .isPresent()
          && !commit.catalog().hasShard(record.id());
    }
    return before.isPresent() && after.isEmpty();
  }

  private boolean needsOperator(SimulatedCopy copy) {
    var entry = cluster.catalog().collection(copy.record.collection()).orElseThrow();
    return entry.shardIds().stream()
        .filter(shard ->
            entry.resharding() != null || CopyRecord.keyOf(entry, shard).equals(copy.record.key()))
        .anyMatch(shard -> cluster.inSync(entry.replica(shard)).isEmpty());
  }
}
