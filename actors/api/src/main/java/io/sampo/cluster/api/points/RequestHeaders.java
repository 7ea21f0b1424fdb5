package io.sampo.cluster.api.points;

import io.sampo.storage.model.RejectedException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The REST headers or gRPC metadata that reads and updates act on, as the client sent them. A
 * method throws a {@link RejectedException} if its header is malformed, so endpoints that do not
 * ask for a header ignore it.
 *
 * @param affinity the value for which reads use the same replica of a shard while it is available
 */
public record RequestHeaders(
    @Nullable String affinity,
    @Nullable String allowPartial,
    @Nullable String key,
    @Nullable String requireChange) {
  public static final String AFFINITY = "x-qdrant-route-affinity";
  public static final String ALLOW_PARTIAL = "x-sampo-allow-partial";
  public static final String IDEMPOTENCY_KEY = "idempotency-key";
  public static final String REQUIRE_CHANGE = "sampo-require-change";

  public static final RequestHeaders NONE = new RequestHeaders(null, null, null, null);

  private static final int MAX_KEY_CHARS = 255;
  private static final Pattern KEY = Pattern.compile("[!-~]{1," + MAX_KEY_CHARS + "}");

  /** A string of RFC 8941 §3.3.3, the form in the IETF's draft of this header. */
  private static final Pattern QUOTED =
      Pattern.compile("\"((?:[^\"\\\\]|\\\\[\"\\\\]){1," + MAX_KEY_CHARS + "}+)\"");

  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /** Collects the headers; {@code header} returns one by its name, or {@code null}. */
  public static RequestHeaders of(Function<String, @Nullable String> header) {
    return new RequestHeaders(
        header.apply(AFFINITY),
        header.apply(ALLOW_PARTIAL),
        header.apply(IDEMPOTENCY_KEY),
        header.apply(REQUIRE_CHANGE));
  }

  /** Returns true if the client accepts a result without the shards that are unavailable. */
  public boolean allowsPartial() {
    return flag(ALLOW_PARTIAL, allowPartial);
  }

  public @Nullable String idempotencyKey() {
    return key == null ? null : parseKey(key);
  }

  /** Returns true if a conditional update that changes no point is an error. */
  public boolean requiresChange() {
    return flag(REQUIRE_CHANGE, requireChange);
  }

  /** Parses the headers of an update, so that a malformed one fails it before it is admitted. */
  void checkUpdate() {
    idempotencyKey();
    requiresChange();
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

  private static boolean flag(String name, @Nullable String header) {
    if (header != null && !header.equalsIgnoreCase("true") && !header.equalsIgnoreCase("false")) {
      throw malformed(name, "`true` or `false`");
    }
    return Boolean.parseBoolean(header);
  }

  private static RejectedException malformed(String name, String expected) {
    return RejectedException.badInput("the header " + name + " must be " + expected);
  }
}
