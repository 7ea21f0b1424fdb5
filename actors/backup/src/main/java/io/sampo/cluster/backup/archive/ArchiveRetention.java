package io.sampo.cluster.backup.archive;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the retention to all chains of a collection. It decides from the last listing, so it
 * sends requests only when something has expired. Methods block; one thread calls them.
 */
final class ArchiveRetention {
  private final ArchiveContext context;
  private final UUID collection;
  private final Supplier<Optional<OpenChain>> openChain;
  private final ArchiveWatch watch;
  private final Runnable releaseClaim;
  private final ChainExpirer expirer;

  private volatile boolean isOutdated = true;
  private long dueNanos;
  private boolean hasSeenOpenChain;

  /**
   * The open chain as it was before a trim. It is kept until the files that the trim has dropped
   * are deleted.
   */
  private @Nullable Chain untrimmed;

  ArchiveRetention(
      ArchiveContext context,
      UUID collection,
      Supplier<Optional<OpenChain>> openChain,
      ArchiveWatch watch,
      Runnable releaseClaim) {
    this.context = context;
    this.collection = collection;
    this.openChain = openChain;
    this.watch = watch;
    this.releaseClaim = releaseClaim;
    expirer = new ChainExpirer(context);
    dueNanos = context.scheduler().nanoTime();
  }

  /**
   * Notes that the last listing is outdated, because a chain has begun or ended since. Thread-safe;
   * does not block.
   */
  void invalidate() {
    isOutdated = true;
  }

  void applyIfDue() {
    var chain = openChain.get().orElse(null);
    if (chain != null && !hasSeenOpenChain) {
      hasSeenOpenChain = true;
      // The former writer may have stopped between a trim and the deletion of its files, so that
      // deletion is repeated once.
      untrimmed = chain.stored().firstChunk() > 0 ? chain.stored() : null;
    }
    var retention = context.retentionOf(collection).orElse(null);
    if (chain != null && retention != null && retention.toSeconds() != chain.stored().retainSec()) {
      chain.update(stored -> stored.retainedFor(retention));
      // Apply the new retention to the ended chains now, too.
      dueNanos = context.scheduler().nanoTime();
    }
    if (context.scheduler().nanoTime() - dueNanos >= 0
        && (isOutdated || hasWork(watch.listing()))
        && !context.isBeingRestored(collection)) {
      dueNanos = context.scheduler().nanoTime() + context.policy().upkeepPause().toNanos();
      isOutdated = false;
      var listing = watch.list();
      if (hasWork(listing)) {
        invalidate();
        apply(listing);
      }
    }
  }

  private boolean hasWork(ArchiveRepository.Listing listing) {
    var current = openChain.get();
    return untrimmed != null
        || current.filter(chain -> expirer.needsTrim(chain.stored())).isPresent()
        || !dueChains(listing, current).isEmpty()
        || !dueDescriptors(listing, current).isEmpty()
        || isGone(listing, current);
  }

  private void apply(ArchiveRepository.Listing listing) {
    // Get the open chain after the listing was made. Otherwise a chain that has just been opened
    // could be listed but not known as open, and be ended as abandoned.
    var current = openChain.get();
    var reason =
        context.archived(collection).isPresent()
            ? "another range took over"
            : context.reasonOfEnd(collection);
    dueChains(listing, current).forEach(chain -> expirer.retire(chain, reason));
    dueDescriptors(listing, current).forEach(expirer::remove);
    current.ifPresent(this::trim);
    if (untrimmed != null) {
      var before = untrimmed;
      context
          .repository()
          .find(collection, before.id())
          .ifPresent(stored -> expirer.removeTrimmed(before, stored));
      untrimmed = null;
    }
    if (isGone(listing, current)) {
      releaseClaim.run();
    }
  }

  private void trim(OpenChain chain) {
    var before = chain.stored();
    if (expirer.wouldKeepDamagedBase(before)) {
      watch.suspect();
      watch.inspectIfDue();
    } else if (expirer.needsTrim(before)) {
      chain.update(expirer::trim);
      if (untrimmed == null && !chain.stored().equals(before)) {
        untrimmed = before;
      }
    }
  }

  private List<Chain> dueChains(ArchiveRepository.Listing listing, Optional<OpenChain> current) {
    boolean isOpening = current.isEmpty() && context.archived(collection).isPresent();
    return listing.chains().stream()
        .filter(chain -> !isOpen(chain.id(), current) && (chain.end() != null || !isOpening))
        .filter(expirer::needsRetiring)
        .toList();
  }

  private List<ArchiveRepository.Descriptor> dueDescriptors(
      ArchiveRepository.Listing listing, Optional<OpenChain> current) {
    return listing.damaged().stream()
        .filter(damaged -> !isOpen(damaged.chain(), current) && expirer.isExpired(damaged))
        .toList();
  }

  private static boolean isOpen(UUID chain, Optional<OpenChain> current) {
    return current.filter(one -> one.writer().id().equals(chain)).isPresent();
  }

  private boolean isGone(ArchiveRepository.Listing listing, Optional<OpenChain> current) {
    return current.isEmpty()
        && context.archived(collection).isEmpty()
        && listing.valid().isEmpty()
        && listing.damaged().isEmpty();
  }
}
