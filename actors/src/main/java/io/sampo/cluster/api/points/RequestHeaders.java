package io.sampo.cluster.api.points;

import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The REST headers or gRPC metadata that modify a point update, as the client sent them. They are
 * not validated until they are applied, so that other endpoints ignore them.
 */
public record RequestHeaders(@Nullable String idempotencyKey, @Nullable String requireChange) {
  public static final String IDEMPOTENCY_KEY = "idempotency-key";
  public static final String REQUIRE_CHANGE = "sampo-require-change";
  public static final RequestHeaders NONE = new RequestHeaders(null, null);

  private static final int MAX_KEY_CHARS = 255;
  private static final Pattern KEY = Pattern.compile("[!-~]{1," + MAX_KEY_CHARS + "}");

  /** A string of RFC 8941 §3.3.3, the form in the IETF's draft of this header. */
  private static final Pattern QUOTED =
      Pattern.compile("\"((?:[^\"\\\\]|\\\\[\"\\\\]){1," + MAX_KEY_CHARS + "}+)\"");

  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /**
   * Returns the options with these headers applied.
   *
   * @throws RejectedException if a header is malformed
   */
  public WriteOptions applyTo(WriteOptions options) {
    return options
        .withIdempotencyKey(idempotencyKey == null ? null : parseKey(idempotencyKey))
        .withRequireChange(requireChange != null && parseFlag(requireChange));
  }

  /**
   * Returns the options for the operation at {@code index} of a batch, which has its own
   * idempotency key.
   */
  public static WriteOptions forOperation(WriteOptions batch, int index) {
    var key = batch.idempotencyKey();
    if (key == null) {
      return batch;
    }
    var options = batch.withIdempotencyKey(keyOfOperation(key, index));
    return batch.originals().isEmpty()
        ? options
        : options.withOriginals(List.of(batch.originals().get(index)));
  }

  /** Returns the key of one operation of a batch. It has a space, so no client can send it. */
  public static String keyOfOperation(String batchKey, int index) {
    return batchKey + " " + index;
  }

  private static String parseKey(String header) {
    var key = header.startsWith("\"") ? unquote(header) : header;
    if (!KEY.matcher(key).matches()) {
      throw malformedKey();
    }
    return key;
  }

  private static String unquote(String header) {
    var quoted = QUOTED.matcher(header);
    if (!quoted.matches()) {
      throw malformedKey();
    }
    return ESCAPE.matcher(quoted.group(1)).replaceAll("$1");
  }

  private static RejectedException malformedKey() {
    return malformed(
        IDEMPOTENCY_KEY,
        "1 to " + MAX_KEY_CHARS + " visible ASCII characters, optionally in double quotes");
  }

  private static boolean parseFlag(String header) {
    if (!header.equalsIgnoreCase("true") && !header.equalsIgnoreCase("false")) {
      throw malformed(REQUIRE_CHANGE, "`true` or `false`");
    }
    return Boolean.parseBoolean(header);
  }

  private static RejectedException malformed(String name, String expected) {
    return new RejectedException(
        new Rejection.BadInput("the header " + name + " must be " + expected));
  }
}
