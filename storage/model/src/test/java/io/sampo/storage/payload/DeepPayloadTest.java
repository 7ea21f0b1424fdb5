package io.sampo.storage.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DeepPayloadTest {
  /** Nesting depth far beyond what a recursive reader's stack could handle. */
  private static final int STORED_DEPTH = 50_000;

  private static JsonPath path(int steps) {
    return JsonPath.of(String.join(".", Collections.nCopies(steps, "a")));
  }

  private static Payload stored() {
    var writer = new CborWriter();
    for (int level = 0; level < STORED_DEPTH; level++) {
      writer.beginMap();
      writer.key("a");
    }
    writer.integer(1);
    for (int level = 0; level < STORED_DEPTH; level++) {
      writer.end();
    }
    return writer.toPayload();
  }

  @Test
  void theKeyAndTheValueShareOneDepthLimit() throws IOException {
    var threeLevels = PayloadsTest.payload("{\"n\":1,\"x\":[{\"y\":1}]}");

    PayloadEditor.checkDepth(threeLevels, path(125));

    var deepest = PayloadsTest.text(PayloadEditor.set(Payload.EMPTY, threeLevels, path(125)));
    assertThat(PayloadsTest.text(PayloadsTest.payload(deepest))).isEqualTo(deepest);
    assertThatThrownBy(() -> PayloadEditor.checkDepth(threeLevels, path(126)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("129 levels deep; the limit is 128");
  }

  @Test
  void aStoredPayloadOfAnyDepthIsReadHashedAndEdited() throws IOException {
    var stored = stored();

    assertThat(PayloadsTest.text(stored))
        .isEqualTo("{\"a\":".repeat(STORED_DEPTH) + 1 + "}".repeat(STORED_DEPTH));
    var edited = TopLevelPayloadDiff.set(stored, PayloadsTest.payload("{\"b\":2}"), path(1)).set();
    assertThat(PayloadsTest.text(edited)).endsWith("},\"b\":2}}");
    assertThat(ContentHash.payload(edited)).isNotEqualTo(ContentHash.payload(stored));
    assertThat(PayloadsTest.text(TopLevelPayloadDiff.delete(edited, List.of(path(3))).set()))
        .isEqualTo("{\"a\":{\"a\":{},\"b\":2}}");
  }

  @Test
  void aRequestCannotNameAnEndlessPathButAStoredOneIsRead() {
    assertThat(JsonPath.parse(path(JsonPath.MAX_STEPS).text())).isPresent();
    assertThat(JsonPath.parse(path(JsonPath.MAX_STEPS + 1).text())).isEmpty();
  }

  @Test
  void anEditOfEveryElementCannotMultiplyARequestWithoutBound() {
    var elements = Payloads.encode(Map.of("a", Collections.nCopies(100_000, 0L)));
    var changes = Payloads.encode(Map.of("text", "x".repeat(1 << 20)));

    assertThatThrownBy(() -> PayloadEditor.set(elements, changes, JsonPath.of("a[]")))
        .isInstanceOf(RejectedException.class);
  }
}
