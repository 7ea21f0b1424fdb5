package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.cluster.data.feed.ShardLog;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.Origin;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/// Appends what the feed delivers to one chain. Methods block, and one thread calls them at a time.
/// See `docs/contributing/protocols.md#archives`.
///
/// ## Terms
///
/// - The chain is *complete* up to {@link #completeMillis}: its chunks have every write that was
///   acknowledged before that time. Only moments up to it can be restored.
/// - The *goal* of a round is the cursor that has the operations of all in-sync replicas at its
///   start. A round is *complete* if a majority has confirmed the writer's claim, and the round has
///   reached its goal.
/// - To *seal* the chain is to store an empty chunk, which records a complete moment that only the
///   writer knew, because no operation came with it.
/// - A definition's date is *provisional* until a complete round has read all writes that could
///   need that definition. Then it is *final*.
///
/// ## States
///
/// | State | Meaning | Left by |
/// |---|---|---|
/// | Sealed | The last chunk has the complete moment | A complete round that finds nothing to store |
/// | Idle | The chain is complete beyond its last chunk | {@link #seal}, or a round that stores a chunk |
/// | Obstructed, beside either of those | The last round was not complete, and {@link #obstacle} says why. Operations are still stored, but no new moment can be restored. | A complete round |
///
/// The caller ends the chain if {@link #append} reports a gap, or {@link #followClock} a step back.
///
/// ## Steps of a round
///
/// 1. Note the time, have the claim confirmed, and fix the goal.
/// 2. Read the feed. A gap ends the chain, and so does a shard key that was deleted before its
///    writes were archived.
/// 3. Date the operations ({@link OperationDates}) and definitions ({@link DefinitionDates}), and
///    store a chunk whenever enough has gathered.
/// 4. Stop at the goal. If the feed is empty before it, wait up to a second for a replica that
///    lags.
/// 5. Store the rest. If the round is complete, the chain is now complete up to the time of step 1,
///    and its end is the new {@link Checkpoint}.
///
/// ## Invariants
///
/// - `last chunk's complete moment <= completeMillis`, and `completeMillis` never decreases.
/// - Only a complete round advances `completeMillis`.
/// - Whatever is stored is dated after `completeMillis`, so the content of a moment that could be
///   restored never changes. Only the chain's first definition may be older.
/// - The cursor never moves back, and the checkpoint is never beyond the last chunk.
/// - Dates follow one setting of the clock. A large step is ignored until {@link #followClock}
///   adopts it.
final class ChainWriter {
  private static final long CHUNK_BYTES = 4L << 20;

  /**
   * How long after the last complete moment a shard key's deletion may be committed without a gap.
   * The deletion waits for a round first, so only writes that race with it can be missing.
   */
  private static final long MAX_DELETION_MILLIS = 2_000;

  /**
   * How often a round pauses for its sources to get what other replicas already have. Together, the
   * pauses take a second.
   */
  private static final int MAX_PAUSES = 40;

  private static final Duration PAUSE = Duration.ofMillis(25);

  private static final String UNDATED =
      "gap: several changes of the definition were not archived, and their moments are unknown";

  private static final UpdateOperation NOTHING = new UpdateOperation.MergePoints(List.of());

  /**
   * The end of the chain after a complete round, at which a base can be taken.
   *
   * @param chunk the number of the last chunk
   * @param entry the collection as it was before that round
   * @param bytes the size of the chunks with operations so far, counted from the last base before
   *     this writer
   */
  record Checkpoint(FeedCursor cursor, long chunk, CollectionEntry entry, long bytes) {}

  private final ArchiveContext context;
  private DefinitionLog definitionLog;

  /** The chain as it was opened. Its bases and its end may have changed since. */
  private final Chain chain;

  private final long term;
  private final DefinitionDates definitionDates;

  private FeedCursor cursor;
  private long bytes;

  /** By log, the stored operation with the latest timestamp. */
  private Map<ShardLog, OperationDates.Dated> newest = Map.of();

  /**
   * The last reading of the clock that this writer has adopted. It dates by the clock as it was set
   * then.
   */
  private volatile ClusterClock.Reading clockReading;

  /** The last definition whose date is final, or {@code null} before this writer has one. */
  private @Nullable Content definition;

  /** The later definitions, with the dates that the chunks have for them so far. */
  private List<Chunk.Definition> provisional = List.of();

  private volatile ChunkName last;
  private volatile long completeMillis;
  private volatile @Nullable String obstacle;
  private volatile @Nullable Checkpoint checkpoint;

  private ChainWriter(
      ArchiveContext context,
      DefinitionLog definitionLog,
      Chain chain,
      long term,
      FeedCursor cursor,
      ChunkName last) {
    this.context = context;
    this.definitionLog = definitionLog;
    this.chain = chain;
    this.term = term;
    this.definitionDates = new DefinitionDates(cursor);
    this.cursor = cursor;
    this.last = last;
    this.completeMillis = chain.times().completeMillis(last);
    this.clockReading = context.clock().read();
  }

  /** Stores a new chain, which begins after the operations that the collection has now. */
  static ChainWriter start(
      ArchiveContext context, DefinitionLog definitionLog, Chain chain, long term) {
    definitionLog.restart();
    var head = context.feed().head(chain.collection(), null);
    context.repository().write(chain);
    try (var buffer = new ChunkBuffer()) {
      var first = new Chunk(head.encode(), List.of(), List.of());
      var stored =
          context
              .chunks()
              .add(
                  chain,
                  first,
                  sum -> first.name(0, term, chain.startedMillis(), sum, null),
                  buffer);
      return new ChainWriter(context, definitionLog, chain, term, head, stored.name());
    }
  }

  /**
   * Returns a writer that continues after the last chunk of the highest term, or empty if that
   * chunk is missing or damaged.
   */
  static Optional<ChainWriter> resume(
      ArchiveContext context, DefinitionLog definitionLog, Chain chain, long term) {
    var chunks = context.chunks().recent(chain);
    if (chunks.isEmpty()) {
      return Optional.empty();
    }
    var last = Collections.max(chunks, StoredChunk.BY_WRITER);
    try {
      var cursor = FeedCursor.decode(context.chunks().readHeader(last).cursor());
      var writer = new ChainWriter(context, definitionLog, chain, term, cursor, last.name());
      writer.bytes =
          chunks.stream()
              .filter(one -> one.name().number() > chain.recentChunk())
              .filter(one -> one.name().has(ChunkName.OPERATIONS))
              .mapToLong(StoredChunk::sizeBytes)
              .sum();
      writer.recallNewest(chunks);
      return Optional.of(writer);
    } catch (RejectedException e) {
      if (e.rejection().isTransient()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Reads the operations that earlier writers may have dated beyond the complete moment. They were
   * stored since the last complete round began, so no chunk of them is less complete than the round
   * before that.
   */
  private void recallNewest(List<StoredChunk> chunks) {
    long previousMillis =
        chunks.stream()
            .mapToLong(chunk -> chunk.name().completeMillis())
            .filter(millis -> millis < completeMillis)
            .max()
            .orElse(0);
    var dates = new OperationDates(completeMillis, 0, newest);
    for (var chunk : chunks) {
      if (chunk.name().completeMillis() >= previousMillis
          && chunk.name().has(ChunkName.OPERATIONS)) {
        recall(chunk, dates);
      }
    }
    newest = dates.newest();
  }

  /**
   * Reads a chunk's dates, unless it exceeds this peer's memory. That is no sign of damage, and
   * ending the chain would lose far more than the order of a few writes under skewed clocks.
   */
  private void recall(StoredChunk chunk, OperationDates dates) {
    try {
      context.chunks().read(chunk).sections().forEach(dates::recall);
    } catch (RejectedException e) {
      if (!(e.rejection() instanceof Rejection.TooLarge)) {
        throw e;
      }
    }
  }

  /** Takes the definitions from a copy of the log from now on. */
  void follow(DefinitionLog copy) {
    definitionLog = copy;
  }

  UUID id() {
    return chain.id();
  }

  /** Returns the time before which all acknowledged writes are stored. Thread-safe. */
  long completeMillis() {
    return completeMillis;
  }

  /**
   * Returns the time, without any large step of the clock that this writer has not adopted yet.
   * Thread-safe.
   */
  long nowMillis() {
    var now = context.clock().read();
    long step = now.stepSince(clockReading);
    return Math.abs(step) > Timeline.MAX_STEP_MILLIS ? now.millis() - step : now.millis();
  }

  /**
   * Adopts the clock's present setting, unless that is too far back for the chain to go on.
   *
   * @param onStep receives a step forward, and must store it in the descriptor before any chunk is
   *     complete beyond it
   * @return false if the chain must end
   */
  boolean followClock(Consumer<Timeline.Skip> onStep) {
    var now = context.clock().read();
    long step = now.stepSince(clockReading);
    if (step < -Timeline.MAX_STEP_MILLIS
        || now.millis() < completeMillis - Timeline.MAX_STEP_MILLIS) {
      return false;
    }
    if (step > Timeline.MAX_STEP_MILLIS) {
      seal();
      long from = Math.max(clockReading.millis(), completeMillis);
      onStep.accept(new Timeline.Skip(from, now.millis(), Timeline.Cause.STEP));
    }
    clockReading = now;
    return true;
  }

  /**
   * Returns how far the chain is complete beyond its last chunk, as it is while the collection is
   * idle. Thread-safe.
   */
  Optional<Timeline.Idle> idle() {
    // Read the time before the chunk: a round stores its chunk first, so the chunk is at least as
    // new as the time.
    long complete = completeMillis;
    var chunk = last;
    return Optional.of(new Timeline.Idle(chunk.id(), complete))
        .filter(_ -> complete > chunk.completeMillis());
  }

  /**
   * Returns the last chunk that this writer has stored, or the one that it has resumed from.
   * Thread-safe.
   */
  ChunkName lastChunk() {
    return last;
  }

  /** Returns why the last round was not complete. Thread-safe. */
  Optional<String> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  /** Returns the end of the chain after the last complete round, if there was one. Thread-safe. */
  Optional<Checkpoint> checkpoint() {
    return Optional.ofNullable(checkpoint);
  }

  /**
   * Runs a round, which stores the operations that have been logged so far. If there are none, and
   * no new definition, it writes nothing.
   *
   * @param confirm returns true if a majority confirms this writer's claim. The log of definitions
   *     is then up to date.
   * @return why the chain must end, or empty if it can go on
   */
  Optional<String> append(CollectionEntry entry, BooleanSupplier confirm) {
    if (definitionLog.hasOverflowed()) {
      return Optional.of("gap: the definition changed too often while it could not be archived");
    }
    try (var buffer = new ChunkBuffer()) {
      var round = new Round(buffer);
      var gap = round.run(confirm);
      if (gap.isEmpty() && round.isComplete) {
        checkpoint = new Checkpoint(cursor, last.number(), entry, bytes);
      }
      return gap;
    }
  }

  /**
   * Seals the chain: if it is complete beyond its last chunk, this stores an empty chunk that says
   * so.
   */
  void seal() {
    if (last.completeMillis() < completeMillis) {
      addEmpty();
    }
    assert last.completeMillis() == completeMillis : "the last chunk is ahead of its writer";
  }

  /**
   * Moves the checkpoint to a new empty chunk, if it is at the last chunk and that has content. A
   * base's chunk is kept as long as the base, so it should hold no data that a client may since
   * have deleted.
   */
  void prepareBase() {
    var current = checkpoint;
    assert current == null || current.chunk() <= last.number() : "a checkpoint without a chunk";
    if (current != null && current.chunk() == last.number() && !last.parts().isEmpty()) {
      addEmpty();
      checkpoint =
          new Checkpoint(current.cursor(), last.number(), current.entry(), current.bytes());
    }
  }

  private void addEmpty() {
    try (var buffer = new ChunkBuffer()) {
      add(new Chunk(cursor.encode(), List.of(), List.of()), completeMillis, buffer);
    }
  }

  private long add(Chunk next, long complete, ChunkBuffer buffer) {
    assert complete >= last.completeMillis() : "a chunk is less complete than its parent";
    long number = last.number() + 1;
    int parent = last.id();
    var stored =
        context
            .chunks()
            .add(chain, next, sum -> next.name(number, term, complete, sum, parent), buffer);
    last = stored.name();
    return stored.sizeBytes();
  }

  /** One round. If it fails, the writer stays at its last stored chunk. */
  private final class Round {
    private final List<Chunk.Section> sections = new ArrayList<>();
    private final ChunkBuffer buffer;
    private final long started = nowMillis();
    private final OperationDates operationDates;
    private FeedCursor next = cursor;
    private long pendingBytes;
    private boolean isComplete;

    /**
     * The versions of the definition that were known before the round chose its goal. If the round
     * is complete, their dates are final.
     */
    private List<DefinitionLog.Version> known = List.of();

    Round(ChunkBuffer buffer) {
      this.buffer = buffer;
      // If the clock was set back, an operation with an old time was accepted after that step, and
      // so is dated no earlier than the start of this round.
      boolean isSetBack = context.nowMillis() < started - Timeline.MAX_STEP_MILLIS;
      operationDates = new OperationDates(completeMillis, isSetBack ? started : 0, newest);
    }

    Optional<String> run(BooleanSupplier confirm) {
      // Confirm the claim first. A peer that is cut off does not know which shards exist or which
      // replicas are in sync, so it cannot tell that it has read everything.
      boolean isConfirmed = confirm.getAsBoolean();
      known = definitionLog.pending();
      // Fix the goal now, because the feed may never be empty while clients write.
      var goal = context.feed().end(next);
      int pauses = 0;
      while (true) {
        switch (context.feed().read(next, CHUNK_BYTES - pendingBytes, Duration.ZERO)) {
          case Gap gap -> {
            return Optional.of("gap in shard %s: %s".formatted(gap.log().shard(), gap.reason()));
          }
          case FeedResult.Page page -> {
            if (!page.deletedKeys().stream().allMatch(this::wasArchivedBeforeDeletion)
                || hasMissedKey()) {
              return Optional.of("gap: a shard key was deleted before its writes were archived");
            }
            boolean isDrained = !take(page) || page.pending() == 0;
            boolean isAtGoal = goal.isPresent() && next.covers(goal.get());
            boolean mayArrive =
                goal.isPresent() && page.unavailable().isEmpty() && pauses < MAX_PAUSES;
            isComplete = isConfirmed && isAtGoal;
            if (isAtGoal || (isDrained && !mayArrive)) {
              obstacle = isComplete ? null : describeObstacle(isConfirmed, page.unavailable());
              return store(isComplete ? Math.max(completeMillis, started) : completeMillis)
                  ? Optional.empty()
                  : Optional.of(UNDATED);
            }
            if (pendingBytes >= CHUNK_BYTES / 2 && !store(completeMillis)) {
              return Optional.of(UNDATED);
            }
            if (isDrained) {
              pauses++;
              context.scheduler().pause(PAUSE).join();
            }
          }
        }
      }
    }

    private static String describeObstacle(boolean isConfirmed, List<ShardId> unavailable) {
      if (!isConfirmed) {
        return "The archiving peer does not reach a majority of its cluster";
      }
      return unavailable.isEmpty()
          ? "A replica is behind the others"
          : "Shard " + unavailable.getFirst() + " has no readable replica";
    }

    private boolean wasArchivedBeforeDeletion(ShardKey key) {
      long deleted =
          definitionLog.pending().stream()
              .filter(version -> version.entry().key(key).isEmpty())
              .mapToLong(DefinitionLog.Version::sinceMillis)
              .findFirst()
              .orElseGet(ChainWriter.this::nowMillis);
      return deleted - completeMillis <= MAX_DELETION_MILLIS;
    }

    /**
     * Returns true if a shard key was deleted long after the last complete moment. That also finds
     * a key that was created and deleted while no round succeeded, which is in no cursor.
     */
    private boolean hasMissedKey() {
      return definitionLog.pending().stream()
          .gather(Gatherers.windowSliding(2))
          .filter(pair -> pair.getLast().sinceMillis() - completeMillis > MAX_DELETION_MILLIS)
          .flatMap(pair ->
              pair
                  .getLast()
                  .entry()
                  .keys()
                  .byFirstShard()
                  .changesSince(pair.getFirst().entry().keys().byFirstShard())
                  .stream())
          .anyMatch(change -> change.after() == null);
    }

    private boolean take(FeedResult.Page page) {
      int before = sections.size();
      long now = nowMillis();
      for (var log : page.logs()) {
        if (!log.operations().isEmpty()) {
          var operations =
              log.operations().stream()
                  .map(
                      operation -> operationDates.date(log.log(), withoutMigration(operation), now))
                  .toList();
          sections.add(new Chunk.Section(log.log(), operations));
          pendingBytes += operations.stream().mapToLong(ChunkCodec::estimateBytes).sum();
        }
      }
      next = page.next();
      return sections.size() > before;
    }

    /**
     * Empties an operation of a resharding, because its writes are archived from the shard that
     * first took them. The stamp stays, so that a reader of the feed finds no hole.
     */
    private static FeedOperation withoutMigration(FeedOperation operation) {
      return operation.origin() == Origin.MIGRATION
          ? new FeedOperation(operation.stamp(), NOTHING, operation.origin(), operation.time())
          : operation;
    }

    /**
     * Stores the operations and definitions that were read since the last chunk. Returns false, and
     * stores nothing, if a definition cannot be dated.
     *
     * @param complete the moment up to which the chain is complete afterwards
     */
    private boolean store(long complete) {
      assert complete >= completeMillis : "the complete moment has moved back";
      assert isComplete || complete == completeMillis : "an incomplete round has added moments";
      assert next.covers(cursor) : "the cursor has moved back";
      assert sections.stream()
              .flatMap(section -> section.operations().stream())
              .allMatch(operation -> operation.time().toEpochMilli() > completeMillis)
          : "an operation would change a complete moment";
      var versions = definitionLog.pending();
      definitionDates.note(sections);
      var dated =
          definitionDates
              .date(definition, changedDefinitions(versions), completeMillis)
              .orElse(null);
      if (dated == null || hidesSettings(versions)) {
        return false;
      }
      assert isAtStart() || dated.stream().allMatch(one -> one.sinceMillis() > completeMillis)
          : "a definition would change a complete moment";
      // Store the definitions from the first whose date or content has changed. A restore takes the
      // last stored one that is not after its moment, so a later chunk can move a date back.
      var changed = dated.subList(countEqual(provisional, dated), dated.size());
      if (!sections.isEmpty() || !changed.isEmpty()) {
        long size = add(new Chunk(next.encode(), changed, List.copyOf(sections)), complete, buffer);
        bytes += sections.isEmpty() ? 0 : size;
      }
      provisional = dated;
      if (isComplete) {
        var settled = known.subList(0, countEqual(known, versions));
        var defined = changedDefinitions(settled);
        defined.forEach(version -> definition = version.content());
        provisional = List.copyOf(dated.subList(defined.size(), dated.size()));
        definitionLog.remove(settled);
        definitionDates.forget(complete);
      }
      cursor = next;
      newest = operationDates.newest();
      completeMillis = complete;
      sections.clear();
      pendingBytes = 0;
      return true;
    }

    /** Returns the length of the common prefix. */
    private static <T> int countEqual(List<T> one, List<T> other) {
      int count = 0;
      while (count < Math.min(one.size(), other.size())
          && one.get(count).equals(other.get(count))) {
        count++;
      }
      return count;
    }

    private List<Chunk.Definition> changedDefinitions(List<DefinitionLog.Version> versions) {
      var changed = new ArrayList<Chunk.Definition>();
      var previous = definition;
      for (var version : versions) {
        var content = version.content();
        if (!content.equals(previous)) {
          long since =
              hasOtherSettings(previous, content)
                  ? version.settingsMillis(completeMillis)
                  : version.sinceMillis();
          changed.add(new Chunk.Definition(possibleDate(since), content));
          previous = content;
        }
      }
      return changed;
    }

    /**
     * Limits a definition's date like an operation's: after the last complete moment, and not in
     * the future. The chain's first definition may be older.
     */
    private long possibleDate(long sinceMillis) {
      long millis = Math.min(sinceMillis, nowMillis());
      return isAtStart() ? millis : Math.max(millis, completeMillis + 1);
    }

    /** Returns true until the chain has a chunk or a complete moment after its start. */
    private boolean isAtStart() {
      return last.number() == 0 && completeMillis == chain.startedMillis();
    }

    /**
     * Returns true if a version stands for several changes that were announced far apart. Its
     * settings may even equal the previous ones, as when an index was created and dropped again.
     */
    private boolean hidesSettings(List<DefinitionLog.Version> versions) {
      return versions.stream().anyMatch(version -> version.hidesSettings(completeMillis));
    }

    private static boolean hasOtherSettings(@Nullable Content before, Content after) {
      return before == null
          || !before.indexes().equals(after.indexes())
          || !before
              .config()
              .equals(after.config().withShardNumber(before.config().params().shardNumber()));
    }
  }
}
