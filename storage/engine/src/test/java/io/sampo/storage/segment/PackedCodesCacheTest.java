package io.sampo.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.Unmapper;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.quantization.BinaryQuantizedVectorTable;
import io.sampo.storage.quantization.PackedCodes;
import io.sampo.storage.quantization.PreQuantizationVectorTransform;
import io.sampo.storage.schema.Distance;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.roaringbitmap.RoaringBitmap;

class PackedCodesCacheTest {
  private static final int ROWS = 3_000;
  private static final int DIMENSION = 64;
  private static final long SEARCH_NANOS = 100_000;

  private final PreQuantizationVectorTransform space =
      new PreQuantizationVectorTransform(Distance.EUCLID, new float[DIMENSION], false, 1);
  private final BinaryQuantizedVectorTable table = encode(IntStream.range(0, ROWS).toArray());
  private final MemoryBudget budget = new MemoryBudget(2 << 20, MemoryBudget.MAX_WAIT);
  private final PackedCodesCache cache =
      new PackedCodesCache(
          new SegmentFiles.SegmentIo(
              LocalDisk.INSTANCE,
              Path.of("unused"),
              1,
              new ShardIoUsageMeter(),
              budget.open(MemoryBudget.Use.INDEX),
              budget::hasRoomForCache,
              _ -> {},
              new Unmapper(LocalDisk.INSTANCE, Path.of("unused"))));

  @Test
  void packsTheCodesOfRecurringRowsOverSeveralSearches() {
    var rows = every(3, 0);
    for (int search = 0; search < 10; search++) {
      assertThat(cache.find(table, rows, SEARCH_NANOS)).isNull();
    }

    var packed = Objects.requireNonNull(repeat(rows));

    assertThat(packed.table().memory().mismatch(encode(rows.toArray()).memory())).isEqualTo(-1);
    assertThat(usedBytes()).isGreaterThan(packed.table().memory().byteSize());
  }

  @Test
  void neverReturnsTheCodesOfSimilarRows() {
    var rows = every(3, 0);
    assertThat(repeat(rows)).isNotNull();
    rows.remove(3);
    rows.add(4);

    assertThat(cache.find(table, rows, SEARCH_NANOS)).isNull();
    assertThat(Objects.requireNonNull(repeat(rows)).row(1)).isEqualTo(4);
  }

  @Test
  void dropsRowsThatNoLongerRecur() {
    assertThat(repeat(every(3, 0))).isNotNull();
    long packedBytes = usedBytes();

    for (int lookup = 0; lookup <= PackedCodesCache.MAX_IDLE_LOOKUPS; lookup++) {
      assertThat(cache.find(table, RoaringBitmap.bitmapOf(1), 0)).isNull();
    }

    assertThat(usedBytes()).isLessThan(packedBytes / 10);
  }

  @Test
  void staysWithinAnEighthOfTheBudgetAndReturnsItWhenClosed() {
    long packed = IntStream.range(0, 20).filter(from -> repeat(every(2, from)) != null).count();
    assertThat(packed).isBetween(1L, 19L);
    assertThat(usedBytes()).isLessThanOrEqualTo(budget.limitBytes() / 8);

    cache.close();

    assertThat(repeat(every(2, 0))).isNull();
    assertThat(usedBytes()).isZero();
  }

  private long usedBytes() {
    return budget.usedBytes(MemoryBudget.Use.INDEX);
  }

  private @Nullable PackedCodes repeat(RoaringBitmap rows) {
    PackedCodes packed = null;
    for (int search = 0; search < 50 && packed == null; search++) {
      packed = cache.find(table, rows, SEARCH_NANOS);
    }
    return packed;
  }

  private static RoaringBitmap every(int step, int from) {
    return RoaringBitmap.bitmapOf(
        IntStream.iterate(from, row -> row < ROWS, row -> row + step).toArray());
  }

  private BinaryQuantizedVectorTable encode(int[] rows) {
    var memory =
        Arena.ofAuto().allocate(BinaryQuantizedVectorTable.bytes(rows.length, space.size()));
    var codes = new BinaryQuantizedVectorTable(memory, space);
    var writer = new BinaryQuantizedVectorTable.Writer(codes);
    var vector = new float[DIMENSION];
    for (int index = 0; index < rows.length; index++) {
      var random = new Random(rows[index]);
      for (int i = 0; i < DIMENSION; i++) {
        vector[i] = (float) random.nextGaussian();
      }
      writer.put(index, vector);
    }
    return codes;
  }
}
