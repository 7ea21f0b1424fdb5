package io.sampo.cluster.operations.snapshot.changes;

import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes what the retention no longer needs. Methods block. */
record ChainExpirer(ArchiveContext node) {
  private static final Logger LOG = LoggerFactory.getLogger(ChainExpirer.class);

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
    return node.archived(chain.collection())
        .flatMap(entry -> entry.config().settings().changeRetention())
        .map(retention -> chain.writtenBy(chain.peer(), retention))
        .orElse(chain);
  }

  /** Deletes the chunks and backups that a stored chain no longer lists. */
  void removeTrimmed(Chain chain) {
    node.repository().removeExpiredChunks(chain);
    removeUnusedBases(chain.collection());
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
      removeTrimmed(trimmed);
    }
  }

  /** First takes the range away, so that a crash leaves no range that cannot be restored. */
  void remove(Chain chain) {
    var emptied = chain.retaining(chain.firstChunk(), List.of());
    node.repository().write(emptied);
    removeUnusedBases(chain.collection());
    node.repository().remove(emptied);
    LOG.info("Deleted an archived range of collection {}", chain.name());
  }

  private void removeUnusedBases(UUID collection) {
    var all = node.backups().basesOf(collection);
    node.repository()
        .basesOf(collection)
        .ifPresent(
            needed ->
                all.stream()
                    .filter(name -> !needed.contains(name))
                    .forEach(node.backups()::deleteBase));
  }
}
