package io.sampo.storage.index.field;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchRuntimeException;

import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.roaringbitmap.RoaringBitmap;

class FieldIndexFormatTest {
  private static final int ROWS = 1_500;
  private static final List<Payload> PAYLOADS = IndexSample.payloads(ROWS);

  static Stream<Arguments> indexes() {
    return IndexSample.schemas().entrySet().stream()
        .map(index -> Arguments.of(index.getKey(), index.getValue()));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("indexes")
  void aFileMergedFromSpilledPartsGivesTheResultsOfTheHeapIndex(
      JsonPath field, FieldSchema schema) {
    var spills = new AtomicInteger();
    var noMoreHeap = new MemoryBudget(0, Duration.ZERO).open(MemoryBudget.Use.BUILD);
    MemorySegment file;
    try (var writer =
        new FieldIndexWriter(
            field,
            schema,
            16 << 10,
            noMoreHeap,
            content -> {
              spills.incrementAndGet();
              return InMemoryIndexFiles.write(content);
            })) {
      for (int row = 0; row < ROWS; row++) {
        writer.add(row, PAYLOADS.get(row));
      }
      file = InMemoryIndexFiles.write(writer::finish);
    }

    assertThat(spills).hasValueGreaterThan(1);
    FieldIndexFormat.validate(file, schema, ROWS);
    assertThatThrownBy(() -> FieldIndexFormat.validate(file, schema, ROWS / 2))
        .isInstanceOf(IllegalArgumentException.class);
    for (int bound : new int[] {ROWS, ROWS / 3}) {
      assertThat(IndexSample.results(mapped(field, schema, file), field, bound))
          .isEqualTo(IndexSample.results(onHeap(field, schema, ROWS), field, bound));
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("indexes")
  void anIndexWithoutValuesHasAValidFile(JsonPath field, FieldSchema schema) {
    var empty = onHeap(field, schema, 0);
    var file = InMemoryIndexFiles.write(empty, field, schema);

    FieldIndexFormat.validate(file, schema, 3);
    assertThat(IndexSample.results(mapped(field, schema, file), field, 3))
        .isEqualTo(IndexSample.results(empty, field, 3));
  }

  /** An {@link Error}, such as that of a huge allocation, fails this test too. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("indexes")
  void validationRejectsEveryDamageThatWouldFailAQuery(JsonPath field, FieldSchema schema) {
    int rows = 200;
    var file = InMemoryIndexFiles.write(onHeap(field, schema, rows), field, schema);
    var random = new Random(Long.getLong("seed", 1));
    int failedQueries = 0;
    for (int round = 0; round < 200; round++) {
      long at = random.nextLong(file.byteSize());
      byte intact = file.get(ValueLayout.JAVA_BYTE, at);
      file.set(ValueLayout.JAVA_BYTE, at, (byte) random.nextInt());
      var rejection = catchRuntimeException(() -> FieldIndexFormat.validate(file, schema, rows));
      var failure =
          catchRuntimeException(
              () -> IndexSample.results(mapped(field, schema, file), field, rows));
      if (failure != null) {
        failedQueries++;
        assertThat(rejection).as("byte %d causes %s", at, failure).isNotNull();
      }
      file.set(ValueLayout.JAVA_BYTE, at, intact);
    }
    assertThat(failedQueries).isPositive();
  }

  @Test
  void findsLongTermsAndTermsThatOverflowTheHashTable() {
    var field = JsonPath.of("k");
    IntFunction<String> term = row -> (row % 5_000 == 0 ? "x".repeat(40_000) : "") + row + ".";
    int rows = 20_000;
    var heap = SegmentPayloadIndexes.empty();
    heap.create(
        field,
        FieldSchema.of(FieldType.KEYWORD),
        rows,
        row -> Payloads.encode(Map.of("k", term.apply(row))));
    var mapped = InMemoryIndexFiles.mapped(heap);

    for (int row = 0; row < rows; row++) {
      var match = new Condition.Match.Keyword(term.apply(row));
      assertThat(mapped.rows(Condition.Field.match("k", match), rows))
          .isEqualTo(RoaringBitmap.bitmapOf(row));
    }
    assertThat(IndexSample.results(mapped, field, rows))
        .isEqualTo(IndexSample.results(heap, field, rows));
  }

  private static SegmentPayloadIndexes onHeap(JsonPath field, FieldSchema schema, int rows) {
    var indexes = SegmentPayloadIndexes.empty();
    indexes.createOrThrow(field, schema, rows, PAYLOADS::get);
    return indexes;
  }

  private static SegmentPayloadIndexes mapped(
      JsonPath field, FieldSchema schema, MemorySegment file) {
    var indexes = SegmentPayloadIndexes.empty();
    indexes.map(field, schema, file, () -> {}, e -> e);
    return indexes;
  }
}
