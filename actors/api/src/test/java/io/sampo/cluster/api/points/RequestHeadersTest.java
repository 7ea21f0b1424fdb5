package io.sampo.cluster.api.points;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RequestHeadersTest {
  private static UpdateOptions withKey(String header) {
    return UpdateFixtures.withHeader(RequestHeaders.IDEMPOTENCY_KEY, header);
  }

  private static boolean requiresChange(String header) {
    return UpdateFixtures.withHeader(RequestHeaders.REQUIRE_CHANGE, header)
        .context()
        .headers()
        .requiresChange();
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
    var first = withKey("k").forOperation(0).idempotencyKey();

    assertThat(first).isNotEqualTo(withKey("k").forOperation(1).idempotencyKey());
    assertThatThrownBy(() -> withKey(requireNonNull(first))).isInstanceOf(RejectedException.class);
    assertThat(UpdateFixtures.WAIT.forOperation(0).idempotencyKey()).isNull();
  }

  @Test
  void aMalformedHeaderFailsAnUpdateBeforeItRuns() {
    assertThatThrownBy(() -> UpdateFixtures.withHeader(RequestHeaders.REQUIRE_CHANGE, "1"))
        .hasMessage("Wrong input: the header sampo-require-change must be `true` or `false`");
  }

  @Test
  void aMalformedHeaderFailsOnlyWhatAsksForIt() {
    var headers =
        RequestHeaders.of(Map.of("idempotency-key", "", "x-qdrant-route-affinity", "a")::get);

    assertThat(headers.affinity()).isEqualTo("a");
    assertThatThrownBy(headers::idempotencyKey).isInstanceOf(RejectedException.class);
  }
}
