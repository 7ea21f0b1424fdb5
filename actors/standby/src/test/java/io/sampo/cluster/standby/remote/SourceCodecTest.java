package io.sampo.cluster.standby.remote;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.runtime.JsonMappers;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class SourceCodecTest {
  private static final UUID ID = new UUID(1, 2);

  /** Removes a field that a site of 0.3.0 does not send. */
  private static byte[] without(String field, byte[] message) {
    var json = new String(message, UTF_8);
    assertThat(json).contains("," + field);
    return json.replace("," + field, "").getBytes(UTF_8);
  }

  @Test
  void theRequestsOfAnUnsupportedStandbyAreRefused() {
    var requests =
        Map.of(
            "\"knowsRollbacks\":true",
            new SourceRequest.Read(new SourceRequest.Known("", 0, ""), 0, true),
            "\"names\":[]",
            new SourceRequest.Fence(ID, ID, List.of(), Map.of(), List.of()));

    requests.forEach((field, request) -> {
      var message = SourceCodec.write(request);
      assertThat(SourceCodec.readRequest(message)).isEqualTo(request);
      assertThatThrownBy(() -> SourceCodec.readRequest(without(field, message)))
          .hasMessageContaining("0.6.0 or later");
    });
  }

  @Test
  void theListingOfAnUnsupportedSourceIsInvalid() throws IOException {
    var item = new Listing.Item("c", ID, true, null, null, List.of());
    var listing = new Listing(1, List.of(item), Map.of(), null, null, null, null);
    var response = SourceCodec.write(Map.of("result", listing));

    assertThat(SourceCodec.readResponse(response, Listing.class)).isEqualTo(listing);
    assertThatThrownBy(
            () -> SourceCodec.readResponse(without("\"keys\":[]", response), Listing.class))
        .isInstanceOf(IOException.class);
  }

  @Test
  void aRequestWithoutARequiredFieldIsRefused() {
    var known = new SourceRequest.Known("", 0, "");
    assertRequired(new SourceRequest.Describe(ID), "", "collection");
    assertRequired(new SourceRequest.Retain(ID), "", "collection");
    assertRequired(new SourceRequest.Read(known, 0, true), "/known", "cursor");
    assertRequired(new SourceRequest.Read(known, 0, true), "/known", "definition");
    assertRequired(new SourceRequest.Compare(known, null, null, null, List.of(), 1), "", "known");
    assertRequired(new SourceRequest.Fence(ID, ID, List.of(), Map.of(), List.of()), "", "link");
    assertRefused(Map.of("kind", "open", "collection", ""));
  }

  private static void assertRequired(SourceRequest<?> request, String parent, String field) {
    var message = SourceCodec.write(request);
    assertThat(SourceCodec.readRequest(message)).isEqualTo(request);
    var json = JsonMappers.treeOrMissing(message);
    ((ObjectNode) json.at(parent)).putNull(field);
    assertRefused(json);
    ((ObjectNode) json.at(parent)).remove(field);
    assertRefused(json);
  }

  private static void assertRefused(Object json) {
    assertThatThrownBy(() -> SourceCodec.readRequest(SourceCodec.write(json)))
        .hasMessageContaining("not a request of a standby");
  }
}
