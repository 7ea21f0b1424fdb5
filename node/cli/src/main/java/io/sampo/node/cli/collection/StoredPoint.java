package io.sampo.node.cli.collection;

import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.JsonValues;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A point as it was read, with the parts that the request selected. They are parsed as {@code sampo
 * load} parses rows, so that all commands turn a payload value into the same text.
 *
 * @param vectors by name, which is empty for the unnamed vector
 * @param vectorHash what {@link CollectionClient#hashingVectors} gets in their place
 */
public record StoredPoint(
    Object id,
    Map<String, @Nullable Object> vectors,
    Map<String, @Nullable Object> payload,
    @Nullable Object vectorHash) {
  public static final PointPage.Decoder<StoredPoint> DECODER =
      (parser, _) -> {
        var point = JsonValues.asObject(JsonValues.read(parser));
        var id = point == null ? null : point.get("id");
        if (point == null || id == null) {
          throw new IOException("a point has no id");
        }
        var named = JsonValues.asObject(point.get("vector"));
        var payload = JsonValues.asObject(point.get("payload"));
        return new StoredPoint(
            id,
            named == null ? Collections.singletonMap("", point.get("vector")) : named,
            payload == null ? new HashMap<>() : payload,
            point.get("vector_hash"));
      };

  /** Returns the text, or empty if it is missing or its value is not a text. */
  public Optional<String> usableText(TextSource source) {
    try {
      return source.text(payload);
    } catch (BadValueException _) {
      return Optional.empty();
    }
  }
}
