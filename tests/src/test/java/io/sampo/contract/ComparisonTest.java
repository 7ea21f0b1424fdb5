package io.sampo.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.contract.OracleStep.Mode;
import io.sampo.harness.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ComparisonTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          # mode    | equal | recorded                | actual
          EXACT     | true  | {'a':1}                 | {'a':1}
          EXACT     | false | {'a':null}              | {}
          EXACT     | false | [1,2]                   | [2,1]
          EXACT     | false | 'x'                     | 'y'
          # Floats agree within the tolerance, and integers exactly.
          EXACT     | true  | 0.5                     | 0.500009
          EXACT     | false | 0.5                     | 0.50002
          EXACT     | true  | 100000.0                | 100000.9
          EXACT     | false | 100000.0                | 100002.0
          EXACT     | false | 18446744073709551615    | 18446744073709551614
          EXACT     | false | 1000000                 | 1000001
          # The kind of a number matters only in a payload.
          EXACT     | true  | {'score':1}             | {'score':1.0}
          EXACT     | false | {'payload':{'n':[1]}}   | {'payload':{'n':[1.0]}}
          EXACT     | false | {'payload':{'n':1.0}}   | {'payload':{'n':1}}
          # Ignored paths may differ or lack.
          EXACT     | true  | [{'version':1}]         | [{'version':2}]
          EXACT     | true  | {'version':1}           | {}
          EXACT     | true  | {'a':[{'x':1}]}         | {'a':[{'x':2}]}
          EXACT     | false | {'a':{'x':1}}           | {'a':{'x':2}}
          EXACT     | false | {'versions':1}          | {'versions':2}
          # Lists of objects are multisets.
          UNORDERED | true  | [{'a':1},{'a':2}]       | [{'a':2},{'a':1}]
          UNORDERED | false | [{'a':1},{'a':1}]       | [{'a':1},{'a':2}]
          UNORDERED | false | [1,2]                   | [2,1]
          # Only types and first elements count.
          SHAPE     | true  | {'n':1,'l':[{'a':'x'}]} | {'n':2.5,'l':[{'a':'y'},{}]}
          SHAPE     | false | {'n':1}                 | {'n':'1'}
          SHAPE     | false | [1]                     | []
          SHAPE     | false | []                      | [1]
          SHAPE     | false | [{'a':1}]               | [{'b':1}]
          """)
  void eachModeAllowsItsOwnDifferences(Mode mode, boolean isEqual, String recorded, String actual) {
    assertThat(compare(mode, recorded, actual).isEmpty()).isEqualTo(isEqual);
  }

  @Test
  void namesValuesThatDifferAndMembersThatAreTooManyOrTooFew() {
    assertThat(compare(Mode.EXACT, "{'a':1}", "{'a':2}")).contains("a is 2, not 1");
    assertThat(compare(Mode.EXACT, "{'a':1}", "{}")).contains("a is missing, not 1");
    assertThat(compare(Mode.EXACT, "{}", "{'a':1}")).contains("a should not be there: 1");
  }

  @Test
  void scoresLetsOnlyEqualScoresChangePlaces() {
    var hits = "[{'id':%d,'score':0.9},{'id':%d,'score':0.5},{'id':%d,'score':0.5}]";
    assertThat(compare(Mode.SCORES, hits.formatted(1, 2, 3), hits.formatted(1, 3, 2))).isEmpty();
    assertThat(compare(Mode.SCORES, hits.formatted(1, 2, 3), hits.formatted(2, 1, 3))).isPresent();
    var groups =
        "[{'id':'a','hits':[{'id':1,'score':1}]},{'id':'b','hits':[{'id':2,'score':1.0}]}]";
    var swapped = "[{'id':'b','hits':[{'id':2,'score':1}]},{'id':'a','hits':[{'id':1,'score':1}]}]";
    assertThat(compare(Mode.SCORES, groups, swapped)).isEmpty();
  }

  @Test
  void prefixReadsTheErrorTextUpToItsFirstColon() {
    var step = step("'compare':'prefix','response':{'status':{'error':'Bad: this'},'time':0}");
    assertThat(Comparison.difference(step, respond("{'status':{'error':'Bad: that'}}"))).isEmpty();
    assertThat(Comparison.difference(step, respond("{'status':{'error':'Good: this'}}")))
        .isPresent();
    assertThat(Comparison.difference(step, respond("{'result':true}"))).isPresent();
    var call = step("'compare':'prefix','rpc':'Get','response':{'message':'Bad: this'}");
    assertThat(Comparison.difference(call, respond("{'message':'Bad: that'}"))).isEmpty();
  }

  @Test
  void statusMustAlwaysBeEqual() {
    var step = step("'compare':'status','response':''");
    assertThat(Comparison.difference(step, respond("{}"))).isEmpty();
    assertThat(Comparison.difference(step, new OracleResponse("404", Json.object(), Map.of())))
        .isPresent();
  }

  @Test
  void headersThatAreAskedForMustBeThere() {
    var step =
        step("'compare':'exact','response':'x','response_headers':{'retry-after':null,'a':'B'}");
    assertThat(withHeaders(step, Map.of("a", "b"))).isPresent();
    assertThat(withHeaders(step, Map.of("a", "b", "retry-after", "3"))).isEmpty();
    assertThat(withHeaders(step, Map.of("a", "c", "retry-after", "3"))).isPresent();
  }

  @Test
  void membersThatAnExampleLacksAreFree() {
    var step = step("'compare':'unordered','partial':true,'response':{'hits':[{'id':1},{'id':2}]}");
    assertThat(
            Comparison.difference(
                step, respond("{'hits':[{'id':2,'version':7},{'id':1}],'time':3,'usage':{}}")))
        .isEmpty();
    assertThat(Comparison.difference(step, respond("{'hits':[{'id':1},{'version':7}]}")))
        .isPresent();
    assertThat(Comparison.difference(step, respond("{}"))).isPresent();
  }

  @Test
  void anyRejectionWillDoWhereOnlyThatIsKnown() {
    var step = step("'compare':'exact','status':'4xx','response':{'result':null}");
    var body = Json.object();
    assertThat(Comparison.difference(step, new OracleResponse("422", body, Map.of()))).isEmpty();
    assertThat(Comparison.difference(step, new OracleResponse("200", body, Map.of()))).isPresent();
    assertThat(Comparison.difference(step, new OracleResponse("500", body, Map.of()))).isPresent();
  }

  @Test
  void everyRecordedAnswerEqualsItself() {
    for (var files : List.of(OracleFile.REST, OracleFile.GRPC, List.of(OracleFile.VERSION_1_20))) {
      for (var step : OracleFile.stepsOf(files)) {
        var headers = new HashMap<String, String>();
        step.responseHeaders().forEachEntry((name, value) -> headers.put(name, value.asText()));
        assertThat(withHeaders(step, headers)).as("%s", step).isEmpty();
      }
    }
  }

  /** Compares a step with its own response, which has these headers. */
  private static Optional<String> withHeaders(OracleStep step, Map<String, String> headers) {
    return Comparison.difference(step, new OracleResponse(step.status(), step.response(), headers));
  }

  private static Optional<String> compare(Mode mode, String expected, String actual) {
    var ignored = List.of("**.version", "a.*.x");
    return Comparison.difference(mode, ignored, Json.quoted(expected), Json.quoted(actual));
  }

  private static OracleStep step(String members) {
    return OracleFile.parse(
        "test", 1, ("{'status':200,'ignore':['time']," + members + "}").replace('\'', '"'));
  }

  private static OracleResponse respond(String body) {
    return new OracleResponse("200", Json.quoted(body), Map.of());
  }
}
