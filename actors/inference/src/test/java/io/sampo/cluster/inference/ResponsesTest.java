package io.sampo.cluster.inference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.storage.model.VectorValue;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ResponsesTest {
  private static JsonNode json(String text) throws IOException {
    return new ObjectMapper().readTree(text.replace('\'', '"'));
  }

  @Test
  void readsEachTypeOfVector() throws IOException {
    assertThat(Responses.vector(json("[1, 0.5]")))
        .isEqualTo(new VectorValue.Dense(new float[] {1, 0.5f}));
    assertThat(Responses.vector(json("[[1, 2], [3, 4]]")))
        .isEqualTo(new VectorValue.Multi(new float[] {1, 2, 3, 4}, 2));
    assertThat(Responses.vector(json("{'indices': [4294967295, 0], 'values': [1, 2]}")))
        .isEqualTo(new VectorValue.Sparse(new int[] {-1, 0}, new float[] {1, 2}));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[]",
        "[[]]",
        "'AAAA'",
        "[1, null]",
        "['1']",
        "[1e39]",
        "[[1, 2], [3]]",
        "[[1], 2]",
        "{}",
        "{'indices': [1], 'values': []}",
        "{'indices': [1, 1], 'values': [1, 2]}",
        "{'indices': [-1], 'values': [1]}",
        "{'indices': [4294967296], 'values': [1]}",
        "{'indices': [1.5], 'values': [1]}"
      })
  void rejectsAnInvalidVector(String text) throws IOException {
    var vector = json(text);

    assertThatThrownBy(() -> Responses.vector(vector)).isInstanceOf(InvalidResponseException.class);
  }

  @Test
  void ordersResultsByTheirIndex() throws IOException {
    var results =
        Responses.byIndex(json("{'data': [{'index': 1, 'v': 'b'}, {'v': 'a'}]}"), "data", 2);

    assertThat(results).map(result -> result.path("v").asText()).containsExactly("a", "b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[{'index': 0}]",
        "[{}, {}]",
        "[{'index': 1}, {'index': 1}]",
        "[{'index': 1}, {'index': 2}]",
        "[{'index': 0}, {'index': -1}]",
        "[{'index': 0}, {'index': '1'}]",
        "[{'index': 0}, {'index': 1}, {'index': 2}]"
      })
  void rejectsResultsThatDoNotMatchTwoInputs(String data) throws IOException {
    var response = json("{'data': " + data + "}");

    assertThatThrownBy(() -> Responses.byIndex(response, "data", 2))
        .isInstanceOf(InvalidResponseException.class);
  }
}
