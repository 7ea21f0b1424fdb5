package io.sampo.storage.index.sparse;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.io.AppendFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.WriteBuffer;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.vector.SparseVectorRows;
import io.sampo.storage.vector.VariableLengthRows;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class InvertedIndexTest {
  private static final int ROWS = 3_000;
  private static final int INDICES = 2_500;

  @TempDir Path folder;

  private final Random random = new Random(5);
  private final List<VectorValue.Sparse> vectors = new ArrayList<>();

  /** Creates short and long sparse rows that straddle chunk boundaries. */
  private SparseVectorRows rows() {
    var disk = LocalDisk.INSTANCE;
    var store =
        new VariableLengthRows(
            AppendFile.create(disk, folder.resolve("vectors"), 4096),
            AppendFile.create(disk, folder.resolve("ends"), VariableLengthRows.ENDS_CHUNK));
    var content = new WriteBuffer(1);
    var ends = new WriteBuffer(1);
    for (int row = 0; row < ROWS; row++) {
      var indices = new TreeSet<Integer>(Integer::compareUnsigned);
      for (int i = random.nextInt(40); i > 0; i--) {
        // Some indices are frequent, some are above 2³¹.
        indices.add(1_700_000 * (int) (INDICES * Math.pow(random.nextDouble(), 3)));
      }
      var vector =
          new VectorValue.Sparse(
              indices.stream().mapToInt(Integer::intValue).toArray(), new float[indices.size()]);
      for (int i = 0; i < vector.values().length; i++) {
        vector.values()[i] = random.nextInt(9) - 4;
      }
      vectors.add(vector);
      content.putInts(vector.indices());
      content.putFloats(vector.values());
      ends.putLong(content.position());
    }
    store.content().append(content.content());
    store.ends().append(ends.content());
    return new SparseVectorRows(store);
  }

  @Test
  void rowsComeBackAsTheyWereWrittenWhileTheirFilesGrowAndAfterwards() {
    var rows = rows();
    for (int time = 0; time < 2; time++) {
      for (int row = 0; row < ROWS; row++) {
        assertThat(rows.get(row)).isEqualTo(vectors.get(row));
        assertThat(rows.memory(row).isNative()).isTrue();
      }
      if (time == 0) {
        rows.rows().content().seal();
        rows.rows().ends().seal();
      }
    }
  }

  /** The sizes cause one pass over the rows, several that collect, and several that count. */
  @ParameterizedTest
  @CsvSource({"1000000000, 8192", "50000, 8192", "50000, 512"})
  void theOnDiskIndexMatchesTheInMemoryIndex(long bufferBytes, int slots) {
    var rows = rows();
    var growing = new AppendableSparseIndex();
    for (int row = 0; row < ROWS; row++) {
      growing.add(row, vectors.get(row).indices(), vectors.get(row).values());
    }
    var path = folder.resolve("postings");
    var counts =
        new PostingCountsByDimension(
            new MemoryBudget(0, Duration.ZERO).open(MemoryBudget.Use.INDEX), slots);
    var written =
        new PostingsWriter(rows, ROWS, WeightEncoding.FLOAT32, bufferBytes, counts)
            .write(AppendFile.create(LocalDisk.INSTANCE, path, PostingsFile.CHUNK));
    assertThat(counts.capacity()).isLessThanOrEqualTo(slots);
    var opened =
        PostingsFile.open(
            LocalDisk.INSTANCE, path, written.file().extent(), WeightEncoding.FLOAT32);

    var byIndex = new HashMap<Integer, Map<Integer, Float>>();
    for (int row = 0; row < ROWS; row++) {
      var vector = vectors.get(row);
      for (int i = 0; i < vector.indices().length; i++) {
        byIndex
            .computeIfAbsent(vector.indices()[i], _ -> new HashMap<>())
            .put(row, vector.values()[i]);
      }
    }
    long weighted = vectors.stream().filter(vector -> vector.indices().length > 0).count();
    for (var in : List.of(growing, written, opened)) {
      assertThat(in.rows()).isEqualTo((int) weighted);
    }
    for (int i = -1; i <= INDICES; i++) {
      var weights = byIndex.getOrDefault(i * 1_700_000, Map.of());
      var sums = new float[ROWS];
      weights.forEach((row, weight) -> sums[row] = 2 * weight);
      for (var in : List.of(growing, written, opened)) {
        var postings = in.find(i * 1_700_000);
        assertThat(postings.count()).isEqualTo(weights.size());
        assertThat(added(postings)).isEqualTo(sums);
      }
    }
  }

  @ParameterizedTest
  @Tag("long")
  @ValueSource(longs = 1)
  void theOnDiskIndexMatchesWithOnePassPerSparseIndex(long bufferBytes) {
    theOnDiskIndexMatchesTheInMemoryIndex(bufferBytes, 8192);
  }

  /** Accumulates all weights with factor 2, in two row ranges. */
  private static float[] added(Postings postings) {
    int middle = ROWS / 3;
    var block = new BlockScores();
    block.reset(0, 0);
    int next = postings.add(0, middle, 2, block);
    assertThat(next).isEqualTo(postings.seek(middle));
    assertThat(postings.add(next, ROWS, 2, block)).isEqualTo(postings.count());
    var sums = new float[ROWS];
    for (int row = 0; row < ROWS; row++) {
      sums[row] = block.sum(row);
    }
    return sums;
  }
}
