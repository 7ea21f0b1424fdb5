package io.sampo.cluster.inference;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.RejectedException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProviderErrorTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private static RejectedException translate(int status, String body, @Nullable String retryAfter) {
    return ProviderError.parse(status, body.replace('\'', '"'), retryAfter, NOW)
        .translate("p", text -> text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          400 | {'object': 'error', 'message': 'too many tokens'}           | Inference   | true  | 400: too many tokens
          413 | <h1>too large</h1>                                          | Inference   | true  | 413: <h1>too large</h1>
          422 | {'detail': [{'msg': 'too long'}]}                           | Inference   | true  | too long
          429 | {'error': {'message': 'Request too large for m'}}           | Inference   | true  | Request too large
          500 | {'error': {'message': 'input is too large to process'}}     | Inference   | true  | too large to process
          500 | {'error': {'message': 'failed to decode'}}                  | Unavailable | false | 500: failed to decode
          404 | ""                                                          | Inference   | false | 404; check the model
          429 | {'error': 'overloaded'}                                     | RateLimited | false | 429: overloaded
          429 | [{'error': {'message': 'check your plan and billing'}}]     | RateLimited | false | 429: check your plan
          429 | {'error': {'message': 'empty', 'code': 'insufficient_quota'}} | Unavailable | false | 429: empty
          429 | {'error': {'message': 'empty', 'type': 'insufficient_quota'}} | Unavailable | false | 429: empty
          400 | [{'error': {'details': [{'reason': 'API_KEY_INVALID'}]}}]   | Unavailable | false | rejected the credentials
          402 | {'detail': 'no balance'}                                    | Unavailable | false | 402: no balance
          405 | ""                                                          | Unavailable | false | 405
          407 | ""                                                          | Unavailable | false | 407
          408 | ""                                                          | Unavailable | false | 408
          424 | {'error': 'out of memory', 'error_type': 'Backend'}         | Unavailable | false | 424: out of memory
          """)
  void blamesTheInputOnlyIfAnotherCanSucceed(
      int status, String body, String kind, boolean isHalved, String text) {
    var error = translate(status, body, null);

    assertThat(error.rejection().getClass().getSimpleName()).isEqualTo(kind);
    assertThat(error instanceof InputRejectedException).isEqualTo(isHalved);
    assertThat(error).hasMessageContaining(text);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          20                            | {} | 20
          2.5                           | {} | 3
          0                             | {} | 1
          -5                            | {} | 1
          soon                          | {} | 1
          99999999999999999999          | {} | 86400
          Thu, 01 Jan 2026 00:01:00 GMT | {} | 60
          Wed, 31 Dec 2025 00:00:00 GMT | {} | 1
                                        | {} | 1
                                        | [{'error': {'details': [{'retryDelay': '41.5s'}]}}] | 42
          """)
  void passesOnTheDelayOfARateLimit(@Nullable String header, String body, long seconds) {
    assertThat(translate(429, body, header).rejection().retryAfterSeconds()).hasValue(seconds);
  }
}
