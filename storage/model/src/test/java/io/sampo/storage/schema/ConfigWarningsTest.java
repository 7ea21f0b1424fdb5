package io.sampo.storage.schema;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConfigWarningsTest {
  private static final QuantizationConfig BINARY =
      new QuantizationConfig.Binary(null, null, null, null);

  private static HnswConfig inline(@Nullable Boolean inline) {
    return new HnswConfig(null, null, null, null, null, null, inline, null, null, null);
  }

  /** Returns the warnings for a collection with {@code inline_storage: true} and one vector. */
  private static List<String> warnings(
      Distance distance,
      boolean multivector,
      @Nullable Boolean ownInline,
      @Nullable QuantizationConfig quantization) {
    var vector =
        new VectorParams(2, distance, inline(ownInline), null, null, null, null, multivector);
    return warnings(
        new VectorsConfig(false, Map.of("v", vector)),
        inline(true).over(HnswConfig.DEFAULTS),
        quantization);
  }

  private static List<String> warnings(
      VectorsConfig vectors, HnswConfig hnsw, @Nullable QuantizationConfig quantization) {
    return ConfigWarnings.of(
        new CollectionConfig(
            new CollectionParams(
                vectors, Map.of(), 1, null, 1, 1, null, null, true, null, null, null, null),
            hnsw,
            OptimizersConfig.DEFAULTS,
            WalConfig.DEFAULTS,
            quantization,
            null,
            null,
            null));
  }

  @Test
  void warnsWhereInlineStorageIsIgnored() {
    assertThat(warnings(Distance.DOT, false, null, null))
        .singleElement()
        .asString()
        .contains("vector 'v' requires quantization");
    assertThat(warnings(Distance.DOT, true, null, BINARY))
        .singleElement()
        .asString()
        .contains("multivectors");
    assertThat(warnings(Distance.MANHATTAN, false, null, BINARY))
        .hasSize(2)
        .allMatch(warning -> warning.contains("Manhattan"));
  }

  @Test
  void isSilentWhereInlineStorageWorksOrIsOffForTheVector() {
    assertThat(warnings(Distance.DOT, false, null, BINARY)).isEmpty();
    assertThat(warnings(Distance.DOT, false, false, null)).isEmpty();
  }

  @Test
  void warnsOfQuantizationWithoutAGraph() {
    var noGraph = new HnswConfig(0L, null, null, null, null, null, null, null, null, null);
    var vector = new VectorParams(64, Distance.DOT, noGraph, BINARY, null, null, null, true);
    assertThat(warnings(VectorsConfig.unnamed(vector), HnswConfig.DEFAULTS, null))
        .singleElement()
        .asString()
        .contains("`quantization_config`", "`m: 0`");
  }
}
