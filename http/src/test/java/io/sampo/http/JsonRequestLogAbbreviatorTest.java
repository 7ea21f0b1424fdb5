package io.sampo.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonRequestLogAbbreviatorTest {
  private static String summary(String body) {
    return JsonRequestLogAbbreviator.of(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8))
        .replace('"', '\'');
  }

  @Test
  void keepsParametersAndOmitsVectorsPayloadsAndOptions() {
    assertThat(
            summary(
                "{'query':[1,2.5],'a':[{'payload':{'x':1},'options':{}}],'b':[],'c':[null,true,0.5,3]}"))
        .isEqualTo(
            "{'query':'<2 numbers>','a':[{'payload':'<omitted>','options':'<omitted>'}],'b':[],'c':[null,true,0.5,3]}");
  }

  @Test
  void omitsWhatAnUpdateEmbedsOrComparesWith() {
    for (var input : List.of("'text':'private'", "'image':'private'", "'object':{'private':1}")) {
      for (var update :
          List.of(
              "{'points':[{'id':1,'vector':{%s,'model':'m'}}]}",
              "{'batch':{'ids':[1],'vectors':{'v':[{%s,'model':'m'}]}}}",
              "{'operations':[{'update_vectors':{'points':[{'vector':{%s,'model':'m'}}]}}]}")) {
        assertThat(summary(update.formatted(input)))
            .contains("'model':'m'")
            .doesNotContain("private");
      }
    }
    assertThat(summary("{'update_filter':{'must':{'key':'k','match':{'value':'private'}}}}"))
        .doesNotContain("private");
  }

  @Test
  void keepsTheTextsOfQueriesAndFilters() {
    var body = "{'points':['a'],'query':{'text':'q'},'filter':{'must':{'match':{'text':'f'}}}}";
    assertThat(summary(body)).isEqualTo(body);
  }

  @Test
  void keepsTheStartOfALargeBody() {
    assertThat(summary("{'limit':1,'a':[" + "{},".repeat(200_000) + "{}]}"))
        .isEqualTo("{'limit':1,'a':[{},{},{},{},{},{},{},{}],'<truncated>':true}");
  }

  @Test
  void isSmallForWideDeepAndLongValues() {
    var wide =
        IntStream.range(0, 10_000)
            .mapToObj("'k%d':1"::formatted)
            .collect(Collectors.joining(",", "{", "}"));
    var deep = "[".repeat(900) + "]".repeat(900);
    for (var value : List.of(wide, deep, "'" + "x".repeat(100_000) + "'", "9".repeat(900))) {
      assertThat(summary("{'a':" + value + "}")).startsWith("{'a':").hasSizeLessThan(4096);
    }
  }
}
