package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.Deletion;
import io.sampo.cluster.control.catalog.KeptDeletion;
import io.sampo.cluster.control.catalog.RestoreStage;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Derives the {@link CopyFacts} of a peer's copies from one catalog. Pure.
 *
 * @param caughtUpAt the catalog index at which this process first had the current catalog, or
 *     {@link #NOT_CAUGHT_UP}. Before that, a shard that the catalog lacks may be yet to come.
 */
record CopyEvidence(
    CatalogState catalog, long caughtUpAt, PeerId self, Lineage lineage, ShardFolders folders) {
  static final long NOT_CAUGHT_UP = Long.MAX_VALUE;

  /** What the peer's replica of a copy's shard has shown. */
  enum Health {
    /** No fault, as far as it has been opened. */
    SOUND,
    /** It cannot be opened, for a reason that says nothing about its files. */
    BLOCKED,
    DAMAGED,
    /** It is rolled back, or is spare and a transfer's target. */
    OUTDATED,
    DIVERGED
  }

  boolean hasCaughtUp() {
    return caughtUpAt != NOT_CAUGHT_UP;
  }

  /**
   * Returns the facts before any peer is asked.
   *
   * @param claimant the replica that needs the copy's folder now, if any
   */
  CopyFacts of(Copy copy, Health health, @Nullable ReplicaId claimant) {
    if (copy.place() == Place.DELETED) {
      var gone = hasCaughtUp() ? Shard.DELETED : Shard.UNKNOWN;
      var shard = isKept(copy.parent()) ? Shard.RESTORABLE : gone;
      return new CopyFacts(copy.place(), shard, Role.NONE, Fit.USABLE, Answer.UNKNOWN, false);
    }
    var record = copy.record();
    if (record == null) {
      var role = claimant == null ? Role.NONE : roleOf(claimant, Health.DAMAGED);
      var given = claimant != null && role == Role.NONE ? Role.DISPLACED : role;
      return new CopyFacts(copy.place(), Shard.UNKNOWN, given, Fit.FOREIGN, Answer.UNKNOWN, false);
    }
    var removal = removalOf(copy);
    var shard = removal.map(one -> shardAfter(one, record)).orElseGet(() -> shardOf(record));
    var fit =
        isMisplaced(copy) ? Fit.FOREIGN : shard == Shard.EXISTS ? fitOf(copy, health) : Fit.USABLE;
    var role = claimant == null ? Role.NONE : Role.DISPLACED;
    if (shard == Shard.EXISTS && fit != Fit.FOREIGN) {
      role = roleOf(record.id(), fit == Fit.SUPERSEDED ? Health.OUTDATED : health);
    }
    // The heirs have just confirmed their points to a resharding that this process has followed.
    // An aborted one has no confirmation, and leaves the ring older than the shard it had added.
    boolean isWitnessed =
        copy.place() == Place.COLLECTIONS
            && removal.filter(deletion -> deletion.index() > caughtUpAt).isPresent()
            && catalog
                .collection(record.collection())
                .filter(entry -> entry.ring() > record.incarnation())
                .isPresent();
    return new CopyFacts(
        copy.place(), shard, role, fit, isWitnessed ? Answer.COVERED : Answer.UNKNOWN, false);
  }

  private Shard shardAfter(Deletion removal, CopyRecord record) {
    if (removal.resharded()) {
      return Shard.RESHARDED;
    }
    return KeptDeletion.of(catalog, removal, record.incarnation()).isPresent()
        ? Shard.RESTORABLE
        : Shard.DELETED;
  }

  /** Returns a replica's folder in {@code deleted/}, while its deletion can be undone. */
  Optional<Path> shelfOf(Copy copy) {
    return removalOf(copy)
        .flatMap(removal -> KeptDeletion.of(catalog, removal, copy.known().incarnation()))
        .map(kept -> shelf(folders, kept, copy.known().id().shard()));
  }

  static Path shelf(ShardFolders folders, KeptDeletion kept, ShardId shard) {
    return Place.DELETED.in(folders).resolve(kept.name()).resolve(shard.toString());
  }

  /**
   * Returns true if the catalog has the deletion for which a folder in {@code deleted/} is named.
   */
  boolean isKept(Path parent) {
    return KeptDeletion.names(catalog).contains(String.valueOf(parent.getFileName()));
  }

  private Shard shardOf(CopyRecord record) {
    if (catalog.collection(record.collection()).filter(record::isShardOf).isPresent()) {
      return Shard.EXISTS;
    }
    return hasCaughtUp() ? Shard.ABSENT : Shard.UNKNOWN;
  }

  /**
   * Returns the recorded removal of the copy's own shard. A resharding may have added another one
   * with its number since, whose incarnation is then above the removal's index.
   */
  private Optional<Deletion> removalOf(Copy copy) {
    var record = copy.known();
    var entry = catalog.collection(record.collection()).filter(record::isShardOf);
    if (entry.filter(found -> incarnationOf(found, record) <= record.incarnation()).isPresent()
        || isOfOtherCluster(copy)) {
      return Optional.empty();
    }
    var deletions =
        Deletion.recordedIn(catalog, record.collection()).stream()
            .filter(one -> one.coversCollection() || one.isOfKey(record.key()))
            .toList();
    var own =
        deletions.stream()
            .filter(one -> one.covers(record.id()))
            .filter(one -> one.coversCollection() || one.index() > record.incarnation())
            .findFirst();
    // The points that a resharding has moved are deleted with their new shards.
    return own.map(first ->
        deletions.stream()
            .filter(one -> !one.resharded() && one.index() >= first.index())
            .findFirst()
            .orElse(first));
  }

  /** Clusters that have parted share collection ids, but not their users' deletions. */
  private boolean isOfOtherCluster(Copy copy) {
    var cluster = copy.known().cluster();
    return copy.place() == Place.FORMER
        && cluster != null
        && !cluster.equals(lineage.cluster())
        && lineage.ancestor(cluster).isEmpty();
  }

  private boolean isMisplaced(Copy copy) {
    var id = copy.known().id();
    return copy.place() == Place.COLLECTIONS
        && catalog
            .collection(id.collection())
            .filter(entry -> !folders.of(entry, id.shard()).equals(copy.folder()))
            .isPresent();
  }

  private Role roleOf(ReplicaId id, Health health) {
    var state = catalog.stateAt(self, id).orElse(null);
    if (state == null) {
      return Role.NONE;
    }
    if (state.holdsData() || state == ReplicaState.INITIALIZING) {
      return health == Health.DIVERGED ? Role.REWINDING : Role.SERVING;
    }
    var entry = catalog.require(id);
    if (!isBeingFilled(state)) {
      return Role.IDLE;
    }
    if (entry.isFilled(id.shard(), self)) {
      return Role.FILLED;
    }
    // A new shard key can be Partial too, and only has the writes of its clients. A fork may have
    // linked the replica already, and would activate it empty.
    boolean isRefilled =
        health != Health.DAMAGED
            || entry.runningRestore().filter(restore -> restore.fork().isEmpty()).isPresent()
            || entry.resharding() != null;
    return isRefilled ? Role.REFILLED : Role.IDLE;
  }

  static boolean isBeingFilled(ReplicaState state) {
    return state == ReplicaState.RECOVERY || state == ReplicaState.PARTIAL;
  }

  private Fit fitOf(Copy copy, Health health) {
    var record = copy.known();
    var entry = catalog.collection(record.collection()).orElseThrow();
    if (copy.place() != Place.COLLECTIONS) {
      if (entry.runningRestore().isPresent() || !hasCaughtUp()) {
        return Fit.UNKNOWN;
      }
      return isRestoredSince(entry, record) ? Fit.SUPERSEDED : wholeOrUsable(entry, record);
    }
    if (record.isSupersededIn(entry, self)) {
      return Fit.SUPERSEDED;
    }
    if (record.isDivergedFrom(entry, self)) {
      return hasCaughtUp() ? Fit.DIVERGED : Fit.UNKNOWN;
    }
    return switch (health) {
      case BLOCKED -> Fit.UNKNOWN;
      case DAMAGED, OUTDATED, DIVERGED -> Fit.UNUSABLE;
      case SOUND -> record.reason() == Reason.LOSSY ? Fit.LOSSY : wholeOrUsable(entry, record);
    };
  }

  private static Fit wholeOrUsable(CollectionEntry entry, CopyRecord record) {
    boolean isWhole =
        record.ringSize() > 0
            && record.content().equals(ShardContent.of(entry, record.id().shard()));
    return isWhole ? Fit.WHOLE : Fit.USABLE;
  }

  /** A promotion is not enough, because the operator has not seen a copy that was set aside. */
  private static boolean isRestoredSince(CollectionEntry entry, CopyRecord record) {
    var restore = entry.restore();
    return restore != null
        && restore.stage() == RestoreStage.FINISHED
        && restore.started() > record.since()
        && incarnationOf(entry, record) >= restore.started()
        && incarnationOf(entry, record) <= restore.since();
  }

  private static long incarnationOf(CollectionEntry entry, CopyRecord record) {
    return entry.epochsOf(record.id().shard()).incarnation();
  }

  /** Returns true if the user has deleted a shard of which only a WAL is left. */
  boolean isDeleted(ReplicaId id) {
    return !catalog.hasShard(id)
        && Deletion.recordedIn(catalog, id.collection()).stream()
            .anyMatch(deletion -> deletion.covers(id) && !deletion.resharded());
  }

  /** As {@link #isDeleted}, unless its copy may still need the WAL to move to {@code deleted/}. */
  boolean isPurged(ReplicaId id) {
    return isDeleted(id)
        && Deletion.recordedIn(catalog, id.collection()).stream()
            .noneMatch(one -> one.covers(id) && KeptDeletion.of(catalog, one, 0).isPresent());
  }

  /** Returns the shards that must have the points of a copy from before a resharding. */
  List<ReplicaId> heirsOf(Copy copy) {
    var record = copy.known();
    var entry = catalog.collection(record.collection()).orElseThrow();
    // A running resharding has changed the ring size of its targets, but not yet filled them.
    if (removalOf(copy).isEmpty()
        && entry.resharding() == null
        && !record.content().hasGivenPoints(ShardContent.of(entry, record.id().shard()))) {
      return List.of(record.id());
    }
    var key =
        Objects.requireNonNullElse(record.key(), CopyRecord.keyOf(entry, record.id().shard()));
    return entry.shardIds().stream()
        .filter(shard -> CopyRecord.keyOf(entry, shard).equals(key))
        .map(entry::replica)
        .toList();
  }
}
