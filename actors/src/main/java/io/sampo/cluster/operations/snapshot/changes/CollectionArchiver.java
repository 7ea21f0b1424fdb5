package io.sampo.cluster.operations.snapshot.changes;

import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.operations.schedule.ArchiveClaims;
import io.sampo.cluster.operations.snapshot.api.ArchivesApi;
import io.sampo.cluster.operations.snapshot.backup.BackupRequest;
import io.sampo.storage.model.RejectedException;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives one collection that this peer has claimed. Rounds append chunks. Upkeep takes bases and
 * applies the retention; it runs beside them, because it can take hours. Thread-safe.
 */
final class CollectionArchiver {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionArchiver.class);

  private final ArchiveContext node;
  private final UUID collection;
  private final Semaphore permits;
  private final Runnable followCatalog;
  private final DefinitionLog definitions = new DefinitionLog();
  private final RepeatedTask rounds;
  private final RepeatedTask upkeep;
  private final Object roundLock = new Object();
  private final Object chainLock = new Object();

  private volatile @Nullable OpenChain open;
  private volatile boolean isClosed;

  /** The newest moment that an earlier chain restores, or when this archiver started. */
  private volatile long coveredMillis;

  /** Only the upkeep uses it. */
  private long expiryDueNanos;

  /** The chain that rounds append to. */
  private static final class OpenChain {
    final ChainWriter writer;
    volatile Chain stored;

    /** The writer's counts that the newest base includes. Only the upkeep uses them. */
    long baseBytes;

    long baseReshapings;

    /** The chain before a trim, until the files that it gave up are deleted. Also the upkeep's. */
    @Nullable Chain untrimmed;

    OpenChain(ChainWriter writer, Chain stored) {
      this.writer = writer;
      this.stored = stored;
    }
  }

  /**
   * Creates an archiver.
   *
   * @param permits bounds the rounds of all collections, and their heap
   * @param followCatalog calls {@link #changed} now for any change that it has not been told
   */
  CollectionArchiver(
      ArchiveContext node, UUID collection, Semaphore permits, Runnable followCatalog) {
    this.node = node;
    this.collection = collection;
    this.permits = permits;
    this.followCatalog = followCatalog;
    rounds = new RepeatedTask(node, node.interval(), () -> archive(false), this::warn);
    upkeep = new RepeatedTask(node, node.policy().minBaseAge(), this::maintain, this::warn);
    coveredMillis = node.nowMillis();
    expiryDueNanos = node.scheduler().nanoTime();
    node.archived(collection).ifPresent(entry -> definitions.add(coveredMillis, entry));
  }

  private void warn(String error) {
    node.archived(collection)
        .ifPresentOrElse(
            entry -> LOG.warn("Cannot archive collection {} now: {}", entry.name(), error),
            () -> LOG.warn("Cannot expire archive {} now: {}", collection, error));
  }

  /** Starts the work that is due. Does not block. */
  void tick() {
    rounds.startIfDue();
    upkeep.startIfDue();
  }

  /** Notes a change of the collection. Does not block. */
  void changed(CollectionChange change) {
    var before = change.before();
    var after = change.after();
    if (after != null) {
      definitions.add(node.nowMillis(), after);
    }
    if (after == null
        || before == null
        || !after.config().settings().equals(before.config().settings())
        || !Objects.equals(after.restore(), before.restore())) {
      rounds.hurry();
    }
  }

  /** Stops all further work, because another peer has claimed the collection. */
  void close() {
    isClosed = true;
  }

  /** Stores everything that has been acknowledged, and makes the present restorable. Blocks. */
  void flush() {
    archive(true);
  }

  private void archive(boolean seals) {
    synchronized (roundLock) {
      permits.acquireUninterruptibly();
      try {
        if (!isClosed) {
          round(seals);
        }
      } finally {
        permits.release();
      }
    }
  }

  private void round(boolean seals) {
    var entry = node.catalog().state().collection(collection).orElse(null);
    var chain = open;
    if (entry == null || !ArchiveClaims.isArchived(entry)) {
      if (chain != null) {
        if (entry != null) {
          appendLast(chain, entry);
        }
        end(chain, reasonOfEnd());
      }
      return;
    }
    if (chain == null) {
      var term =
          node.members().isUpToDate() && RestoreRules.unfinished(entry).isEmpty()
              ? node.confirmClaim(collection)
              : OptionalLong.empty();
      if (term.isEmpty()) {
        rounds.hurry();
        return;
      }
      chain = openChain(entry, term.getAsLong());
      open = chain;
    }
    var gap = chain.writer.append(entry, this::confirm);
    if (gap.isPresent()) {
      LOG.warn("The archive of collection {} has a {}", entry.name(), gap.get());
      end(chain, gap.get());
      rounds.hurry();
      return;
    }
    if (seals) {
      chain.writer.seal();
    }
    upkeep.wake();
  }

  private boolean confirm() {
    boolean isClaimed = node.confirmClaim(collection).isPresent();
    followCatalog.run(); // a new state is visible before its listeners have run
    return isClaimed;
  }

  private void appendLast(OpenChain chain, CollectionEntry entry) {
    try {
      chain.writer.append(entry, this::confirm);
    } catch (RejectedException e) {
      LOG.warn("Cannot archive the last writes to collection {}: {}", entry.name(), e.getMessage());
    }
  }

  private String reasonOfEnd() {
    return node.catalog().state().collection(collection).isEmpty()
        ? "the collection was deleted"
        : "sampo_changes was switched off";
  }

  private OpenChain openChain(CollectionEntry entry, long term) {
    var retention = entry.config().settings().changeRetention().orElseThrow();
    var repository = node.repository();
    var chains = repository.chainsOf(collection);
    if (definitions.pending().isEmpty()) {
      definitions.add(node.nowMillis(), entry);
    }
    if (!chains.isEmpty() && chains.getLast().end() == null) {
      var last = chains.getLast();
      var resumed = ChainWriter.resume(node, definitions, last, term);
      if (resumed.isPresent()) {
        var taken = last.writtenBy(node.self(), retention);
        repository.write(taken);
        return new OpenChain(resumed.get(), taken);
      }
      repository.write(last.ended(node.nowMillis(), "gap: the last chunk is missing or damaged"));
    }
    var writer = ChainWriter.start(node, definitions, entry, retention, term);
    return new OpenChain(writer, repository.find(collection, writer.id()).orElseThrow());
  }

  private void end(OpenChain chain, String reason) {
    chain.writer.seal();
    update(chain, stored -> stored.ended(node.nowMillis(), reason));
    coveredMillis = restorableMillis(chain);
    open = null;
  }

  /** Changes the stored chain, unless it has been deleted. Replaces a damaged descriptor. */
  private void update(OpenChain chain, UnaryOperator<Chain> change) {
    synchronized (chainLock) {
      var stored = node.repository().find(collection, chain.writer.id());
      if ((stored.isPresent() || node.repository().exists(collection, chain.writer.id()))
          && !isClosed) {
        var changed = change.apply(stored.orElse(chain.stored));
        if (!stored.equals(Optional.of(changed))) {
          node.repository().write(changed);
        }
        chain.stored = changed;
      }
    }
  }

  private void maintain() {
    if (isClosed || !node.members().isUpToDate()) {
      return;
    }
    try {
      var chain = open;
      if (chain != null) {
        node.archived(collection)
            .flatMap(entry -> entry.config().settings().changeRetention())
            .filter(retention -> retention.toSeconds() != chain.stored.retainSec())
            .ifPresent(
                retention -> {
                  update(chain, stored -> stored.writtenBy(node.self(), retention));
                  expiryDueNanos = node.scheduler().nanoTime(); // for the other chains
                });
        chain.writer.checkpoint().ifPresent(checkpoint -> takeBaseIfDue(chain, checkpoint));
      }
    } finally {
      // Also after a failure, which may be a full disk.
      if (node.scheduler().nanoTime() - expiryDueNanos >= 0 && !node.isBeingRestored(collection)) {
        expiryDueNanos = node.scheduler().nanoTime() + node.policy().upkeepPause().toNanos();
        expire();
      }
    }
  }

  private void takeBaseIfDue(OpenChain chain, ChainWriter.Checkpoint checkpoint) {
    var backlog =
        new ArchivePolicy.Backlog(
            checkpoint.bytes() - chain.baseBytes, checkpoint.reshapings() > chain.baseReshapings);
    // Without a base, the chunks after an old checkpoint may have expired.
    if (checkpoint.chunk() < chain.stored.firstChunk()
        || !BaseCheck.isSettled(checkpoint.entry())
        || !node.policy().needsBase(chain.stored, backlog, node.nowMillis())
        // Otherwise a successor may have continued from before the checkpoint.
        || node.confirmClaim(collection).isEmpty()) {
      return;
    }
    node.repository().requireRoom(0);
    long correctionMillis = node.nowMillis() - node.clock().millis();
    var backup =
        node.backups()
            .createBase(
                checkpoint.entry(),
                new BaseCheck(node.catalog(), checkpoint)::require,
                node.repository()::requireRoom);
    var origin = Objects.requireNonNull(backup.origin());
    var base =
        new Chain.Base(
            backup.name(),
            origin.startedMillis() + correctionMillis,
            origin.capturedMillis() + Math.max(0, correctionMillis) + 1,
            backup.sizeBytes(),
            checkpoint.chunk(),
            checkpoint.cursor().index());
    update(chain, stored -> stored.with(base));
    chain.baseBytes = checkpoint.bytes();
    chain.baseReshapings = checkpoint.reshapings();
    flush();
  }

  private void expire() {
    var expirer = new ChainExpirer(node);
    var listing = node.repository().list(collection);
    // Read after the listing, so that a chain that has just been opened is not taken for abandoned.
    var current = open;
    boolean isArchived = node.archived(collection).isPresent();
    Predicate<UUID> isOpen = id -> current != null && id.equals(current.writer.id());
    for (var chain : listing.chains()) {
      if (!isOpen.test(chain.id()) && (chain.end() != null || current != null || !isArchived)) {
        expirer.retire(chain, isArchived ? "another range took over" : reasonOfEnd());
      }
    }
    listing.damaged().stream()
        .filter(damaged -> !isOpen.test(damaged.chain()))
        .forEach(expirer::retire);
    if (current != null) {
      trim(current, expirer);
      abandonIfDeleted(current);
    } else if (!isArchived && listing.chains().isEmpty() && listing.damaged().isEmpty()) {
      node.commands()
          .execute(ArchiveClaims.set(collection, null), null)
          .toCompletableFuture()
          .join();
    }
  }

  private void trim(OpenChain chain, ChainExpirer expirer) {
    var before = chain.stored;
    // No later base would replace it while the collection is idle, and a damaged one stops sweeps.
    var unusable = before.newestBase().filter(base -> !node.backups().isReadable(base.backup()));
    if (unusable.isPresent()) {
      chain.baseBytes = 0;
    }
    update(
        chain,
        stored ->
            expirer.trim(
                stored.retaining(
                    stored.firstChunk(),
                    stored.bases().stream()
                        .filter(base -> !unusable.equals(Optional.of(base)))
                        .toList())));
    if (chain.untrimmed == null && !chain.stored.equals(before)) {
      chain.untrimmed = before;
    }
    if (chain.untrimmed != null) {
      expirer.removeTrimmed(chain.untrimmed, chain.stored);
      chain.untrimmed = null;
    }
  }

  /** Starts over if somebody has emptied the store, or another peer has ended the chain. */
  private void abandonIfDeleted(OpenChain chain) {
    if (node.repository()
        .find(collection, chain.writer.id())
        .filter(found -> found.end() == null)
        .isEmpty()) {
      synchronized (roundLock) {
        if (chain.equals(open)) {
          open = null;
        }
      }
    }
  }

  boolean hasBase() {
    var chain = open;
    return chain != null && !chain.stored.bases().isEmpty();
  }

  private long restorableMillis(OpenChain chain) {
    return chain.stored.bases().isEmpty() ? coveredMillis : chain.writer.completeMillis();
  }

  /** Returns the time from which this peer's WAL must keep the operations. */
  Instant unarchivedSince() {
    var chain = open;
    return chain == null ? Instant.EPOCH : Instant.ofEpochMilli(chain.writer.completeMillis());
  }

  /** Describes the archive of the collection, which has {@code sampo_changes}. */
  BackupRequest.Archiving describe(CollectionEntry entry) {
    var chain = open;
    long newest = chain == null ? coveredMillis : restorableMillis(chain);
    var error =
        rounds
            .error()
            .or(() -> Optional.ofNullable(chain).flatMap(known -> known.writer.obstacle()))
            .or(upkeep::error);
    return new BackupRequest.Archiving(
        collection,
        chain == null ? null : chain.writer.id(),
        newest,
        new ArchivesApi.Status(
            entry.name(),
            node.self(),
            Math.max(0, node.nowMillis() - newest),
            node.interval().toMillis(),
            error.orElse(null)));
  }
}
