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

  /**
   * A foreign chain counts as abandoned if its writer has not renewed {@link Chain#aliveMillis} for
   * this long.
   */
  private static final Duration ABANDONED_AFTER = ArchivePolicy.ALIVE_INTERVAL.multipliedBy(3);

  /**
   * How long a copy of this cluster may take to list a new base in its chain, after it has stored
   * the backup.
   */
  private static final Duration MAX_UNLISTED_AGE = Duration.ofHours(1);

  /** Returns true if {@link #trim} has something to do. Does not block. */
  boolean needsTrim(Chain open) {
    return open.bases().isEmpty()
        ? open.startedMillis() < ArchivePolicy.horizon(open, context.clock())
        : !ArchivePolicy.trim(open, context.clock()).equals(open);
  }

  /**
   * Returns true if a trim would drop a usable base in favour of one whose content turns out to be
   * damaged. An inspection must then record that, which makes the next trim keep the earlier base.
   */
  boolean wouldKeepDamagedBase(Chain stored) {
    var kept = ArchivePolicy.trim(withCurrentRetention(stored), context.clock()).usableBases();
    return kept.size() < stored.usableBases().size()
        && !context.backups().isIntact(kept.getFirst().backup());
  }

  /** Returns what is to be kept of the open chain. */
  Chain trim(Chain stored) {
    var chain = withCurrentRetention(stored);
    if (!chain.bases().isEmpty()) {
      return ArchivePolicy.trim(chain, context.clock());
    }
    // The chain has no base, as when backups keep failing. Only readers of the feed can use its
    // chunks, so drop those before the horizon.
    long first = chain.firstChunk();
    for (var chunks = context.chunks().iterate(chain, first); chunks.hasNext(); ) {
      var name = chunks.next().name();
      if (name.completeMillis() >= ArchivePolicy.horizon(chain, context.clock())) {
        break;
      }
      first = name.number();
    }
    return chain.retaining(first, List.of());
  }

  /**
   * Returns the chain with the collection's present {@code retain_sec}, which also applies to
   * chains that have ended. The retention of a foreign chain is never shortened, because another
   * cluster may rely on it.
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
    context.chunks().removeExpired(stored);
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

  /**
   * Applies the retention to a chain that no peer of this cluster writes. It ends the chain if that
   * is still open, and otherwise trims it, or deletes it once its retention has passed.
   */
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
    } else if (wouldKeepDamagedBase(stored)) {
      context.bases().invalidate();
      new ChainInspector(context).inspect(stored);
    } else {
      var trimmed = ArchivePolicy.trim(chain, context.clock());
      context.repository().update(stored, trimmed);
      removeTrimmed(stored, trimmed);
    }
  }

  /**
   * Returns true if an ended chain's retention has passed. That includes an own chain whose end
   * lies far in the future because the clock was ahead, which would otherwise stay until that date.
   */
  private boolean isExpired(Chain chain) {
    var end = chain.end();
    return ArchivePolicy.isExpired(chain, context.clock())
        || (end != null
            && !context.isForeign(chain)
            && context.clock().isFromEarlierSetting(end.millis(), chain.retention()));
  }

  /**
   * Returns true if a damaged descriptor is older than the retention. Until then, an operator may
   * replace the file.
   */
  boolean isExpired(ArchiveRepository.Descriptor damaged) {
    var retention = context.retentionOf(damaged.collection()).orElse(DAMAGED_RETENTION);
    return damaged.file().written().toEpochMilli() < context.clock().horizonMillis(retention);
  }

  void remove(ArchiveRepository.Descriptor damaged) {
    var collection = damaged.collection();
    remove(
        Chain.empty(collection, damaged.chain(), collection.toString(), context.self(), 0)
            .ended(0, "its descriptor was damaged"));
  }

  /**
   * Deletes a chain. Its bases are first removed from the descriptor, so that a crash cannot leave
   * a listed range whose files are gone.
   */
  void remove(Chain chain) {
    var emptied = chain.retaining(chain.firstChunk(), List.of());
    context.repository().write(emptied);
    removeUnusedBases(chain);
    context.repository().remove(emptied);
    LOG.info("Deleted an archived range of collection {}", chain.name());
  }

  /**
   * Deletes the backups of bases that no chain lists. These are the ones that a chain has dropped,
   * even if damaged, and those that a failure has left in no chain. Two kinds of the latter are
   * spared: those that are not newer than a damaged descriptor, which may list them, and recent
   * ones that a copy of this cluster may be about to list.
   */
  private void removeUnusedBases(Chain before) {
    var all = context.bases().basesOf(before.collection());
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
