package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes or moves the copies whose rule says so, and logs the evidence. Thread-safe; blocks.
 *
 * <p>A replica's WAL goes before its folder, so that no later shard of its number replays it. A
 * replica that is set aside takes its unflushed operations along.
 */
record Disposer(Custody.Dependencies dependencies, CopyStore store) {
  private static final Logger LOG = LoggerFactory.getLogger(Disposer.class);

  /**
   * Carries out a rule that vacates a folder, and returns the copy if it has moved. No engine may
   * have the copy open.
   *
   * @param owner the replica whose WAL belongs to the copy, if any
   */
  Optional<Copy> dispose(Copy copy, CopyRule rule, @Nullable ReplicaId owner) {
    synchronized (dependencies.records().lockOf(copy.folder())) {
      return carryOut(copy, rule, owner);
    }
  }

  private Optional<Copy> carryOut(Copy copy, CopyRule rule, @Nullable ReplicaId owner) {
    return switch (rule.action()) {
      case SERVE, ANNOUNCE, PROMOTE, REINSTALL, WAIT, ASK, KEEP, TO_DELETED ->
          throw new IllegalArgumentException(rule + " does not dispose of " + copy.folder());
      case DELETE -> {
        LOG.info("Deleting {}, because {}", copy.folder(), rule.reason());
        if (owner != null) {
          erase(owner);
        }
        store.delete(copy);
        yield Optional.empty();
      }
      case TO_REPLACED -> Optional.of(move(copy, rule, Place.REPLACED, owner));
      case TO_SALVAGED -> Optional.of(move(copy, rule, Place.SALVAGED, owner));
      case TO_ORPHANS -> Optional.of(move(copy, rule, Place.ORPHANS, owner));
    };
  }

  /**
   * Moves a deleted replica to its folder in {@code deleted/}, or deletes it if it has none or is a
   * duplicate. The caller holds its lock.
   */
  Optional<Copy> shelve(Copy copy, Optional<Path> shelf, @Nullable ReplicaId owner) {
    var folder = shelf.filter(path -> !dependencies.records().disk().exists(path)).orElse(null);
    if (folder == null) {
      return carryOut(copy, CopyRule.DELETED, owner);
    }
    LOG.info("Moving {} to {}, because {}", copy.folder(), folder, CopyRule.SHELVED.reason());
    dependencies.contents().saveWholeWal(copy.known().id(), copy.folder());
    store.moveTo(copy, folder);
    Optional.ofNullable(owner).ifPresent(this::erase);
    return Optional.of(new Copy(folder, Place.DELETED, copy.record()));
  }

  /** Erases what a replica has outside its folder. */
  void erase(ReplicaId id) {
    dependencies.wal().truncate(id.persistenceId(), Long.MAX_VALUE);
    dependencies.records().forget(id);
  }

  private Copy move(Copy copy, CopyRule rule, Place place, @Nullable ReplicaId owner) {
    var moved =
        copy.place() == Place.COLLECTIONS
            ? setAside(copy, place, owner)
            : store.move(copy, place, dependencies.catalog().state().index());
    LOG.atLevel(place == Place.REPLACED ? Level.INFO : Level.WARN)
        .log("Moved {} to {}, because {}", copy.folder(), moved.parent(), rule.reason());
    return moved;
  }

  /** A collection's id is never reused, so its shards may return with it, and keep their WALs. */
  private Copy setAside(Copy copy, Place place, @Nullable ReplicaId owner) {
    var catalog = dependencies.catalog().state();
    var record = copy.record();
    boolean mayReturn = record != null && catalog.collection(record.collection()).isEmpty();
    if (record != null) {
      var reason = place == Place.REPLACED ? Reason.REPLACED : Reason.ORPHANED;
      record =
          record.withReason(
              record.reason() == Reason.NONE ? reason : record.reason(), catalog.index());
      dependencies.records().label(copy.folder(), record);
    }
    if (owner != null) {
      dependencies.contents().saveWal(owner, copy.folder());
      if (!mayReturn) {
        Futures.join(dependencies.wal().truncateAll(owner.persistenceId()));
      }
    } else if (record != null) {
      // A copy in another shard's folder may be its own shard's only one, or a mere duplicate.
      dependencies.contents().saveWal(record.id(), copy.folder());
    }
    var moved = store.setAside(new Copy(copy.folder(), copy.place(), record), place, mayReturn);
    // A replica that should have these points must not start empty, so it keeps its twin.
    if (owner != null && catalog.stateAt(dependencies.probe().self(), owner).isEmpty()) {
      dependencies.records().forget(owner);
    }
    return moved;
  }
}
