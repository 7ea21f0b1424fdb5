package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Condition;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RowBucketsTest {
  private static final int ROWS = 40_001;
  private static final int KEYS = 1_000;
  private static final JsonPath FIELD = JsonPath.of("n");
  private static final FieldSchema SCHEMA = FieldSchema.of(FieldSchema.FieldType.INTEGER);

  private final SplittableRandom random = new SplittableRandom(1);
  private final SegmentPayloadIndexes heap = SegmentPayloadIndexes.empty();

  @Test
  void rangesOfALargeFileMatchTheRowsOfTheHeapIndex() {
    heap.createOrThrow(
        FIELD,
        SCHEMA,
        ROWS,
        _ ->
            Payloads.encode(
                Map.of("n", random.longs(random.nextInt(4), 0, KEYS).boxed().toList())));
    var file = InMemoryIndexFiles.write(heap, FIELD, SCHEMA);
    FieldIndexFormat.validate(file, SCHEMA, ROWS);
    var mapped = InMemoryIndexFiles.mapped(heap);

    for (int i = 0; i < 300; i++) {
      var range = range(random.nextInt(-100, KEYS), random.nextInt(KEYS + 100));
      int bound = i % 2 == 0 ? ROWS : random.nextInt(ROWS);
      assertThat(Objects.equals(mapped.rows(range, bound), heap.rows(range, bound)))
          .as("%s below %d", range, bound)
          .isTrue();
    }
    assertThat(mapped.lookupNanos(FIELD, range(0, KEYS), ROWS))
        .isLessThan(heap.lookupNanos(FIELD, range(0, KEYS), ROWS) / 4);
  }

  private static Condition.Field range(double from, double to) {
    return Condition.Field.range("n", new Condition.Range(to, null, from, null));
  }
}
