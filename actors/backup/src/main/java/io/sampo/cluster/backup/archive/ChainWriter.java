package io.sampo.cluster.backup.archive;

import io.sampo.cluster.backup.snapshot.SnapshotHeader.Content;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.feed.FeedCursor;
import io.sampo.cluster.data.feed.FeedOperation;
import io.sampo.cluster.data.feed.FeedResult;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.runtime.ClusterClock;
import io.sampo.shard.model.Origin;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Appends what the feed delivers to one chain. Methods block, and one thread calls them at a time.
 *
 * <p>Invariant: whatever it stores is dated after {@link #completeMillis}, which never decreases.
 * It keeps to one setting of the clock, and ignores any large step until {@link #followClock}.
 */
final class ChainWriter {
  private static final long CHUNK_BYTES = 4L << 20;

  /** How long after its last chunk a shard key's deletion may commit. Writes may race with it. */
  private static final long MAX_DELETION_MILLIS = 2_000;

  /** A round waits a second in all for its replicas to log what others have acknowledged. */
  private static final int MAX_PAUSES = 40;

  private static final Duration PAUSE = Duration.ofMillis(25);

  private static final String UNDATED =
      "gap: several changes of the definition were not archived, and their moments are unknown";

  private static final UpdateOperation NOTHING = new UpdateOperation.MergePoints(List.of());

  /**
   * The end of the chain after a round that has read every shard to its end.
   *
   * @param entry the collection as it was before that round
   * @param bytes the operations written so far, in bytes
   */
  record Checkpoint(FeedCursor cursor, long chunk, CollectionEntry entry, long bytes) {}

  private final ArchiveContext context;
  private final DefinitionLog definitions;

  /** The chain as it was opened. Its bases and its end may have changed since. */
  private final Chain chain;

  private final long term;
  private final DefinitionDates dates;

  private FeedCursor cursor;
  private long bytes;

  /** The latest reading of the clock's setting by which it dates. */
  private volatile ClusterClock.Reading setting;

  /** The last definition whose date is final. */
  private @Nullable Content definition;

  /** The later ones, as they are stored. */
  private List<Chunk.Definition> provisional = List.of();

  private volatile ChunkName last;
  private volatile long completeMillis;
  private volatile @Nullable String obstacle;
  private volatile @Nullable Checkpoint checkpoint;

  /** Returns false while chunks must have the names of release 0.3.0. */
  private final BooleanSupplier linksChunks;

  private ChainWriter(
      ArchiveContext context,
      DefinitionLog definitions,
      Chain chain,
      long term,
      BooleanSupplier linksChunks,
      FeedCursor cursor,
      ChunkName last) {
    this.context = context;
    this.definitions = definitions;
    this.chain = chain;
    this.term = term;
    this.linksChunks = linksChunks;
    this.dates = new DefinitionDates(cursor);
    this.cursor = cursor;
    this.last = last;
    this.completeMillis = chain.times().completeMillis(last);
    this.setting = context.clock().read();
  }

  /** Stores a new chain, which begins after the operations that the collection has now. */
  static ChainWriter start(
      ArchiveContext context,
      DefinitionLog definitions,
      Chain chain,
      long term,
      BooleanSupplier linksChunks) {
    definitions.restart();
    var head = context.feed().head(chain.collection(), null);
    context.repository().write(chain);
    try (var buffer = new ChunkBuffer()) {
      var first = new Chunk(head.encode(), List.of(), List.of());
      var stored =
          context
              .repository()
              .chunks()
              .add(
                  chain,
                  first,
                  sum -> first.name(0, term, chain.startedMillis(), sum, null),
                  buffer);
      return new ChainWriter(context, definitions, chain, term, linksChunks, head, stored.name());
    }
  }

  /** Continues after the last chunk of the latest writer, unless that is missing or damaged. */
  static Optional<ChainWriter> resume(
      ArchiveContext context,
      DefinitionLog definitions,
      Chain chain,
      long term,
      BooleanSupplier linksChunks) {
    var chunks = context.repository().chunks().recent(chain);
    if (chunks.isEmpty()) {
      return Optional.empty();
    }
    var last = Collections.max(chunks, StoredChunk.BY_WRITER);
    try {
      var cursor = FeedCursor.decode(context.repository().chunks().readHeader(last).cursor());
      var writer =
          new ChainWriter(context, definitions, chain, term, linksChunks, cursor, last.name());
      writer.bytes =
          chunks.stream()
              .filter(one -> one.name().number() > chain.recentChunk())
              .filter(one -> one.name().has(ChunkName.OPERATIONS))
              .mapToLong(StoredChunk::sizeBytes)
              .sum();
      return Optional.of(writer);
    } catch (RejectedException e) {
      if (e.rejection().isTransient()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  UUID id() {
    return chain.id();
  }

  /** Returns the time before which all acknowledged writes are stored. Thread-safe. */
  long completeMillis() {
    return completeMillis;
  }

  /** Returns the time by its setting of the clock. Thread-safe. */
  long nowMillis() {
    var now = context.clock().read();
    long step = now.stepSince(setting);
    return Math.abs(step) > Timeline.MAX_STEP_MILLIS ? now.millis() - step : now.millis();
  }

  /**
   * Adopts the clock's present setting, unless that is too far back for the chain to go on.
   *
   * @param onStep must store a step forward, before any chunk is complete beyond it
   * @return false if the chain must end
   */
  boolean followClock(Consumer<Timeline.Skip> onStep) {
    var now = context.clock().read();
    long step = now.stepSince(setting);
    if (step < -Timeline.MAX_STEP_MILLIS
        || now.millis() < completeMillis - Timeline.MAX_STEP_MILLIS) {
      return false;
    }
    if (step > Timeline.MAX_STEP_MILLIS) {
      seal();
      long from = Math.max(setting.millis(), completeMillis);
      onStep.accept(new Timeline.Skip(from, now.millis(), Timeline.Cause.STEP));
    }
    setting = now;
    return true;
  }

  /** Returns what no chunk shows of the chain's end, if anything. Thread-safe. */
  Optional<Timeline.Idle> idle() {
    long complete = completeMillis; // first, because a round stores its chunk before it sets this
    var chunk = last;
    return Optional.of(new Timeline.Idle(chunk.id(), complete))
        .filter(_ -> complete > chunk.completeMillis());
  }

  /** Returns the last chunk that it has stored or continues. Thread-safe. */
  ChunkName lastChunk() {
    return last;
  }

  /** Returns why the last round was not complete. Thread-safe. */
  Optional<String> obstacle() {
    return Optional.ofNullable(obstacle);
  }

  /** Thread-safe. */
  Optional<Checkpoint> checkpoint() {
    return Optional.ofNullable(checkpoint);
  }

  /**
   * Stores the operations that have been logged so far. If there are none, it writes nothing.
   *
   * @param confirm returns true if a majority confirms this writer, whose definitions are then
   *     current
   * @return why the chain cannot go on, if so
   */
  Optional<String> append(CollectionEntry entry, BooleanSupplier confirm) {
    if (definitions.hasOverflowed()) {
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

  /** Records in the store how long an idle collection has stayed unchanged. */
  void seal() {
    if (last.completeMillis() < completeMillis) {
      addEmpty();
    }
  }

  /**
   * Moves the checkpoint to an empty chunk if it can. The chunk of a base stays as long as the base
   * does, so it should hold nothing that may have been deleted.
   */
  void prepareBase() {
    var current = checkpoint;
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
    long number = last.number() + 1;
    var parent = linksChunks.getAsBoolean() ? Integer.valueOf(last.id()) : null;
    var stored =
        context
            .repository()
            .chunks()
            .add(chain, next, sum -> next.name(number, term, complete, sum, parent), buffer);
    last = stored.name();
    return stored.sizeBytes();
  }

  /** One pass over the feed. A failure leaves the writer at its last stored chunk. */
  private final class Round {
    private final List<Chunk.Section> sections = new ArrayList<>();
    private final ChunkBuffer buffer;
    private final long started = nowMillis();
    private final OperationDates operationDates;
    private FeedCursor next = cursor;
    private long pendingBytes;
    private boolean isComplete;

    /** The versions that were known before the round chose its goal. */
    private List<DefinitionLog.Version> known = List.of();

    Round(ChunkBuffer buffer) {
      this.buffer = buffer;
      // After a step back, a late operation is one that followed the step.
      boolean isSetBack = context.nowMillis() < started - Timeline.MAX_STEP_MILLIS;
      operationDates = new OperationDates(completeMillis, isSetBack ? started : 0);
    }

    Optional<String> run(BooleanSupplier confirm) {
      // A peer that is cut off does not know which shards there are, or which replicas are in sync.
      boolean isConfirmed = confirm.getAsBoolean();
      known = definitions.pending();
      var goal = context.feed().end(next); // writes may never pause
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
          definitions.pending().stream()
              .filter(version -> version.entry().key(key).isEmpty())
              .mapToLong(DefinitionLog.Version::sinceMillis)
              .findFirst()
              .orElseGet(ChainWriter.this::nowMillis);
      return deleted - completeMillis <= MAX_DELETION_MILLIS;
    }

    /** Finds a key that came and went while no round succeeded, and so is in no cursor. */
    private boolean hasMissedKey() {
      return definitions.pending().stream()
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

    /** A resharding's copies change no point. Their stamps stay, so that readers find no hole. */
    private static FeedOperation withoutMigration(FeedOperation operation) {
      return operation.origin() == Origin.MIGRATION
          ? new FeedOperation(operation.stamp(), NOTHING, operation.origin(), operation.time())
          : operation;
    }

    /** Returns false, and stores nothing, if no date suits a definition. */
    private boolean store(long complete) {
      var versions = definitions.pending();
      dates.note(sections);
      var dated = dates.date(definition, changedDefinitions(versions), completeMillis).orElse(null);
      if (dated == null || hidesSettings(versions)) {
        return false;
      }
      // A restore takes the last definition that is old enough, so an earlier date can follow.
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
        definitions.remove(settled);
        dates.forget(complete);
      }
      cursor = next;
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

    /** A definition's date has the bounds of an operation's, unless it is the chain's first. */
    private long possibleDate(long sinceMillis) {
      long millis = Math.min(sinceMillis, nowMillis());
      return last.number() == 0 && completeMillis == chain.startedMillis()
          ? millis
          : Math.max(millis, completeMillis + 1);
    }

    /** Even equal settings may hide others, such as an index that was created and dropped. */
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
