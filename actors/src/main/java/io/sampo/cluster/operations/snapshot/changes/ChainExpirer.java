package io.sampo.cluster.operations.snapshot.changes;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what the retention no longer needs. Methods block. */
record ChainExpirer(ArchiveContext node) {
  private static final Logger LOG = LoggerFactory.getLogger(ChainExpirer.class);

  /** The retention of a damaged chain whose collection no longer has one. */
  private static final Duration DAMAGED_RETENTION = Duration.ofDays(7);

  /** Returns what is to be kept of a chain that has not expired as a whole. */
  Chain trim(Chain stored) {
    var chain = withCurrentRetention(stored);
    long now = node.nowMillis();
    if (!chain.bases().isEmpty()) {
      return ArchivePolicy.trim(chain, now);
    }
    // Base backups keep failing, and only the change stream can use the chunks.
    long first = chain.firstChunk();
    for (var chunks = node.repository().iterate(chain, first); chunks.hasNext(); ) {
      var name = chunks.next().name();
      if (name.completeMillis() >= ArchivePolicy.horizon(chain, now)) {
        break;
      }
      first = name.number();
    }
    return chain.retaining(first, List.of());
  }

  /** A change of {@code retain_sec} applies to all chains, also to those that have ended. */
  private Chain withCurrentRetention(Chain chain) {
    return retentionOf(chain.collection())
        .map(retention -> chain.writtenBy(chain.peer(), retention))
        .orElse(chain);
  }

  private Optional<Duration> retentionOf(UUID collection) {
    return node.archived(collection).flatMap(entry -> entry.config().settings().changeRetention());
  }

  /** Deletes the chunks and backups that a stored chain no longer lists. */
  void removeTrimmed(Chain before, Chain stored) {
    node.repository().removeExpiredChunks(stored);
    removeUnusedBases(before);
  }

  /** Ends a chain that no peer writes, and deletes it once its retention has passed. */
  void retire(Chain stored, String reason) {
    var chain = withCurrentRetention(stored);
    long now = node.nowMillis();
    if (chain.end() == null) {
      node.repository().write(chain.ended(now, reason));
    } else if (ArchivePolicy.isExpired(chain, now)) {
      remove(chain);
    } else if (!ArchivePolicy.trim(chain, now).equals(stored)) {
      var trimmed = ArchivePolicy.trim(chain, now);
      node.repository().write(trimmed);
      removeTrimmed(stored, trimmed);
    }
  }

  /** Deletes a damaged chain once an operator has had the time of its retention to replace it. */
  void retire(ArchiveRepository.Descriptor damaged) {
    var age = Duration.between(damaged.file().written(), Instant.ofEpochMilli(node.nowMillis()));
    if (age.compareTo(retentionOf(damaged.collection()).orElse(DAMAGED_RETENTION)) > 0) {
      remove(damaged);
    }
  }

  void remove(ArchiveRepository.Descriptor damaged) {
    var collection = damaged.collection();
    remove(
        new Chain(
            Chain.FORMAT,
            collection,
            damaged.chain(),
            collection.toString(),
            node.self(),
            0,
            0,
            0,
            List.of(),
            new Chain.End(0, "its descriptor was damaged")));
  }

  /** First takes the range away, so that a crash leaves no range that cannot be restored. */
  void remove(Chain chain) {
    var emptied = chain.retaining(chain.firstChunk(), List.of());
    node.repository().write(emptied);
    removeUnusedBases(chain);
    node.repository().remove(emptied);
    LOG.info("Deleted an archived range of collection {}", chain.name());
  }

  /**
   * Deletes the bases that a chain has given up, even damaged ones, and those that a failure has
   * left in no chain. A damaged chain may list any of the latter that is not newer than itself.
   */
  private void removeUnusedBases(Chain before) {
    var all = node.backups().basesOf(before.collection());
    var listing = node.repository().list(before.collection());
    var unused = new HashSet<String>();
    before.bases().forEach(base -> unused.add(base.backup()));
    all.forEach(
        (name, written) -> {
          if (listing.damaged().stream()
              .allMatch(damaged -> written.isAfter(damaged.file().written()))) {
            unused.add(name);
          }
        });
    unused.removeAll(listing.bases());
    node.backups().deleteBases(unused);
  }
}
