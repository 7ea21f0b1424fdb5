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

/// Archives one collection while this peer has its claim. It opens and ends chains, and runs the
/// tasks that maintain them. Thread-safe. See `docs/contributing/protocols.md#archives`.
///
/// ## Tasks
///
/// Four tasks repeat, each on a thread of its own. Taking a base can last hours, and must not delay
/// the others.
///
/// | Task | Work |
/// |---|---|
/// | *Rounds* | Append to the open chain, through its {@link ChainWriter}. A *flush* is an extra round that also seals the chain. |
/// | *Upkeep* | Takes bases ({@link BaseTaker}), and applies the retention ({@link ArchiveRetention}) |
/// | *Inspections* | Record missing and damaged files ({@link ArchiveWatch}) |
/// | *Vacuums* | Remove deleted data from the replicas, and so from later bases ({@link VacuumRunner}) |
///
/// ## States
///
/// | State | Event | Next state |
/// |---|---|---|
/// | No chain | The collection is archived and not being restored, and a majority confirms the claim | Open: the last chain is continued if possible, or else a new one is started |
/// | Open | A gap, a step back of the clock, or too many steps forward | No chain: it is ended with that reason, and the next round starts another |
/// | Open | Archiving is switched off, or the collection is deleted | No chain: it is ended, and the claim is released once all chains have expired |
/// | Open | Another writer has taken the descriptor | No chain: it is left to that writer ({@link ChainOpener#leave}), or kept as a {@link PartedChain} |
/// | Any | The claim is lost, or the peer stops | Closed: no further round or upkeep starts, and a successor continues the chain |
///
/// ## Steps of a round
///
/// 1. If the collection is no longer archived, store its last writes if possible, and end the
///    chain.
/// 2. Open a chain if none is open.
/// 3. Record any step forward of the clock. After a step back, end the chain.
/// 4. Append the new operations and definitions. After a gap, end the chain.
/// 5. Seal the chain after a flush or a new announcement.
/// 6. After a flush or a new chunk, check that the descriptor is still this archiver's. Then wake
///    the upkeep.
///
/// ## Invariants
///
/// - At most one chain is open. It has not ended, and its descriptor names this peer and the chain
///   that its writer appends to.
/// - Chains are opened, appended to and released only under the round lock. So the writer has one
///   caller at a time, and the claim is not released while a chain is being opened.
/// - A chain is opened only just after a majority has confirmed the claim. Its session's term is
///   therefore higher than that of every former archiver of this cluster.
final class CollectionArchiver implements ClaimedJob.Worker {
  private static final Logger LOG = LoggerFactory.getLogger(CollectionArchiver.class);

  /**
   * How long a flush repeats rounds that are not complete. That is enough for a replica to start.
   * While a shard is down, each flush takes this long.
   */
  private static final Duration FLUSH_PATIENCE = Duration.ofSeconds(2);

  /**
   * How long a flush waits for the first base after the clock was set back. That is enough for a
   * base that shares most files with the last one, and less than a restore waits for the flush.
   */
  private static final Duration BASE_PATIENCE = Duration.ofSeconds(20);

  private static final Duration FLUSH_PAUSE = Duration.ofMillis(50);
  private static final String UNSTEADY_CLOCK = "gap: the clock has stepped forward too often";

  private final ArchiveContext context;
  private final UUID collection;
  private final Semaphore permits;
  private final Runnable followCatalog;
  private final DefinitionLog definitionLog = new DefinitionLog();
  private final ChainOpener opener;
  private final ArchiveWatch watch;
  private final ArchiveRetention retention;
  private final RepeatedTask rounds;
  private final RepeatedTask upkeep;
  private final RepeatedTask inspections;
  private final RepeatedTask vacuums;
  private final Object roundLock = new Object();

  private volatile @Nullable OpenChain open;
  private volatile @Nullable PartedChain parted;
  private volatile boolean isClosed;
  private volatile boolean hasClockEndedChain;

  /**
   * The newest moment that an earlier chain restores, or else when this archiver started. The
   * status uses it while the open chain has no base.
   */
  private volatile long coveredMillis;

  /** The announcements as of the last complete round that was sealed. Guarded by the round lock. */
  private List<Long> sealedAnnouncements = List.of();

  /** Takes the bases of the open chain. Only the upkeep uses it. */
  private @Nullable BaseTaker baseTaker;

  /**
   * Creates an archiver.
   *
   * @param permits limits the concurrent rounds of all collections, and so their heap
   * @param followCatalog calls {@link #changed} at once for any change of the catalog that has not
   *     been passed on yet
   */
  CollectionArchiver(
      ArchiveContext context, UUID collection, Semaphore permits, Runnable followCatalog) {
    this.context = context;
    this.collection = collection;
    this.permits = permits;
    this.followCatalog = followCatalog;
    opener = new ChainOpener(context, collection, definitionLog, () -> isClosed);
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
            definitionLog.add(
                coveredMillis, entry, ArchiveClaims.announcements(state, collection)));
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
      synchronized (definitionLog) {
        definitionLog.add(context.nowMillis(), after, announced);
        Optional.ofNullable(parted)
            .ifPresent(chain -> chain.definitions().add(context.nowMillis(), after, announced));
      }
    }
    // Run a round soon. If this peer crashed before it, its successor would see only the result of
    // several changes, and not their order.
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

  /**
   * Flushes the archive: runs a round and seals the chain, so that the present can be restored.
   * Blocks.
   */
  void flush() {
    archive(true);
  }

  /**
   * Flushes, and repeats that for a limited time until the open chain is complete up to a past
   * moment. One round may not be enough, because it cannot read a replica that is still starting,
   * such as that of a new shard key. Blocks.
   */
  void flushUntil(long millis) {
    boolean isPast = millis <= context.nowMillis();
    long startNanos = context.scheduler().nanoTime();
    flush();
    if (needsFirstBaseOfEra()) {
      context.scheduler().pollUntil(BASE_PATIENCE, FLUSH_PAUSE, () -> !needsFirstBaseOfEra());
      flush();
    }
    while (isPast
        && lacks(millis)
        && context.scheduler().nanoTime() - startNanos < FLUSH_PATIENCE.toNanos()) {
      context.scheduler().pause(FLUSH_PAUSE).join();
      flush();
    }
  }

  /**
   * Returns true if the clock was set back, and the new era has no base yet. Until it has one, the
   * writes after the step cannot be restored.
   */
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

  /**
   * Inspects the archive now, and wakes the upkeep, which takes a new base if one is needed.
   * Blocks.
   */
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
        if (!isClosed && !runRound(seals)) {
          runRound(seals);
        }
        extendParted();
      } finally {
        permits.release();
      }
    }
  }

  private void extendParted() {
    var chain = parted;
    if (chain == null || isClosed) {
      return;
    }
    var entry = context.archived(collection).orElse(null);
    var next = open;
    if (entry == null
        || !chain.extend(entry, this::confirm)
        || (next != null && chain.reaches(next.stored()))) {
      parted = null;
    }
  }

  /**
   * Runs one round. Returns false if another writer had taken the chain, so that the next round has
   * to open one.
   *
   * @param seals true to store how far the chain is complete, even if it has no new operations
   */
  private boolean runRound(boolean seals) {
    assert Thread.holdsLock(roundLock);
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
    // Seal the chain after each new announcement. Its change may have failed or had no effect, and
    // a successor would take an announcement after the last chunk for a change that it has missed.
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
                // The update fails if there is a rival. The end of the round then leaves the chain
                // to it.
                chain.tryUpdate(stored ->
                    stored.with(
                        stored
                            .times()
                            .skipping(step.fromMillis(), step.toMillis(), step.cause()))));
  }

  private @Nullable OpenChain tryOpen(CollectionEntry entry) {
    assert Thread.holdsLock(roundLock);
    assert open == null : "a chain is open already";
    var term =
        context.members().isUpToDate() && RestoreRules.unfinished(entry).isEmpty()
            ? context.confirmClaim(collection)
            : OptionalLong.empty();
    if (term.isEmpty()) {
      return null;
    }
    if (definitionLog.pending().isEmpty()) {
      definitionLog.add(context.nowMillis(), entry);
    }
    var chain = opener.open(entry, term.getAsLong());
    assert chain.stored().end() == null : "an ended chain was opened";
    assert chain.stored().peer().equals(context.self()) : "the descriptor names another peer";
    assert chain.stored().id().equals(chain.writer().id()) : "the writer has another chain";
    open = chain;
    return chain;
  }

  private boolean confirm() {
    boolean isClaimed = context.confirmClaim(collection).isPresent();
    // The confirmation may have brought a new catalog whose listeners have not run yet, so pass its
    // changes on now.
    followCatalog.run();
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
    parted = null; // the same reason ends a chain that has parted
    release(chain);
    return isOwn;
  }

  /**
   * Changes the descriptor. If another writer has taken the chain, this leaves it and returns
   * false.
   */
  private boolean update(OpenChain chain, UnaryOperator<Chain> change) {
    var incident = chain.stored().incident();
    if (!chain.tryUpdate(change)) {
      if (opener.leave(chain, chain.rival().orElseThrow(ArchiveRepository::changedMeanwhile))) {
        synchronized (definitionLog) { // so that no change falls between the two logs
          parted = new PartedChain(context, chain, definitionLog);
        }
      }
      release(chain);
      return false;
    }
    if (!Objects.equals(incident, chain.stored().incident())) {
      // The descriptor was lost and has been written again. Other files may be lost too.
      watch.suspect();
    }
    return true;
  }

  private void release(OpenChain chain) {
    assert Thread.holdsLock(roundLock);
    assert open == null || chain.equals(open) : "another chain is open";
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
      // Apply the retention even after a failure, whose cause may be a full disk.
      retention.applyIfDue();
    }
  }

  /**
   * Removes the claim and the session of an archive that is gone. It holds the round lock, so that
   * no round opens a chain meanwhile: with its session removed, that chain would look like a
   * copy's.
   */
  private void releaseClaim() {
    synchronized (roundLock) {
      if (open == null && context.archived(collection).isEmpty()) {
        ArchiveClaims.release(collection).forEach(context::commit);
      }
    }
  }

  /**
   * Commits this archiver's session again if a former archiver's delayed commit has overwritten it.
   * A successor would otherwise take this session for a rival.
   */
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
        baseTaker != null && baseTaker.chain().equals(chain)
            ? baseTaker
            : new BaseTaker(context, chain);
    baseTaker = taker;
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
   * Describes the archive for a client. It also stores in the descriptor how far an idle chain is
   * complete, which only this peer knows, so that a successor adds no write to a moment that the
   * client was shown. Blocks.
   */
  ArchiveCalls.Archiving describeDurably(CollectionEntry entry) {
    // Describe first, so that the moment which is shown is not later than the one which is stored.
    var described = describe(entry);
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

  /**
   * Returns the time from which this peer's WAL must keep the collection's operations, because they
   * may not be archived yet.
   */
  Instant unarchivedSince() {
    var chain = open;
    return chain == null ? Instant.EPOCH : Instant.ofEpochMilli(chain.writer().completeMillis());
  }

  /** Describes the archive of a collection that is being archived. */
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
