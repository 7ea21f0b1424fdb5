package io.sampo.node.cli.embed;

import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.admin.TextSource;
import io.sampo.node.cli.rows.BadValueException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A point as it was read, with only the payload keys of its text.
 *
 * @param hash the hash of the text from which a run has made the point's vector, if it is stored
 */
record StoredPoint(Object id, Map<String, @Nullable Object> payload, Optional<TextHash> hash) {
  /** Returns the text, or empty if it is missing or its value is not a text. */
  Optional<String> usableText(TextSource source) {
    try {
      return source.text(payload);
    } catch (BadValueException _) {
      return Optional.empty();
    }
  }
}
