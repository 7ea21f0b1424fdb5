package io.sampo.storage.optimizer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Loads modelled shards of random schemas, and runs each merge as soon as it is due. */
class MergeSimulationTest {
  private static final long INDEXING_BYTES = 10 << 20;
  private static final long SEALED_BYTES = 64 << 20;
  private static final long LOADED_BYTES = 1024 * INDEXING_BYTES;
  private static final long[] VECTOR_BYTES = {1, 8, 64, 512, 1536, 6144};
  private static final long[] PAYLOAD_BYTES = {72, 500, 20_000};

  /** No limit on the size of segments hides a rewrite that grows with the shard. */
  private static final MergeThresholds THRESHOLDS =
      new MergeThresholds(true, 0.2, 1000, 2, Long.MAX_VALUE, Long.MAX_VALUE, INDEXING_BYTES);

  @Test
  void theBytesRewrittenPerByteGrowOnlyLogarithmically() {
    for (int seed = 0; seed < 100; seed++) {
      var random = new Random(seed);
      var shard =
          new Shard(
              IntStream.rangeClosed(0, random.nextInt(3))
                  .mapToLong(_ -> VECTOR_BYTES[random.nextInt(VECTOR_BYTES.length)])
                  .toArray(),
              PAYLOAD_BYTES[random.nextInt(PAYLOAD_BYTES.length)]);
      long batchBytes = INDEXING_BYTES >> random.nextInt(3);

      for (long loaded = batchBytes; loaded <= LOADED_BYTES; loaded += batchBytes) {
        shard.append(batchBytes);
        double doublings = Math.log(2.0 * loaded / INDEXING_BYTES + 1) / Math.log(2);
        assertThat((double) shard.rewrittenBytes / loaded)
            .as("seed %d, at %d MiB", seed, loaded >> 20)
            .isLessThan(3 * doublings);
      }
      assertThat(shard.segments).as("seed %d", seed).hasSizeLessThan(12);
    }
  }

  private record Segment(int number, int rows, boolean isSealed, boolean isMerged) {}

  private static final class Shard {
    /** The average bytes per row of each vector. A small one also stands for a rare one. */
    final long[] vectors;

    final long rowBytes;
    final List<Segment> segments = new ArrayList<>();
    long rewrittenBytes;
    int numbers;

    Shard(long[] vectors, long payloadBytes) {
      this.vectors = vectors;
      rowBytes = LongStream.of(vectors).sum() + payloadBytes;
    }

    void append(long bytes) {
      int rows = (int) (bytes / rowBytes);
      if (!segments.isEmpty() && !segments.getLast().isSealed) {
        rows += segments.removeLast().rows;
      }
      segments.add(new Segment(numbers++, rows, rows * rowBytes >= SEALED_BYTES, false));
      for (var task = next(); task.isPresent(); task = next()) {
        merge(task.get().segments());
      }
    }

    private Optional<MergeTask> next() {
      return MergePolicy.next(segments.stream().map(this::stats).toList(), THRESHOLDS);
    }

    private void merge(List<Integer> chosen) {
      var sources = segments.stream().filter(one -> chosen.contains(one.number)).toList();
      int rows = sources.stream().mapToInt(Segment::rows).sum();
      segments.removeAll(sources);
      segments.addFirst(new Segment(numbers++, rows, true, true));
      rewrittenBytes += rows * rowBytes;
    }

    /** A merge indexes the vectors that reach the threshold. */
    private MergeCandidateStats stats(Segment segment) {
      long unindexed =
          LongStream.of(vectors)
              .map(bytes -> bytes * segment.rows)
              .filter(bytes -> !segment.isMerged || bytes < INDEXING_BYTES)
              .max()
              .orElse(0);
      return new MergeCandidateStats(
          segment.number,
          !segment.isSealed,
          segment.rows,
          0,
          segment.rows * rowBytes,
          0,
          unindexed,
          false,
          new MergeCandidateStats.Updates(0, 0, 0, false));
    }
  }
}
