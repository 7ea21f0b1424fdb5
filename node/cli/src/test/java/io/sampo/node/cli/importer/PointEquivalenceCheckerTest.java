package io.sampo.node.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.http.json.request.PointVectorReader;
import io.sampo.http.json.response.PointJsonWriter;
import io.sampo.storage.model.PointId;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PointEquivalenceCheckerTest {
  private static byte[] json(String text) {
    return PointJsonCodec.utf8(text.replace('\'', '"'));
  }

  private static RawJsonPoint point(String vector, String payload) {
    return new RawJsonPoint(PointId.num(1), json(vector), json(payload));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          Dot    | float32 | [1e-7, 2]        | [1.0E-7, 2.0]           | true
          Dot    | float32 | [0.6, 0.8]       | [0.6000001, 0.8]        | false
          Cosine | float32 | [0.6, 0.8]       | [0.6000001, 0.8]        | true
          Cosine | float32 | [3, 4]           | {'': [0.6, 0.8]}        | true
          Cosine | float32 | [0.6, 0.8]       | [0.6001, 0.8]           | false
          Cosine | float16 | [3, 4]           | [0.60009766, 0.7998047] | true
          Cosine | float16 | [3, 4]           | [0.602, 0.7998047]      | false
          Dot    | float16 | [0.6]            | [0.60009766]            | true
          Dot    | float16 | [0.6]            | [0.5996094]             | false
          Cosine | uint8   | [3.7, 300]       | [3, 255]                | true
          Cosine | uint8   | [3, 4]           | [6, 8]                  | false
          Dot    | turbo4  | [1, 0.3]         | [1, 0.25]               | true
          Dot    | turbo8  | [1, 0.3]         | [1, 0.25]               | false
          Cosine | float32 | [[2, 0], [0, 2]] | [[1, 0], [0, 1]]        | true
          Cosine | float32 | [[1, 0]]         | [[1, 0], [0, 1]]        | false
          Dot    | float32 | {}               | [1]                     | false
          Dot    | float32 | [null]           | [0]                     | false
          """)
  void denseVectorsMayDifferOnlyByWhatStoringDoes(
      String distance, String datatype, String source, String target, boolean equal) {
    var comparator =
        new PointEquivalenceChecker(
            Map.of(
                "", PointJsonCodec.object().put("distance", distance).put("datatype", datatype)));
    assertThat(comparator.difference(point(source, "{}"), point(target, "{}")).isEmpty())
        .isEqualTo(equal);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          [1e-7, 2]                              | {'': [1.0E-7, 2.0]}                    | true
          {'a': [1], 'b': [2]}                   | {'b': [2], 'a': [1]}                   | true
          {'a': [1], 'b': [2]}                   | {'a': [2], 'b': [1]}                   | false
          [0.6, 0.8]                             | [0.6000001, 0.8]                       | false
          [[0.5, 2]]                             | [[0.5], [2]]                           | false
          {'s': {'indices': [1], 'values': [2]}} | {'s': {'indices': [1], 'values': [2]}} | true
          {'s': {'indices': [1], 'values': [2]}} | {'s': {'indices': [3], 'values': [2]}} | false
          {}                                     | [0]                                    | false
          [null]                                 | [0]                                    | false
          []                                     | {}                                     | false
          """)
  void aHashStandsOnlyForIdenticalVectors(String source, String target, boolean identical) {
    var hash = PointJsonWriter.vectorHash(PointVectorReader.parse(json(target)).orElseThrow());
    var hashed = new RawJsonPoint(PointId.num(1), json("{}"), json("{}"), hash);

    assertThat(hashed.resolveVectors(point(source, "{}")).isPresent()).isEqualTo(identical);
  }

  @Test
  void sparseVectorsAreComparedByIndex() {
    var comparator = new PointEquivalenceChecker(Map.of());
    var source = point("{'s': {'indices': [9, 1], 'values': [1, 2]}}", "{}");
    assertThat(
            comparator.difference(
                source, point("{'s': {'indices': [1, 9], 'values': [2, 1]}}", "{}")))
        .isEmpty();
    assertThat(
            comparator.difference(
                source, point("{'s': {'indices': [1, 9], 'values': [1, 2]}}", "{}")))
        .contains("vector 's'");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {'a': 1, 'b': 1e21}         | {'b': 1.0E21, 'a': 1}       | true
          {'a': 13.600000000000001}   | {'a': 13.6}                 | true
          {'a': 13.6000000000001}     | {'a': 13.6}                 | false
          {'a': 1}                    | {'a': 1.0}                  | false
          {'a': 18446744073709551615} | {'a': 18446744073709551614} | false
          {'a': [1, 2]}               | {'a': [2, 1]}               | false
          {}                          | {'a': null}                 | false
          """)
  void payloadsAreComparedByValue(String source, String target, boolean equal) {
    assertThat(
            new PointEquivalenceChecker(Map.of())
                .difference(point("{}", source), point("{}", target))
                .isEmpty())
        .isEqualTo(equal);
  }
}
