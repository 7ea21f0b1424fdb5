package io.sampo.storage.engine;

import io.sampo.storage.index.graph.GraphBuildParallelLoop;
import io.sampo.storage.index.graph.InlineCopy;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.memory.CacheLevel;
import io.sampo.storage.memory.MappedPart.Mode;
import io.sampo.storage.segment.DenseFieldStorage;
import io.sampo.storage.segment.Segment;
import io.sampo.storage.segment.SegmentView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides which graphs of a sealed segment deserve an {@link InlineCopy}, and writes them. */
final class InlineCopier {
  private static final Logger LOG = LoggerFactory.getLogger(InlineCopier.class);

  private InlineCopier() {}

  /** Returns the bytes of the copies that the segment should have, or 0 if it should have none. */
  static long wantedBytes(SegmentView view) {
    var segment = view.segment();
    if (!segment.cache().isSearched() && segment.cache().level() != CacheLevel.INLINE) {
      return 0;
    }
    return eligible(view).stream().mapToLong(InlineCopy::bytes).sum();
  }

  /** Returns the disk space that the segment's copies take. */
  static long writtenBytes(SegmentView view) {
    return eligible(view).stream().mapToLong(copy -> copy.memory().byteSize()).sum();
  }

  private static List<InlineCopy> eligible(SegmentView view) {
    var copies = new ArrayList<InlineCopy>();
    var indexing = view.indexing();
    for (var vectors : view.segment().vectors()) {
      var graph = vectors.graph();
      if (graph != null
          && vectors instanceof DenseFieldStorage
          && graph.inlineCopy().isDeserved()
          && indexing.hnsw(vectors.field()).inlineStorage() == null
          && SegmentPageCachePolicy.ofIndex(indexing, vectors.field()) != Mode.COLD
          && SegmentPageCachePolicy.ofVectors(indexing, vectors.field()) != Mode.COLD
          && graph.isReliable()) {
        copies.add(graph.inlineCopy());
      }
    }
    return copies;
  }

  /** Drops the copies for which the page cache has no room, or that the settings rule out. */
  static void dropUnwanted(SegmentView view) {
    var segment = view.segment();
    var wanted = segment.cache().level() == CacheLevel.INLINE ? eligible(view) : List.of();
    dropExcept(segment, wanted);
  }

  static void dropAll(Segment segment) {
    dropExcept(segment, List.of());
  }

  private static void dropExcept(Segment segment, List<?> wanted) {
    for (var vectors : segment.vectors()) {
      var graph = vectors.graph();
      if (graph != null && !wanted.contains(graph.inlineCopy())) {
        var memory = graph.inlineCopy().memory();
        graph.inlineCopy().drop();
        segment.place().retire(memory);
      }
    }
  }

  /** Writes the missing copies on this thread, while the page cache has room for them. */
  static void write(SegmentView view, BooleanSupplier cancelled) {
    var segment = view.segment();
    BooleanSupplier isOver =
        () -> segment.cache().level() != CacheLevel.INLINE || cancelled.getAsBoolean();
    try {
      for (var copy : eligible(view)) {
        if (copy.index() == null && !isOver.getAsBoolean()) {
          copy.build(
              segment.place().disk(),
              new GraphBuildParallelLoop(Runnable::run, 1, isOver),
              segment.place()::retire);
        }
      }
    } catch (CancellationException _) {
      // Searches go on with the compact graph.
    } catch (StorageException | IndexOutOfBoundsException | InternalError e) {
      // The last two mean a damaged file, which searches and the scrub report.
      if (!isOver.getAsBoolean()) {
        LOG.warn(
            "Cannot write the inline copy of a graph in {}: {}",
            segment.place().folder(),
            e.toString());
      }
    }
  }
}
