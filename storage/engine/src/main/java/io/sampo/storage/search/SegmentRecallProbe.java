package io.sampo.storage.search;

import io.sampo.storage.memory.MappedFilePrefetcher;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.segment.SegmentView;
import io.sampo.storage.segment.ShardIoUsageMeter;
import io.sampo.storage.segment.VectorFieldStorage;
import io.sampo.storage.segment.field.VectorField;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.RecallProbe;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The {@link RecallProbe} of some segments. Its searches count in no statistics. */
record SegmentRecallProbe(
    VectorField field,
    List<SegmentView> views,
    BiFunction<List<SegmentView>, Deadline, List<SegmentView>> unexpired)
    implements RecallProbe {
  /** Reading this much from disk displaces little from the page cache. */
  private static final long MAX_COLD_BYTES = 64L << 20;

  private static final int CHECKED_ROWS = 4;

  @Override
  public boolean isApproximate() {
    return vectors().anyMatch(vectors -> !vectors.storage().graphs().isEmpty());
  }

  @Override
  public boolean isCold() {
    return vectors().mapToLong(Vectors::coldBytes).sum() > MAX_COLD_BYTES;
  }

  @Override
  public List<ScoredPoint> search(ShardVectorSearchRequest search, Deadline deadline) {
    var query = NearestQuery.of(field, search, deadline);
    return new ParallelTopKSearch(
            () -> unexpired.apply(views, deadline), query, new ShardIoUsageMeter())
        .run(Runnable::run, 1)
        .toCompletableFuture()
        .join();
  }

  private Stream<Vectors> vectors() {
    return views.stream()
        .filter(view -> view.bound() > 0 && view.slot(field) >= 0)
        .map(view -> new Vectors(view.segment().vectors(view.slot(field)), view.bound()));
  }

  private record Vectors(VectorFieldStorage storage, int rows) {
    long coldBytes() {
      long coldRows =
          IntStream.range(0, CHECKED_ROWS)
              .mapToObj(i -> storage.memory((int) ((2L * i + 1) * rows / (2 * CHECKED_ROWS))))
              .filter(row -> row.byteSize() > 0 && !MappedFilePrefetcher.areCached(row))
              .count();
      return coldRows * rows * storage.averageBytes() / CHECKED_ROWS;
    }
  }
}
