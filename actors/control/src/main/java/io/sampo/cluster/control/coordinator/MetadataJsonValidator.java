package io.sampo.cluster.control.coordinator;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonToken;
import io.sampo.storage.payload.Payloads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Validates the JSON of a command or change before it is proposed to Raft. */
final class MetadataJsonValidator {
  /**
   * The maximum JSON nesting depth: the limit for client requests, plus the levels added by the
   * catalog records that wrap them.
   */
  private static final int MAX_DEPTH = Payloads.MAX_DEPTH + 16;

  private static final JsonFactory PARSERS =
      Payloads.JSON
          .rebuild()
          .streamReadConstraints(
              Payloads.JSON.streamReadConstraints().rebuild().maxNestingDepth(MAX_DEPTH).build())
          .build();

  private MetadataJsonValidator() {}

  /**
   * Describes any value in the JSON that cannot be stored or sent to clients. REST and gRPC reject
   * such values themselves, but an uploaded snapshot's settings may contain them.
   */
  static Optional<String> fault(byte[] json) {
    try (var parser = PARSERS.createParser(new String(json, StandardCharsets.UTF_8))) {
      for (var token = parser.nextToken(); token != null; token = parser.nextToken()) {
        boolean isText = token == JsonToken.FIELD_NAME || token == JsonToken.VALUE_STRING;
        if (isText && parser.getText().codePoints().anyMatch(MetadataJsonValidator::isSurrogate)) {
          return Optional.of("a string contains a lone surrogate");
        }
      }
      return Optional.empty();
    } catch (IOException _) {
      return Optional.of("values are nested more than " + Payloads.MAX_DEPTH + " levels deep");
    }
  }

  private static boolean isSurrogate(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }
}
