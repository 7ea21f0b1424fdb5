package io.sampo.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BearerSchemeTest {
  @ParameterizedTest
  @CsvSource({
    "bearer Key, Bearer Key",
    "Bearer  Key, Bearer Key",
    "Basic bearer x, Basic bearer x"
  })
  void normalizesOnlyTheScheme(String given, String expected) {
    var request = HttpRequest.create().addHeader(RawHeader.create("authorization", given));
    assertThat(BearerScheme.normalize(request).getHeaders())
        .map(HttpHeader::value)
        .containsExactly(expected);
  }
}
