package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.GraphIndex;
import io.sampo.storage.index.graph.MergeSourceGraph;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.segment.IntColumn;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentAppender;
import io.sampo.storage.segment.SegmentFiles;
import io.sampo.storage.segment.ShardIoUsageMeter.UsageCounter;
import io.sampo.storage.segment.VectorField;
import io.sampo.storage.segment.VectorIndexPolicy;
import io.sampo.storage.segment.WritableSegmentSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.roaringbitmap.RoaringBitmap;

/**
 * Merges sealed segments into a new one, sorted by id, concurrently with writes. Copies the rows
 * that are live or client-visible at the start, then replays later deletions from the sources'
 * logs. The output is private until {@link ShardWriter#replace}. Used by the merge thread, then
 * under the shard's lock.
 */
final class SegmentMerge {
  private final WritableSegmentSet group;
  private final Segment merged;
  private final List<Input> inputs;
  private final UsageCounter tally;

  /** One source segment, with its old-to-new row mapping and the position in its deletion log. */
  private static final class Input {
    private final Segment segment;
    private final long operation;
    private final RoaringBitmap former;
    private final IntColumn movedTo = new IntColumn();
    private int followed;
    private int place;

    Input(Segment segment, long operation, RoaringBitmap former) {
      this.segment = segment;
      this.operation = operation;
      this.former = former;
      movedTo.grow(segment.rowCount());
    }

    Stream<MergeSourceGraph> inheritance(VectorField field, int rows) {
      int slot = segment.layout().slot(field);
      return (slot < 0 ? List.<GraphIndex>of() : segment.vectors(slot).graphs())
          .stream().map(graph -> new MergeSourceGraph(graph, rows, row -> movedTo.get(row) - 1));
    }

    /** Skips rows that the merge drops. Returns false if the segment has none left. */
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
   */
  SegmentMerge(WritableSegmentSet group, Segment merged, List<Segment> sources, long operation) {
    this.group = group;
    this.merged = merged;
    tally = merged.place().usage().tally();
    var former = group.deferral().replacedFromOutside(sources, group);
    inputs =
        sources.stream()
            .map(
                source ->
                    new Input(source, operation, former.getOrDefault(source, new RoaringBitmap())))
            .toList();
  }

  List<Segment> sources() {
    return inputs.stream().map(input -> input.segment).toList();
  }

  WritableSegmentSet group() {
    return group;
  }

  Segment merged() {
    return merged;
  }

  /**
   * Copies the rows to the output and seals it. Returns false if cancelled, which is checked per
   * batch.
   */
  boolean copy(BooleanSupplier cancelled) {
    for (var source : sources()) {
      if (!ShardIntegrity.verify(source, name -> !SegmentFiles.isPayloadIndex(name), cancelled)) {
        return false;
      }
    }
    var appender = new SegmentAppender(merged, tally);
    var next =
        new PriorityQueue<Input>(
            (a, b) -> a.segment.rows().compareIds(a.row(), b.segment.rows(), b.row()));
    for (var input : inputs) {
      if (input.isAtRow()) {
        next.add(input);
      }
    }
    int row = 0;
    for (var input = next.poll(); input != null; input = next.poll()) {
      add(appender, input.segment, input.row());
      input.movedTo.set(input.row(), ++row);
      input.place++;
      if (input.isAtRow()) {
        next.add(input);
      }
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

  private void add(SegmentAppender appender, Segment from, int row) {
    var rows = from.rows();
    appender.copyVectors(from, row, Set.of());
    var content = from.content(row, tally);
    appender.add(
        rows.id(row), rows.operation(row), rows.stamp(row), content.payload(), content.cells());
  }

  private void write(SegmentAppender appender) {
    appender.write(_ -> {});
    tally.publish();
  }

  /**
   * Builds the output's vector indexes and fsyncs it.
   *
   * @throws CancellationException if the merge is cancelled
   */
  void finish(VectorIndexPolicy indexing, GraphBuildParallelLoop workers) {

    merged.indexVectors(indexing, this::inheritance, workers);
    for (var file : merged.files().values()) {
      if (workers.cancelled().getAsBoolean()) {
        throw new CancellationException("the merge was cancelled");
      }
      file.force();
    }
    merged.forceNames();
  }

  /** Returns the source segments' graphs for this field, with old-to-new row mappings. */
  private List<MergeSourceGraph> inheritance(VectorField field) {
    return inputs.stream().flatMap(input -> input.inheritance(field, merged.rowCount())).toList();
  }

  /** Replays the sources' new deletions on the output, and returns the number of rows deleted. */
  int catchUp() {
    int ended = 0;
    for (var input : inputs) {
      var log = input.segment.deleted();
      for (int written = log.written(); input.followed < written; input.followed++) {
        var movedTo = input.movedTo.get(log.deletedRow(input.followed)) - 1;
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
    merged.close();
    try {
      merged.place().disk().delete(merged.place().folder());
    } catch (StorageException _) {
      // No manifest lists the directory, so the next startup deletes it.
    }
  }
}
