package io.sampo.storage.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.InferenceInput;
import io.sampo.storage.model.InferenceInput.Use;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.VectorValue;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests the BM25 model. The expected values are recorded Qdrant responses. */
class Bm25Test {
  private static VectorValue point(String text, Map<String, Object> options) {
    return BuiltInModels.embed(
        InferenceInput.text(text, "Qdrant/BM25", Map.copyOf(options)), Use.POINT);
  }

  private static void isVector(VectorValue vector, int[] indices, float... values) {
    assertThat(vector)
        .isInstanceOfSatisfying(
            VectorValue.Sparse.class,
            sparse -> {
              assertThat(sparse.indices()).containsExactly(indices);
              assertThat(sparse.values()).containsExactly(values);
            });
  }

  @Test
  void weighsTermsAsQdrantDoes() {
    isVector(
        point("hello hello the world", Map.of()),
        new int[] {74040069, 613153351},
        1.6786885f,
        1.9043111f);
    isVector(
        point("running runner quick", Map.of("language", "none")),
        new int[] {771291085, 858463077, 946033505},
        1.6786885f,
        1.6786885f,
        1.6786885f);
    isVector(
        point("a b c d", Map.of("k", 2.0, "b", 0.5, "avg_len", 2L)),
        new int[] {516762017, 1780580861},
        1,
        1);
    isVector(
        point("Hello HELLO hello", Map.of("lowercase", false)),
        new int[] {316307400, 613153351, 1840768654},
        1.6786885f,
        1.6786885f,
        1.6786885f);
    isVector(point("", Map.of()), new int[0]);
  }

  @Test
  void asksForEachTermOnce() {
    isVector(
        BuiltInModels.embed(
            InferenceInput.text("world hello, the World!", "bm25", Map.of()), Use.QUERY),
        new int[] {74040069, 613153351},
        1,
        1);
  }

  @Test
  void rejectsWhatItCannotDo() {
    assertThatThrownBy(() -> point("x", Map.of("b", 2.0)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("BM25 b must be finite and in [0.0, 1.0], got 2");
    var image = new InferenceInput(InferenceInput.Kind.IMAGE, "x", "bm25", Map.of());
    assertThatThrownBy(() -> BuiltInModels.embed(image, Use.POINT))
        .hasMessageContaining("Only text input is supported for bm25.");
  }

  @Test
  void leavesOtherModelsPending() {
    var input = InferenceInput.text("x", "other", Map.of());
    assertThat(BuiltInModels.embed(input, Use.POINT)).isEqualTo(new VectorValue.Pending(input));
  }
}
