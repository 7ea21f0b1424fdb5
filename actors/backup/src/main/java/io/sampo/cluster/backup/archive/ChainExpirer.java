package io.sampo.cluster.backup.archive;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what the retention no longer needs. Methods block. */
record ChainExpirer(ArchiveContext context) {
  private static final Logger LOG = LoggerFactory.getLogger(ChainExpirer.class);

  /** The retention of a damaged chain whose collection no longer has one. */
  private static final Duration DAMAGED_RETENTION = Duration.ofDays(7);

  /** A writer that has given no sign of life for so long is gone. */
  private static final Duration ABANDONED_AFTER = ArchivePolicy.ALIVE_INTERVAL.multipliedBy(3);

  /** The longest time from the publication of a base until its chain lists it. */
  private static final Duration MAX_UNLISTED_AGE = Duration.ofHours(1);

  /** Returns true if {@link #trim} has something to do. Does not block. */
  boolean needsTrim(Chain open) {
    return open.bases().isEmpty()
        ? open.startedMillis() < ArchivePolicy.horizon(open, context.clock())
        : !ArchivePolicy.trim(open, context.clock()).equals(open);
  }

  /** Returns what is to be kept of the open chain. */
  Chain trim(Chain stored) {
    var chain = withCurrentRetention(stored);
    if (!chain.bases().isEmpty()) {
      return ArchivePolicy.trim(chain, context.clock());
    }
    // Base backups keep failing, and only the change stream can use the chunks.
    long first = chain.firstChunk();
    for (var chunks = context.repository().chunks().iterate(chain, first); chunks.hasNext(); ) {
      var name = chunks.next().name();
      if (name.completeMillis() >= ArchivePolicy.horizon(chain, context.clock())) {
        break;
      }
      first = name.number();
    }
    return chain.retaining(first, List.of());
  }

  /**
   * A change of {@code retain_sec} applies to all chains, also to those that have ended. It never
   * shortens one that another cluster may count on.
   */
  private Chain withCurrentRetention(Chain chain) {
    return context
        .retentionOf(chain.collection())
        .filter(retention -> retention.toSeconds() > chain.retainSec() || !context.isForeign(chain))
        .map(chain::retainedFor)
        .orElse(chain);
  }

  /** Deletes the chunks and backups that a stored chain no longer lists. */
  void removeTrimmed(Chain before, Chain stored) {
    context.repository().chunks().removeExpired(stored);
    removeUnusedBases(before);
  }

  /** Returns true if {@link #retire(Chain, String)} has something to do. Does not block. */
  boolean needsRetiring(Chain stored) {
    if (stored.end() == null) {
      return !context.isForeign(stored)
          || stored.aliveMillis() < context.clock().horizonMillis(ABANDONED_AFTER);
    }
    var chain = withCurrentRetention(stored);
    return isExpired(chain) || !ArchivePolicy.trim(chain, context.clock()).equals(stored);
  }

  /** Ends a chain that no peer writes, and deletes it once its retention has passed. */
  void retire(Chain stored, String reason) {
    if (!needsRetiring(stored)) {
      return;
    }
    var chain = withCurrentRetention(stored);
    if (chain.end() == null) {
      context
          .repository()
          .update(
              stored,
              chain.ended(
                  context.nowMillis(), context.isForeign(chain) ? "its writer is gone" : reason));
    } else if (isExpired(chain)) {
      remove(chain);
    } else {
      var trimmed = ArchivePolicy.trim(chain, context.clock());
      context.repository().update(stored, trimmed);
      removeTrimmed(stored, trimmed);
    }
  }

  /** A chain that ended while this cluster's clock was ahead does not wait for that date. */
  private boolean isExpired(Chain chain) {
    var end = chain.end();
    return ArchivePolicy.isExpired(chain, context.clock())
        || (end != null
            && !context.isForeign(chain)
            && context.clock().isFromEarlierSetting(end.millis(), chain.retention()));
  }

  /** Returns true once an operator has had the time of the retention to replace the file. */
  boolean isExpired(ArchiveRepository.Descriptor damaged) {
    var retention = context.retentionOf(damaged.collection()).orElse(DAMAGED_RETENTION);
    return damaged.file().written().toEpochMilli() < context.clock().horizonMillis(retention);
  }

  void remove(ArchiveRepository.Descriptor damaged) {
    var collection = damaged.collection();
    remove(
        new Chain(
            Chain.FORMAT,
            collection,
            damaged.chain(),
            collection.toString(),
            context.self(),
            0,
            0,
            0,
            List.of(),
            new Chain.End(0, "its descriptor was damaged", null),
            null,
            0,
            null,
            null));
  }

  /** First takes the range away, so that a crash leaves no range that cannot be restored. */
  void remove(Chain chain) {
    var emptied = chain.retaining(chain.firstChunk(), List.of());
    context.repository().write(emptied);
    removeUnusedBases(chain);
    context.repository().remove(emptied);
    LOG.info("Deleted an archived range of collection {}", chain.name());
  }

  /**
   * Deletes the bases that a chain has given up, even damaged ones, and those that a failure has
   * left in no chain. A damaged chain may list any of the latter that is not newer than itself, and
   * a copy of this cluster may be about to list a new one.
   */
  private void removeUnusedBases(Chain before) {
    var all = context.backups().basesOf(before.collection());
    var listing = context.repository().list(before.collection());
    boolean isShared =
        listing.chains().stream()
            .anyMatch(chain -> chain.end() == null && context.isForeign(chain));
    var settled =
        isShared
            ? Instant.ofEpochMilli(context.clock().horizonMillis(MAX_UNLISTED_AGE))
            : Instant.MAX;
    var unused = new HashSet<String>();
    before.bases().forEach(base -> unused.add(base.backup()));
    all.forEach((name, written) -> {
      if (written.isBefore(settled)
          && listing.damaged().stream()
              .allMatch(damaged -> written.isAfter(damaged.file().written()))) {
        unused.add(name);
      }
    });
    unused.removeAll(listing.bases());
    context.backups().deleteBases(unused);
  }
}
