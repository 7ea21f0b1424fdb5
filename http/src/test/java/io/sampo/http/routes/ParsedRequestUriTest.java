package io.sampo.http.routes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class ParsedRequestUriTest {
  @Test
  void slashesAreMergedAndTheLastOneIsTrimmed() {
    assertThat(ParsedRequestUri.parse("/").segments()).isEmpty();
    assertThat(ParsedRequestUri.parse("//a///b/").segments()).containsExactly("a", "b");
  }

  @Test
  void segmentsAreSplitBeforeTheyAreDecoded() {
    assertThat(ParsedRequestUri.parse("/a%2Fb/%C3%A9+%20/x[].y").segments())
        .containsExactly("a/b", "é+ ", "x[].y");
  }

  @Test
  void whatIsNoUtf8IsReplacedAndBadEscapesStay() {
    assertThat(ParsedRequestUri.parse("/%FF/%zz/100%").segments())
        .containsExactly("\uFFFD", "%zz", "100%");
  }

  @Test
  void queriesAreDecodedAndTheLastOfSameNamesCounts() {
    assertThat(ParsedRequestUri.parse("/x?wait=true&&a=b%26c+d&flag&wait=false").query())
        .isEqualTo(Map.of("wait", "false", "a", "b&c d", "flag", ""));
    assertThat(ParsedRequestUri.parse("/x?").query()).isEmpty();
  }

  @Test
  void absoluteTargetsLoseTheirHost() {
    assertThat(ParsedRequestUri.parse("http://host:1/a/b?q=1#f").segments())
        .containsExactly("a", "b");
    assertThat(ParsedRequestUri.parse("http://host").segments()).isEmpty();
    assertThat(ParsedRequestUri.parse("/proxy/http://host").segments())
        .containsExactly("proxy", "http:", "host");
  }
}
