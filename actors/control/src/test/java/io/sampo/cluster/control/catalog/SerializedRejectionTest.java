package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.Rejection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SerializedRejectionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          bad_input            | x  | '' | 0    | false | false | Wrong input: x
          bad_request          | x  | '' | 0    | false | false | Bad request: x
          inference            | x  | '' | 0    | false | false | x
          checksum_mismatch    | x  | y  | 0    | false | false | Checksum mismatch: expected x, actual y
          not_found            | x  | '' | 0    | false | false | Not found: x
          already_exists       | x  | '' | 0    | false | false | Wrong input: x
          forbidden            | x  | '' | 0    | false | false | Forbidden: x
          locked               | x  | '' | 0    | false | false | Storage locked: x
          standalone           | '' | '' | 0    | false | false | Qdrant is running in standalone mode
          timeout              | x  | '' | 2000 | true  | true  | Timeout: Timeout error: Operation 'x' timed out after 2s
          rate_limited         | x  | '' | 2000 | true  | false | Rate limiting exceeded: x
          overloaded           | x  | '' | 0    | true  | true  | Overloaded: x
          too_large            | x  | '' | 0    | false | false | Too large: x
          internal             | x  | '' | 0    | true  | true  | Service internal error: x
          unavailable          | x  | '' | 0    | true  | true  | Service unavailable: x
          precondition         | x  | '' | 0    | false | true  | Pre-condition failure: x
          condition_not_met    | x  | '' | 0    | false | false | Condition not met: x
          gone                 | x  | '' | 0    | false | false | Gone: x
          shard_unavailable    | x  | '' | 0    | true  | true  | Shard temporarily unavailable: x
          insufficient_storage | x  | '' | 0    | false | true  | Insufficient storage: x
          not_implemented      | x  | '' | 0    | false | false | Not implemented: x is not available in this version of Sampo
          """)
  void releasedErrorsKeepTheirWireFormatAndMeaning(
      String kind,
      String what,
      String more,
      long millis,
      boolean later,
      boolean elsewhere,
      String text) {
    var sent = new SerializedRejection(kind, what, more, millis);

    var rejection = sent.rejection();

    assertThat(SerializedRejection.of(rejection)).isEqualTo(sent);
    assertThat(rejection.text()).isEqualTo(text);
    assertThat(rejection.isTransient()).isEqualTo(later);
    assertThat(rejection.isRetryableElsewhere()).isEqualTo(elsewhere);
  }

  @Test
  void anUnknownKindBecomesAnInternalError() {
    assertThat(new SerializedRejection("newer", "x", "", 0).rejection())
        .isEqualTo(new Rejection.Internal("x"));
  }
}
