package io.sampo.cluster.backup.archive;

import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.RestoreRules;
import io.sampo.cluster.control.job.ClaimedJob;
import io.sampo.cluster.control.job.RepeatedTask;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Archives one collection that this peer has claimed. Rounds append chunks. Upkeep takes bases and
 * applies the retention, which can take hours, so rounds, inspections and vacuums run beside it.
 * Thread-safe.
 */
final class CollectionArchiver implements ClaimedJob.Worker {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionArchiver.class);

  /** Enough for a replica to start. A shard that is down delays a request by as much. */
  private static final Duration FLUSH_PATIENCE = Duration.ofSeconds(2);

  /** Enough for a base that shares most files with the last one, and less than a restore waits. */
  private static final Duration BASE_PATIENCE = Duration.ofSeconds(20);

  private static final Duration FLUSH_PAUSE = Duration.ofMillis(50);
  private static final String UNSTEADY_CLOCK = "gap: the clock has stepped forward too often";

  private final ArchiveContext context;
  private final UUID collection;
  private final Semaphore permits;
  private final Runnable followCatalog;
  private final DefinitionLog definitions = new DefinitionLog();
  private final ChainOpener opener;
  private final ArchiveWatch watch;
  private final ArchiveRetention retention;
  private final RepeatedTask rounds;
  private final RepeatedTask upkeep;
  private final RepeatedTask inspections;
  private final RepeatedTask vacuums;
  private final Object roundLock = new Object();

  private volatile @Nullable OpenChain open;
  private volatile boolean isClosed;
  private volatile boolean hasClockEndedChain;

  /** The newest moment that an earlier chain restores, or when this archiver started. */
  private volatile long coveredMillis;

  /** The announced changes that the stored chunks are known to cover. Guarded by the round lock. */
  private List<Long> sealedAnnouncements = List.of();

  /** Only the upkeep uses it. */
  private @Nullable BaseTaker bases;

  /**
   * Creates an archiver.
   *
   * @param permits bounds the rounds of all collections, and their heap
   * @param followCatalog calls {@link #changed} now for any change that it has not been told
   */
  CollectionArchiver(
      ArchiveContext context, UUID collection, Semaphore permits, Runnable followCatalog) {
    this.context = context;
    this.collection = collection;
    this.permits = permits;
    this.followCatalog = followCatalog;
    opener = new ChainOpener(context, collection, definitions, () -> isClosed);
    watch = new ArchiveWatch(context, collection, () -> Optional.ofNullable(open));
    retention =
        new ArchiveRetention(
            context, collection, () -> Optional.ofNullable(open), watch, this::releaseClaim);
    rounds = context.repeat(context.interval(), () -> archive(false), this::warn);
    upkeep = context.repeat(context.policy().minBaseAge(), this::maintain, this::warn);
    inspections = context.repeat(context.policy().minBaseAge(), this::inspectIfDue, this::warn);
    var runner = new VacuumRunner(context, collection);
    vacuums = context.repeat(context.policy().upkeepPause(), () -> vacuumIfDue(runner), this::warn);
    coveredMillis = context.nowMillis();
    var state = context.catalog().state();
    state
        .collection(collection)
        .filter(ArchiveClaims::isArchived)
        .ifPresent(entry ->
            definitions.add(coveredMillis, entry, ArchiveClaims.announcements(state, collection)));
  }

  private void warn(String error) {
    context
        .archived(collection)
        .ifPresentOrElse(
            entry -> LOG.warn("Cannot archive collection {} now: {}", entry.name(), error),
            () -> LOG.warn("Cannot expire archive {} now: {}", collection, error));
  }

  @Override
  public void tick() {
    rounds.startIfDue();
    upkeep.startIfDue();
    inspections.startIfDue();
    vacuums.startIfDue();
  }

  /**
   * Notes a change of the collection. Does not block.
   *
   * @param announced as in {@link DefinitionLog.Version}
   */
  void changed(CollectionChange change, List<Long> announced) {
    var after = change.after();
    if (after != null) {
      definitions.add(context.nowMillis(), after, announced);
    }
    // A crash before the next round would leave the order of several changes unknown.
    if (change.affects(CollectionEntry::config)
        || change.affects(CollectionEntry::indexes)
        || change.affects(entry -> Optional.ofNullable(entry.restore()))) {
      rounds.hurry();
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }

  /** Stores everything that has been acknowledged, and makes the present restorable. Blocks. */
  void flush() {
    archive(true);
  }

  /**
   * Flushes again for a limited time while the open chain lacks a past moment. A round cannot read
   * a replica that is still starting, such as that of a new shard key. Blocks.
   */
  void flushUntil(long millis) {
    boolean isPast = millis <= context.nowMillis();
    long startNanos = context.scheduler().nanoTime();
    flush();
    if (needsFirstBaseOfEra()) {
      while (needsFirstBaseOfEra()
          && context.scheduler().nanoTime() - startNanos < BASE_PATIENCE.toNanos()) {
        context.scheduler().pause(FLUSH_PAUSE).join();
      }
      flush();
    }
    while (isPast
        && lacks(millis)
        && context.scheduler().nanoTime() - startNanos < FLUSH_PATIENCE.toNanos()) {
      context.scheduler().pause(FLUSH_PAUSE).join();
      flush();
    }
  }

  /** Returns true from a step back of the clock until the writes after it can be restored. */
  private boolean needsFirstBaseOfEra() {
    var chain = open;
    return !isClosed
        && context.archived(collection).isPresent()
        && (chain == null
            ? hasClockEndedChain
            : (hasClockEndedChain || chain.stored().times().era() > 0)
                && chain.stored().bases().isEmpty());
  }

  private boolean lacks(long millis) {
    var chain = open;
    return !isClosed && chain != null && chain.writer().completeMillis() < millis;
  }

  /** Examines the archive's files now, and starts a base if it needs one. Blocks. */
  void inspect() {
    watch.suspect();
    inspectIfDue();
    upkeep.wake();
  }

  private void inspectIfDue() {
    if (!isClosed && context.members().isUpToDate()) {
      watch.inspectIfDue();
    }
  }

  private void vacuumIfDue(VacuumRunner runner) {
    var chain = open;
    if (!isClosed && chain != null && context.members().isUpToDate()) {
      runner.runIfDue(chain.stored());
    }
  }

  private void archive(boolean seals) {
    synchronized (roundLock) {
      permits.acquireUninterruptibly();
      try {
        if (!isClosed && !round(seals)) {
          round(seals);
        }
      } finally {
        permits.release();
      }
    }
  }

  /** Returns false if it has left the chain to another writer. */
  private boolean round(boolean seals) {
    var state = context.catalog().state();
    var entry = state.collection(collection).orElse(null);
    var chain = open;
    if (entry == null || !ArchiveClaims.isArchived(entry)) {
      if (chain != null && entry != null) {
        appendLast(chain, entry);
      }
      return chain == null || end(chain, context.reasonOfEnd(collection));
    }
    if (chain == null) {
      chain = tryOpen(entry);
      if (chain == null) {
        rounds.hurry();
        return true;
      }
    }
    var writer = chain.writer();
    var last = writer.lastChunk();
    if (!followClock(chain)) {
      LOG.warn(
          "The archive of collection {} needs a new range: the clock has stepped", entry.name());
      appendLast(chain, entry);
      hasClockEndedChain = true;
      rounds.hurry();
      return end(
          chain, chain.stored().times().isFull() ? UNSTEADY_CLOCK : ChainOpener.CLOCK_SET_BACK);
    }
    var gap = writer.append(entry, this::confirm);
    if (gap.isPresent()) {
      LOG.warn("The archive of collection {} has a {}", entry.name(), gap.get());
      rounds.hurry();
      return end(chain, gap.get());
    }
    // An announcement without a change must not look like a missed one to a successor.
    var announced = ArchiveClaims.announcements(state, collection);
    if (seals || !announced.equals(sealedAnnouncements)) {
      writer.seal();
      sealedAnnouncements = writer.obstacle().isEmpty() ? announced : sealedAnnouncements;
    }
    boolean checksWriter = seals || !last.equals(writer.lastChunk()) || chain.rival().isPresent();
    if (checksWriter && !update(chain, UnaryOperator.identity())) {
      return false;
    }
    upkeep.wake();
    return true;
  }

  /** Records a step forward of the clock, and returns false if the chain cannot go on. */
  private boolean followClock(OpenChain chain) {
    return !chain.stored().times().isFull()
        && chain
            .writer()
            .followClock(step ->
                // If there is a rival, the round ends by leaving the chain to it.
                chain.tryUpdate(stored ->
                    stored.with(
                        stored
                            .times()
                            .skipping(step.fromMillis(), step.toMillis(), step.cause()))));
  }

  private @Nullable OpenChain tryOpen(CollectionEntry entry) {
    var term =
        context.members().isUpToDate() && RestoreRules.unfinished(entry).isEmpty()
            ? context.confirmClaim(collection)
            : OptionalLong.empty();
    if (term.isEmpty()) {
      return null;
    }
    if (definitions.pending().isEmpty()) {
      definitions.add(context.nowMillis(), entry);
    }
    var chain = opener.open(entry, term.getAsLong());
    open = chain;
    return chain;
  }

  private boolean confirm() {
    boolean isClaimed = context.confirmClaim(collection).isPresent();
    followCatalog.run(); // a new state is visible before its listeners have run
    return isClaimed;
  }

  private void appendLast(OpenChain chain, CollectionEntry entry) {
    try {
      chain.writer().append(entry, this::confirm);
    } catch (RejectedException e) {
      LOG.warn("Cannot archive the last writes to collection {}: {}", entry.name(), e.getMessage());
    }
  }

  private boolean end(OpenChain chain, String reason) {
    chain.writer().seal();
    var end = chain.endHere(reason);
    long now = context.nowMillis();
    boolean isOwn = update(chain, stored -> stored.with(stored.times().setBackTo(now)).ended(end));
    release(chain);
    return isOwn;
  }

  /** Changes the descriptor. If another writer has it, leaves the chain and returns false. */
  private boolean update(OpenChain chain, UnaryOperator<Chain> change) {
    var incident = chain.stored().incident();
    if (!chain.tryUpdate(change)) {
      opener.leave(chain, chain.rival().orElseThrow(ArchiveRepository::changedMeanwhile));
      release(chain);
      return false;
    }
    if (!Objects.equals(incident, chain.stored().incident())) {
      watch.suspect(); // more than the descriptor may be lost
    }
    return true;
  }

  private void release(OpenChain chain) {
    coveredMillis = chain.restorableMillis().orElse(coveredMillis);
    open = null;
    retention.invalidate();
  }

  private void maintain() {
    if (isClosed || !context.members().isUpToDate()) {
      return;
    }
    try {
      var chain = open;
      if (chain != null) {
        repairSession(chain);
        takeBaseIfDue(chain);
      }
    } finally {
      retention.applyIfDue(); // also after a failure, which may be a full disk
    }
  }

  /** Excludes rounds, because a chain whose session is deleted looks like that of a copy. */
  private void releaseClaim() {
    synchronized (roundLock) {
      if (open == null && context.archived(collection).isEmpty()) {
        ArchiveClaims.release(collection).forEach(context::commit);
      }
    }
  }

  /** A former archiver's commit may have come late. A successor would take this one for a copy. */
  private void repairSession(OpenChain chain) {
    var own = chain.session();
    if (context
        .session(collection)
        .filter(other -> !other.equals(own) && other.term() <= own.term())
        .isPresent()) {
      context.commit(ArchiveClaims.begin(collection, own));
    }
  }

  private void takeBaseIfDue(OpenChain chain) {
    var taker =
        bases != null && bases.chain().equals(chain) ? bases : new BaseTaker(context, chain);
    bases = taker;
    if (taker.resume()) {
      flush();
    } else if (taker.isDue()) {
      synchronized (roundLock) {
        if (isClosed || !chain.equals(open)) {
          return;
        }
        chain.writer().prepareBase();
      }
      if (taker.take()) {
        flush();
      }
    }
  }

  /**
   * Describes the archive for a listing of its moments, and stores what only this peer knows of
   * them. Blocks.
   */
  ArchiveCalls.Archiving describeDurably(CollectionEntry entry) {
    var described = describe(entry); // first, so that no later moment is shown than is stored
    var chain = open;
    try {
      if (chain != null && hasBase()) {
        chain.writer().idle().ifPresent(chain::storeIdle);
      }
    } catch (RejectedException | StorageException e) {
      LOG.debug("Cannot store the end of archive {}: {}", collection, e.getMessage());
    }
    return described;
  }

  boolean hasBase() {
    var chain = open;
    return chain != null && chain.restorableMillis().isPresent();
  }

  /** Returns the time from which this peer's WAL must keep the operations. */
  Instant unarchivedSince() {
    var chain = open;
    return chain == null ? Instant.EPOCH : Instant.ofEpochMilli(chain.writer().completeMillis());
  }

  /** Describes the archive of the collection, which has {@code sampo_changes}. */
  ArchiveCalls.Archiving describe(CollectionEntry entry) {
    var chain = open;
    long newest = chain == null ? coveredMillis : chain.restorableMillis().orElse(coveredMillis);
    long age = context.nowMillis() - newest;
    var damage = watch.damage();
    var error =
        rounds
            .error()
            .or(() -> Optional.ofNullable(chain).flatMap(known -> known.writer().obstacle()))
            .or(upkeep::error)
            .or(inspections::error)
            .or(vacuums::error)
            .or(() -> damage)
            .or(() ->
                Optional.of("The clock was set back, and the next range has no base yet")
                    .filter(_ -> age < -Timeline.MAX_STEP_MILLIS));
    return new ArchiveCalls.Archiving(
        collection,
        chain == null ? null : chain.writer().id(),
        newest,
        chain == null ? 0 : chain.writer().lastChunk().completeMillis(),
        new ArchiverStatus(
            entry.name(),
            context.self(),
            age < -Timeline.MAX_STEP_MILLIS ? age : Math.max(0, age),
            context.interval().toMillis(),
            error.orElse(null),
            damage.orElse(null)));
  }
}
