package io.sampo.shard.wal;

import io.sampo.shard.core.UpdatedPointIdExtractor;
import io.sampo.shard.model.Origin;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionToWalOffsetIndex.Checkpoint;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.storage.operation.OperationSizeEstimator;
import io.sampo.storage.shard.Deadline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;

/**
 * Finds given operations in this peer's WAL. Unlike {@link WalDeltaReader}, it needs no open
 * replica, so it also reads the history of one that is closed, replaced or dropped. Blocks;
 * thread-safe.
 *
 * <p>It returns each writer's operations without holes. An empty result therefore shows that this
 * WAL lacks the next operation of every writer.
 */
public final class HistorySearch {
  /** Where recent searches have ended. A reader that continues there decodes nothing twice. */
  private static final int MAX_BOOKMARKS = 16;

  private static final int MAX_BOOKMARKED_REPLICAS = 1024;

  /** A missing operation is not expected this far behind its successors. */
  private static final long MAX_SKIPPED_BYTES = 128L << 20;

  private final RetainedWalReader history;

  /** In the order of their last use. Guarded by {@code this}. */
  private final LinkedHashMap<ReplicaId, ArrayDeque<Checkpoint>> bookmarks = new LinkedHashMap<>();

  /**
   * A search for the operations that are in {@code wanted} and not in {@code known}. The first may
   * exceed the limits.
   *
   * @param maxPoints the limit on changed points, which excludes migrated ones
   */
  public record Query(VersionVector known, VersionVector wanted, long maxBytes, int maxPoints) {}

  public HistorySearch(RetainedWalReader history) {
    this.history = history;
  }

  /** Returns operations of the replica that include all those which this WAL may lack. */
  public VersionVector floor(ReplicaId id, VersionToWalOffsetIndex checkpoints, VersionVector all) {
    return checkpoints
        .floor(history.firstRetained(id.persistenceId()))
        .filter(all::covers)
        .orElse(all);
  }

  /** Runs a search. Checkpoints and bookmarks only tell it where to look first. */
  public List<OperationLogged> find(
      ReplicaId id, VersionToWalOffsetIndex checkpoints, Query query, Deadline deadline) {
    var pid = id.persistenceId();
    var search = new Search(id, query, deadline);
    long start =
        1
            + Math.max(
                checkpoints.from(query.known(), history.firstRetained(pid)),
                bookmark(id, query.known()));
    boolean triedAll = false;
    while (true) {
      deadline.check();
      long first = history.firstRetained(pid);
      triedAll |= start <= first;
      int before = search.found.size();
      boolean retained = search.pass(Math.max(start, first), history.lastLogged(pid));
      if (search.isDone()) {
        break;
      }
      if (search.firstSkipped > 0 && search.found.size() > before) {
        start = search.firstSkipped;
      } else if (!triedAll || (!retained && history.firstRetained(pid) > first)) {
        start = 0;
      } else {
        break;
      }
    }
    search.ends.forEach(end -> remember(id, end));
    return search.found;
  }

  private synchronized long bookmark(ReplicaId id, VersionVector known) {
    var marks = bookmarks.get(id);
    return marks == null
        ? 0
        : marks.stream()
            .filter(mark -> known.covers(mark.versionVector()))
            .mapToLong(Checkpoint::operation)
            .max()
            .orElse(0);
  }

  private synchronized void remember(ReplicaId id, Checkpoint mark) {
    var marks = Objects.requireNonNullElseGet(bookmarks.get(id), ArrayDeque<Checkpoint>::new);
    marks.remove(mark);
    marks.addLast(mark);
    if (marks.size() > MAX_BOOKMARKS) {
      marks.removeFirst();
    }
    bookmarks.putLast(id, marks);
    if (bookmarks.size() > MAX_BOOKMARKED_REPLICAS) {
      bookmarks.pollFirstEntry();
    }
  }

  private final class Search {
    final List<OperationLogged> found = new ArrayList<>();

    /** The positions before and after the last operation, which a reader may take only in part. */
    List<Checkpoint> ends = List.of();

    /** The first event of this pass that came before its predecessor, or 0. */
    long firstSkipped;

    private final ReplicaId id;
    private final Query query;
    private final Deadline deadline;
    private VersionVector reached;
    private long bytes;
    private long points;
    private long skippedBytes;
    private boolean full;

    Search(ReplicaId id, Query query, Deadline deadline) {
      this.id = id;
      this.query = query;
      this.deadline = deadline;
      this.reached = query.known();
    }

    boolean isDone() {
      return full || reached.covers(query.wanted());
    }

    boolean pass(long from, long to) {
      firstSkipped = 0;
      skippedBytes = 0;
      return from > to || history.read(id.persistenceId(), from, to, this::visit);
    }

    private boolean visit(ReplicaEvent event) {
      deadline.check();
      if (!(event instanceof OperationLogged logged)
          || !query.wanted().has(logged.stamp())
          || reached.has(logged.stamp())) {
        return true;
      }
      long size = OperationSizeEstimator.estimateBytes(logged.update());
      if (query.wanted().hasPredecessor(logged.stamp())
          && !reached.hasPredecessor(logged.stamp())) {
        firstSkipped = firstSkipped == 0 ? logged.operation() : firstSkipped;
        skippedBytes += size;
        return skippedBytes < MAX_SKIPPED_BYTES;
      }
      take(logged, size);
      return !isDone();
    }

    private void take(OperationLogged logged, long size) {
      long limit = firstSkipped == 0 ? Long.MAX_VALUE : firstSkipped - 1;
      var before = new Checkpoint(Math.min(limit, logged.operation() - 1), reached);
      reached = reached.with(logged.stamp());
      ends = List.of(before, new Checkpoint(Math.min(limit, logged.operation()), reached));
      found.add(logged);
      bytes += size;
      if (logged.tag().origin() != Origin.MIGRATION) {
        points += UpdatedPointIdExtractor.of(logged.update()).size();
      }
      full = bytes >= query.maxBytes() || points >= query.maxPoints();
    }
  }
}
