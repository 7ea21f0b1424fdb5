package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.sampo.storage.engine.EngineHarness;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Condition.Range;
import io.sampo.storage.model.FacetHit;
import io.sampo.storage.model.FacetPage;
import io.sampo.storage.model.FacetValue;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.Distance;
import io.sampo.storage.schema.FieldSchema;
import io.sampo.storage.schema.FieldSchema.FieldType;
import io.sampo.storage.shard.ShardReadRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FacetCounterTest {
  @TempDir Path folder;

  private static EngineHarness index(EngineHarness rig, String field, FieldType type) {
    rig.apply(new UpdateOperation.CreateFieldIndex(JsonPath.of(field), FieldSchema.of(type)));
    return rig;
  }

  private static void add(EngineHarness rig, Object... values) {
    var points = new ArrayList<Point>();
    for (int i = 0; i < values.length; i++) {
      points.add(
          new Point(
              PointId.num(i),
              Map.of("", new VectorValue.Dense(new float[] {1, 2})),
              Payloads.encode(Map.of("k", values[i], "n", (long) i))));
    }
    rig.apply(new UpdateOperation.Upsert(points));
  }

  private static List<FacetHit> facet(EngineHarness rig, Filter filter, int limit) {
    var read = new ShardReadRequest.Facet(JsonPath.of("k"), filter, limit);
    return rig.engine().view().readSync(read, EngineHarness.LATE);
  }

  private static FacetHit text(String value, long count) {
    return new FacetHit(new FacetValue.Text(value), count);
  }

  private static FacetHit number(long value, long count) {
    return new FacetHit(new FacetValue.Int(value), count);
  }

  @Test
  void countsPointsAndNotValues() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      index(rig, "k", FieldType.KEYWORD);
      add(rig, "b", List.of("a", "a"), "b", List.of("a", "c"), 5L);

      assertThat(facet(rig, Filter.ALL, 10))
          .containsExactly(text("a", 2), text("b", 2), text("c", 1));
      assertThat(facet(rig, Filter.ALL, 1)).containsExactly(text("a", 2));
      var first = Filter.must(Condition.Field.range("n", new Range(2.0, null, null, null)));
      assertThat(facet(rig, first, 10)).containsExactly(text("a", 1), text("b", 1));
    }
  }

  @Test
  void pointsThatAreGoneDoNotCount() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      index(rig, "k", FieldType.INTEGER);
      add(rig, 7L, List.of(7L, 7L, -1L), 7L, -1L);
      rig.apply(new UpdateOperation.DeletePoints(List.of(PointId.num(0))));

      assertThat(facet(rig, Filter.ALL, 10)).containsExactly(number(-1, 2), number(7, 2));
    }
  }

  @Test
  void isRejectedWhereNoIndexKeepsValues() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      index(rig, "k", FieldType.FLOAT);

      assertThatExceptionOfType(RejectedException.class)
          .isThrownBy(() -> facet(rig, Filter.ALL, 10))
          .withMessageContaining("No appropriate index for faceting: `k`");
    }
  }

  @Test
  void findsTopValuesInBoundedMemory() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT));
        var memory = new MemoryBudget(1 << 20, Duration.ZERO).open(MemoryBudget.Use.REQUEST)) {
      index(rig, "k", FieldType.KEYWORD);
      add(rig, IntStream.range(0, 20_000).mapToObj(i -> "v" + i).toList(), "v777");
      var read = new ShardReadRequest.Facet(JsonPath.of("k"), Filter.ALL, 2);
      assertThat(rig.engine().view().readSync(read, EngineHarness.LATE.reserving(memory)))
          .containsExactly(text("v777", 2), text("v0", 1));
    }
  }

  @Test
  void pagesThroughKeywordsInUtf8Order() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      index(rig, "k", FieldType.KEYWORD);
      add(rig, "😀", "b", "～", "", "b");
      assertThat(readPages(rig))
          .containsExactly(text("", 1), text("b", 2), text("～", 1), text("😀", 1));
      assertThat(facet(rig, Filter.ALL, 3))
          .containsExactly(text("b", 2), text("", 1), text("～", 1));
    }
  }

  @Test
  void pagesThroughIntegers() {
    try (var rig = new EngineHarness(folder, EngineHarness.plain(2, Distance.DOT))) {
      index(rig, "k", FieldType.INTEGER);
      add(rig, Long.MAX_VALUE, 0L, Long.MIN_VALUE, 0L);
      assertThat(readPages(rig))
          .containsExactly(number(Long.MIN_VALUE, 1), number(0, 2), number(Long.MAX_VALUE, 1));
    }
  }

  private static List<FacetHit> readPages(EngineHarness rig) {
    var hits = new ArrayList<FacetHit>();
    for (int i = 0; i < 10; i++) {
      var page = new FacetPage(hits.isEmpty() ? null : hits.getLast().value(), 1);
      hits.addAll(
          rig.engine()
              .view()
              .readSync(
                  new ShardReadRequest.Facet(JsonPath.of("k"), Filter.ALL, Integer.MAX_VALUE, page),
                  EngineHarness.LATE));
    }
    return hits;
  }
}
