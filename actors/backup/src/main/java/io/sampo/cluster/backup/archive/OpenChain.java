package io.sampo.cluster.backup.archive;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The chain that this peer appends to. This object has the authoritative descriptor, and writes it
 * over the one in the store, unless a successor or a copy of the cluster has taken the chain.
 * Thread-safe; methods block.
 */
final class OpenChain {
  /**
   * The attempts at a conditional write of the descriptor. One fails only if another writer is at
   * work, or if the store's client has repeated a request that had succeeded.
   */
  private static final int MAX_ATTEMPTS = 3;

  private final ArchiveContext context;
  private final ChainWriter writer;
  private final BooleanSupplier isClosed;

  private volatile Chain stored;
  private volatile @Nullable Chain rival;

  /**
   * The store's tag for the descriptor, if that is known to equal {@link #stored}. While the tag is
   * unchanged, the file need not be read.
   */
  private @Nullable String tag;

  OpenChain(ArchiveContext context, ChainWriter writer, Chain stored, BooleanSupplier isClosed) {
    this.context = context;
    this.writer = writer;
    this.stored = stored;
    this.isClosed = isClosed;
  }

  ChainWriter writer() {
    return writer;
  }

  /** Returns the descriptor as this peer has last written it. Does not block. */
  Chain stored() {
    return stored;
  }

  /** Returns the session in which this peer writes the chain. Does not block. */
  ArchiveSession session() {
    return Objects.requireNonNull(stored.session());
  }

  /**
   * Returns the descriptor that another writer has stored, if the last update has found one. Does
   * not block.
   */
  Optional<Chain> rival() {
    return Optional.ofNullable(rival);
  }

  /** Changes the descriptor, or throws if there is a {@link #rival}. */
  void update(UnaryOperator<Chain> change) {
    if (!tryUpdate(change)) {
      throw ArchiveRepository.changedMeanwhile();
    }
  }

  /**
   * Changes the descriptor, and writes it again if it is missing or damaged. Returns false if there
   * is a {@link #rival}.
   */
  synchronized boolean tryUpdate(UnaryOperator<Chain> change) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      var seen = context.repository().findDescriptor(stored.collection(), stored.id()).orElse(null);
      if (isClosed.getAsBoolean()
          || (seen == null && context.archived(stored.collection()).isEmpty())) {
        // Write nothing. The archiver is closed, or archiving is off and a user may have deleted
        // the archive.
        return true;
      }
      var found = seen == null ? null : read(seen);
      if (found != null && (found.session() == null || !session().continues(found.session()))) {
        rival = found;
        return false;
      }
      var changed = change.apply(stored);
      if (found == null) {
        changed =
            changed.after(
                new Chain.Incident(
                    context.nowMillis(),
                    "the descriptor of the growing range was missing or damaged"));
      }
      boolean isCurrent = changed.equals(found);
      if (isCurrent || write(seen, changed)) {
        tag = isCurrent && seen != null ? seen.file().tag() : null;
        stored = changed;
        rival = null;
        return true;
      }
    }
    throw ArchiveRepository.changedMeanwhile();
  }

  private @Nullable Chain read(ArchiveRepository.Descriptor seen) {
    return tag != null && tag.equals(seen.file().tag())
        ? stored
        : context.repository().readIfValid(seen).orElse(null);
  }

  private boolean write(ArchiveRepository.@Nullable Descriptor seen, Chain chain) {
    if (seen != null) {
      return context.repository().replace(seen, chain);
    }
    context.repository().write(chain);
    return true;
  }

  /**
   * Returns an end at this writer's last chunk. Readers then ignore the chunks that other writers
   * have added after it.
   */
  Chain.End endHere(String reason) {
    long millis = Math.max(context.nowMillis(), writer.completeMillis());
    return new Chain.End(millis, reason, writer.lastChunk().file());
  }

  /**
   * Stores how far the chain is complete beyond its last chunk, so that a successor with a slow
   * clock dates no write into those moments. If the descriptor is lost or another writer's, this
   * does nothing, and the next round deals with that.
   */
  synchronized void storeIdle(Timeline.Idle idle) {
    if (isClosed.getAsBoolean() || idle.equals(stored.times().idle())) {
      return;
    }
    var seen = context.repository().findDescriptor(stored.collection(), stored.id()).orElse(null);
    var changed = stored.with(stored.times().with(idle));
    if (seen != null && stored.equals(read(seen)) && write(seen, changed)) {
      tag = null;
      stored = changed;
    }
  }

  /** Returns the newest moment that the chain restores, if it has a usable base. Does not block. */
  OptionalLong restorableMillis() {
    var base = stored.newestBase().orElse(null);
    return base == null
        ? OptionalLong.empty()
        : OptionalLong.of(
            base.hole() == null ? writer.completeMillis() : base.hole().completeMillis());
  }
}
