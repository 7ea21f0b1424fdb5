package io.sampo.storage.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.SearchParams;
import io.sampo.storage.schema.HnswConfig;
import io.sampo.storage.schema.QuantizationConfig;
import io.sampo.storage.search.PassageShard.Field;
import io.sampo.storage.search.PassageShard.Selection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the recall of planned searches with filters and deletions, against brute force. */
class FilteredRecallGateTest {
  private static final double MIN_RECALL = 0.95;

  /** The least recall if the nearest points are filtered out or deleted. */
  private static final double MIN_DISTANT_RECALL = 0.9;

  enum Variant {
    PLAIN,
    QUANTIZED,
    INLINE,
    ACORN
  }

  @TempDir Path folder;
  private final List<String> failures = new ArrayList<>();

  /** With this narrow beam, a small segment is already searched by its graph. */
  @Test
  void findsNearestMatches() {
    check(Variant.PLAIN, 20_000, 48);
  }

  @Tag("long")
  @ParameterizedTest
  @EnumSource
  void findsNearestMatchesInLargeSegment(Variant variant) {
    check(variant, 60_000, 100);
  }

  private void check(Variant variant, int size, long ef) {
    var hnsw =
        new HnswConfig(
            null, ef, 10L, null, null, null, variant == Variant.INLINE, null, null, null);
    var quantization =
        variant == Variant.QUANTIZED ? new QuantizationConfig.Scalar(null, null, null) : null;
    var acorn = new SearchParams.Acorn(variant == Variant.ACORN, null);
    var params =
        new SearchParams(
            null, false, false, new SearchParams.Quantization(false, true, null), acorn, null);
    try (var shard = new PassageShard(folder, size, hnsw, quantization)) {
      assertThat(shard.plan(new Selection(Field.RANDOM, 0, size / 10, false).toFilter(true)))
          .isInstanceOf(GraphSearch.class);
      checkFilters(shard, params, "", MIN_RECALL);
      shard.deleteNearest(PassageShard.DOCUMENT_SIZE);
      checkFilters(shard, params, "after deletions, ", MIN_DISTANT_RECALL);
      assertThat(failures).isEmpty();
      assertThat(shard.plan(new Selection(Field.RANDOM, 0, size / 1_000, true).toFilter(false)))
          .isNotInstanceOf(GraphSearch.class);
    }
  }

  private void checkFilters(PassageShard shard, SearchParams params, String state, double least) {
    int size = shard.size();
    require(shard, params, state + "all", least, _ -> new Selection(Field.RANDOM, 0, size, true));
    require(
        shard,
        params,
        state + "other documents",
        MIN_DISTANT_RECALL,
        id -> selectAround(shard, Field.DOCUMENT, id, 1, false));
    for (double share : List.of(0.001, 0.01, 0.1, 0.3, 0.6, 0.9)) {
      int count = (int) (share * size);
      var name = state + share;
      require(
          shard,
          params,
          name + " at random",
          least,
          _ -> new Selection(Field.RANDOM, 0, count, true));
      require(
          shard,
          params,
          name + " near the query",
          least,
          id -> selectAround(shard, Field.AXIS, id, count, true));
      require(
          shard,
          params,
          name + " far from the query",
          MIN_DISTANT_RECALL,
          id -> selectAround(shard, Field.AXIS, id, size - count, false));
    }
  }

  private static Selection selectAround(
      PassageShard shard, Field field, int id, int width, boolean isInside) {
    int from = Math.clamp(shard.valueOf(field, id) - width / 2, 0, shard.size() - width);
    return new Selection(field, from, from + width, isInside);
  }

  private void require(
      PassageShard shard,
      SearchParams params,
      String name,
      double least,
      IntFunction<Selection> selections) {
    for (boolean isIndexed : List.of(true, false)) {
      for (int limit : List.of(1, 10, 100)) {
        double recall = shard.measureRecall(selections, isIndexed, params, limit);
        if (!(recall >= least)) {
          failures.add("%s, indexed %s, limit %d: %.2f".formatted(name, isIndexed, limit, recall));
        }
      }
    }
  }
}
