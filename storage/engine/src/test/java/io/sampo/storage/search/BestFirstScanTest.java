package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.search.PassageShard.Field;
import io.sampo.storage.search.PassageShard.Selection;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BestFirstScanTest {
  private static final int SIZE = 16_000;
  private static final int DOCUMENTS = SIZE / PassageShard.DOCUMENT_SIZE;

  /** Makes a search of the graph more expensive than a scan. */
  private static final SearchParams WIDE = SearchParams.DEFAULT.withHnswEf(2_000);

  @TempDir Path folder;

  @Test
  void readsFewPayloadsWhereverTheMatchesAreStored() {
    var hnsw = new HnswConfig(4L, 16L, 10L, null, null, null, false, null, null, null);
    try (var shard = new PassageShard(folder, SIZE, hnsw, null)) {
      long all = measureBytes(shard, new Selection(Field.RANDOM, 0, 1, true));

      var first = new Selection(Field.DOCUMENT, 0, DOCUMENTS / 5, true);
      var last = new Selection(Field.DOCUMENT, DOCUMENTS * 4 / 5, DOCUMENTS, true);
      var scattered = new Selection(Field.RANDOM, 0, SIZE / 5, true);

      assertThat(measureBytes(shard, first)).isLessThan(all / 10);
      assertThat(measureBytes(shard, last)).isLessThan(all / 10);
      assertThat(measureBytes(shard, scattered)).isLessThan(all / 10);
    }
  }

  private static long measureBytes(PassageShard shard, Selection selection) {
    long before = shard.payloadBytesRead();
    assertThat(shard.measureRecall(_ -> selection, false, WIDE, 10)).isGreaterThan(0.98);
    return shard.payloadBytesRead() - before;
  }
}
