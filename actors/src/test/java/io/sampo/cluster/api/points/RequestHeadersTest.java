package io.sampo.cluster.api.points;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestHeadersTest {
  private static WriteOptions withKey(String header) {
    return new RequestHeaders(header, null).applyTo(WriteOptions.WAIT);
  }

  private static boolean requiresChange(String header) {
    return new RequestHeaders(null, header).applyTo(WriteOptions.WAIT).requireChange();
  }

  @Test
  void acceptsBareAndQuotedKeys() {
    for (var key : List.of("a", "!~/=+", "k".repeat(255))) {
      assertThat(withKey(key).idempotencyKey()).isEqualTo(key);
      assertThat(withKey('"' + key + '"').idempotencyKey()).isEqualTo(key);
    }
    assertThat(withKey("\"a\\\"b\\\\$1\"").idempotencyKey()).isEqualTo("a\"b\\$1");
  }

  @Test
  void rejectsOtherKeys() {
    var tooLong = "k".repeat(256);
    var huge = '"' + "k".repeat(100_000) + '"';
    for (var header :
        List.of(
            "",
            "\"\"",
            "\"",
            "\"a",
            "\"a\"b\"",
            "\"a\\b\"",
            "a b",
            "\"a b\"",
            "a\t",
            "ä",
            tooLong,
            '"' + tooLong + '"',
            huge)) {
      assertThatThrownBy(() -> withKey(header))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("idempotency-key must be 1 to 255");
    }
  }

  @Test
  void requireChangeIsABoolean() {
    assertThat(requiresChange("True")).isTrue();
    assertThat(requiresChange("false")).isFalse();
    assertThatThrownBy(() -> requiresChange("1")).hasMessageContaining("`true` or `false`");
  }

  @Test
  void operationsOfABatchHaveKeysThatNoClientCanSend() {
    var first = RequestHeaders.forOperation(withKey("k"), 0).idempotencyKey();

    assertThat(first).isNotEqualTo(RequestHeaders.forOperation(withKey("k"), 1).idempotencyKey());
    assertThatThrownBy(() -> withKey(requireNonNull(first))).isInstanceOf(RejectedException.class);
    assertThat(RequestHeaders.forOperation(WriteOptions.WAIT, 0).idempotencyKey()).isNull();
  }
}
