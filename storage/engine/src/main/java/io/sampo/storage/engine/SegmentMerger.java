package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.SegmentMergeInputGraph;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.IndexCheck;
import io.sampo.storage.payload.PayloadEditor;
import io.sampo.storage.segment.PointInTimePayloadReader;
import io.sampo.storage.segment.RowsByPayloadValueGrouper;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentAppender;
import io.sampo.storage.segment.SegmentChecker;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.segment.row.IntColumn;
import io.sampo.storage.segment.write.DeletedKeys;
import io.sampo.storage.segment.write.PayloadCompaction;
import io.sampo.storage.segment.write.WritableSegmentSet;
import java.lang.foreign.Arena;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Merges sealed segments into a new one, in the {@link MergeOrder}, concurrently with writes.
 * Copies the rows that are live or client-visible at the start, then replays later deletions and
 * payload updates from the sources' logs. The output is private until {@link ShardWriter#replace}.
 * Used by the merge thread, then under the shard's lock.
 */
final class SegmentMerger {
  private final WritableSegmentSet group;
  private final DeletedKeys purgedKeys;
  private final boolean preservesRowNumbers;
  private volatile Segment merged;
  private final List<Input> inputs;
  private final UsageCounter tally;

  /**
   * One source segment of the merge. Maps its rows to the output's, and tracks how many of its
   * deletions and payload updates have been carried over.
   */
  private static final class Input {
    private final int index;
    private final Segment segment;
    private final long operation;
    private final RoaringBitmap former;
    private final IntColumn movedTo = new IntColumn();
    private final PointInTimePayloadReader payloads;
    private int followed;
    private int followedUpdates;
    private int place;

    Input(int index, Segment segment, long operation, RoaringBitmap former) {
      this.index = index;
      this.segment = segment;
      this.operation = operation;
      this.former = former;
      payloads = segment.updates().current();
      followedUpdates = payloads.count();
      movedTo.grow(segment.rowCount());
    }

    Stream<SegmentMergeInputGraph> reusableLinks(VectorField field, Segment output) {
      int rows = output.rowCount();
      int slot = segment.layout().slot(field);
      return (slot < 0 || segment.settledCheck() == null
              ? List.<GraphIndex>of()
              : segment.vectors(slot).graphs())
          .stream()
              .filter(
                  graph -> !RowsByPayloadValueGrouper.isStale(graph, output.indexes(), payloads))
              .map(graph -> new SegmentMergeInputGraph(graph, rows, row -> movedTo.get(row) - 1));
    }

    /** Advances past the rows that the merge drops. Returns false at the end of the segment. */
    private boolean isAtRow() {
      int count = segment.rowCount();
      while (place < count
          && !segment.deleted().isAlive(row(), operation)
          && !former.contains(row())) {
        place++;
      }
      return place < count;
    }

    private int row() {
      return segment.order().upTo(segment.rowCount()).row(place);
    }
  }

  /**
   * Prepares a merge.
   *
   * @param group the segment set (points or tombstones) that holds the sources
   * @param merged the empty output segment
   * @param sources the sealed input segments
   * @param operation the last applied operation; rows live after it are copied
   * @param preservesRowNumbers true for a {@link PayloadCompaction} of a single source
   */
  SegmentMerger(
      WritableSegmentSet group,
      Segment merged,
      List<Segment> sources,
      long operation,
      DeletedKeys purgedKeys,
      boolean preservesRowNumbers) {
    this.purgedKeys = purgedKeys;
    this.preservesRowNumbers = preservesRowNumbers;
    this.group = group;
    this.merged = merged;
    tally = merged.place().usage().tally();
    var former = group.deferral().replacedFromOutside(sources, group);
    inputs =
        sources.stream()
            .map(source ->
                new Input(
                    sources.indexOf(source),
                    source,
                    operation,
                    former.getOrDefault(source, new RoaringBitmap())))
            .toList();
  }

  List<Segment> sources() {
    return inputs.stream().map(input -> input.segment).toList();
  }

  WritableSegmentSet group() {
    return group;
  }

  boolean preservesRowNumbers() {
    return preservesRowNumbers;
  }

  Segment merged() {
    return merged;
  }

  /**
   * Copies the rows to the output and seals it. Returns false if cancelled, which is checked per
   * batch.
   */
  boolean copy(BooleanSupplier cancelled) {
    return preservesRowNumbers ? rewritePayloads(cancelled) : copyLiveRows(cancelled);
  }

  private boolean rewritePayloads(BooleanSupplier cancelled) {
    var input = inputs.getFirst();
    var verified = Set.of(SegmentFiles.ROWS, SegmentFiles.IDS);
    if (!ShardIntegrityChecker.verify(input.segment, verified::contains, cancelled)) {
      return false;
    }
    merged =
        PayloadCompaction.run(
            input.payloads, input.operation, purgedKeys, merged, cancelled, tally);
    tally.publish();
    return true;
  }

  private boolean copyLiveRows(BooleanSupplier cancelled) {
    for (var source : sources()) {
      if (!ShardIntegrityChecker.verify(
          source, name -> !SegmentFiles.isPayloadIndex(name), cancelled)) {
        return false;
      }
    }
    try (var arena = Arena.ofConfined()) {
      return copyRows(MergeOrder.of(positionsById(), sources(), merged, arena), cancelled);
    }
  }

  /** Returns the {@linkplain MergeOrder#position positions} of the rows to copy, in id order. */
  private PrimitiveIterator.OfLong positionsById() {
    var next =
        new PriorityQueue<Input>(
            (a, b) -> a.segment.rows().compareIds(a.row(), b.segment.rows(), b.row()));
    inputs.stream().filter(Input::isAtRow).forEach(next::add);
    return new PrimitiveIterator.OfLong() {
      @Override
      public boolean hasNext() {
        return !next.isEmpty();
      }

      @Override
      public long nextLong() {
        var input = next.remove();
        long position = MergeOrder.position(input.index, input.row());
        input.place++;
        if (input.isAtRow()) {
          next.add(input);
        }
        return position;
      }
    };
  }

  private boolean copyRows(PrimitiveIterator.OfLong positions, BooleanSupplier cancelled) {
    var appender = new SegmentAppender(merged, tally);
    int row = 0;
    while (positions.hasNext()) {
      long position = positions.nextLong();
      var input = inputs.get(MergeOrder.source(position));
      add(appender, input.payloads, MergeOrder.row(position));
      input.movedTo.set(MergeOrder.row(position), ++row);
      if (appender.isFull()) {
        if (cancelled.getAsBoolean()) {
          return false;
        }
        write(appender);
      }
    }
    write(appender);
    merged.seal();
    return true;
  }

  private void add(SegmentAppender appender, PointInTimePayloadReader payloads, int row) {
    var from = payloads.segment();
    from.rows().verify(row);
    from.readPayloadsAhead(row);
    var stored = payloads.of(row);
    var rows = from.rows();
    appender.copyVectors(from, row, Set.of());
    var content = purgedKeys.readWithout(payloads, row, tally);
    appender.add(
        rows.id(row),
        stored.operation(),
        rows.stamp(row),
        content.payload(),
        content.fieldTimestamps());
  }

  private void write(SegmentAppender appender) {
    appender.write(_ -> {});
    tally.publish();
  }

  /**
   * Checks the output, builds its vector indexes and fsyncs it.
   *
   * @throws CancellationException if the merge is cancelled
   */
  void finish(VectorIndexPolicy indexing, LinkBorrower borrower, GraphBuildParallelLoop workers) {
    merged.checkWritten();
    if (!preservesRowNumbers) {
      var check = merged.indexVectors(indexing, field -> reusableLinks(field, borrower), workers);
      boolean isRebuild = sources().stream().anyMatch(Segment::needsRebuild);
      merged.setIndexCheck(isRebuild ? check.plus(IndexCheck.REBUILT) : check);
      SegmentChecker.of(merged).checkVectorIndexes();
      verifyIndexesOfSources(workers.cancelled());
    }
    for (var file : merged.files().values()) {
      if (workers.cancelled().getAsBoolean()) {
        throw new CancellationException("the merge was cancelled");
      }
      file.force();
    }
    merged.fsyncDirectoryOnce();
    merged.forgetVerified();
  }

  /** The output has the sources' order and links, which were verified long before their use. */
  private void verifyIndexesOfSources(BooleanSupplier cancelled) {
    Predicate<String> used =
        name -> SegmentFiles.isDerived(name) && !SegmentFiles.isPayloadIndex(name);
    for (var source : sources()) {
      if (!ShardIntegrityChecker.verify(source, used, cancelled)) {
        throw new CancellationException("the merge was cancelled");
      }
    }
  }

  /** Returns the sources' graphs for this field and any borrowed one, with their row mappings. */
  private List<SegmentMergeInputGraph> reusableLinks(VectorField field, LinkBorrower borrower) {
    var own = inputs.stream().flatMap(input -> input.reusableLinks(field, merged)).toList();
    return Stream.concat(own.stream(), borrower.borrow(field, own).stream()).toList();
  }

  /**
   * Applies to the merged segment the deletions and payload updates that its source segments have
   * received in the meantime. Returns the number of changes applied.
   */
  int catchUp() {
    return inputs.stream().mapToInt(this::replayUpdates).sum() + replayDeletions();
  }

  /** Returns the output row of a source row, or -1 if it was dropped. */
  private int outputRow(Input input, int row) {
    return preservesRowNumbers ? row : input.movedTo.get(row) - 1;
  }

  private int replayUpdates(Input input) {
    var latest = input.segment.updates().current();
    var output = merged.updates();
    int first = input.followedUpdates;
    for (int update = first; update < latest.count(); update++) {
      int sourceRow = latest.rowOf(update);
      if (sourceRow >= 0) {
        int row = outputRow(input, sourceRow);
        var stored = latest.ofUpdate(update);
        var content = stored.read(tally);
        var keys =
            PayloadEditor.differingKeys(
                output.current().of(row).read(tally).payload(), content.payload());
        output.add(row, stored.operation(), content, keys, tally);
      }
    }
    output.write(tally);
    tally.publish();
    input.followedUpdates = latest.count();
    return latest.count() - first;
  }

  private int replayDeletions() {
    int ended = 0;
    for (var input : inputs) {
      var log = input.segment.deleted();
      for (int written = log.written(); input.followed < written; input.followed++) {
        var movedTo = outputRow(input, log.deletedRow(input.followed));
        if (movedTo >= 0) {
          merged.deleted().end(movedTo, log.deletingOperation(input.followed));
          ended++;
        }
      }
    }
    merged.deleted().write();
    return ended;
  }

  /** Closes and deletes the output segment. */
  void discard() {
    try {
      merged.delete();
    } catch (StorageException _) {
      // No manifest lists the directory, so the next startup deletes it.
    }
  }
}
