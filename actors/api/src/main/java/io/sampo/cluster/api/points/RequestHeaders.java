package io.sampo.cluster.api.points;

import io.sampo.storage.model.RejectedException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The REST headers or gRPC metadata that reads and updates act on, as the client sent them. A
 * method throws a {@link RejectedException} if its header is malformed, so endpoints that do not
 * ask for a header ignore it.
 */
public record RequestHeaders(Map<Name, String> values) {
  /** The headers, with their names in lower case. */
  public enum Name {
    AFFINITY("x-qdrant-route-affinity"),
    ALLOW_PARTIAL("x-sampo-allow-partial"),
    IDEMPOTENCY_KEY("idempotency-key"),
    REQUIRE_CHANGE("sampo-require-change");

    private final String text;

    Name(String text) {
      this.text = text;
    }

    public String text() {
      return text;
    }
  }

  public static final RequestHeaders NONE = new RequestHeaders(Map.of());

  private static final List<Name> NAMES = List.of(Name.values());
  private static final int MAX_KEY_CHARS = 255;
  private static final Pattern KEY = Pattern.compile("[!-~]{1," + MAX_KEY_CHARS + "}");

  /** A string of RFC 8941 §3.3.3, the form in the IETF's draft of this header. */
  private static final Pattern QUOTED =
      Pattern.compile("\"((?:[^\"\\\\]|\\\\[\"\\\\]){1," + MAX_KEY_CHARS + "}+)\"");

  private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

  /** Collects the headers; {@code header} returns one by its name, or {@code null}. */
  public static RequestHeaders of(Function<String, @Nullable String> header) {
    var values = new EnumMap<Name, String>(Name.class);
    for (var name : NAMES) {
      var value = header.apply(name.text());
      if (value != null) {
        values.put(name, value);
      }
    }
    return new RequestHeaders(values);
  }

  /** Returns the value for which reads use the same replica of a shard while it is available. */
  public @Nullable String affinity() {
    return values.get(Name.AFFINITY);
  }

  /** Returns true if the client accepts a result without the shards that are unavailable. */
  public boolean allowsPartial() {
    return flag(Name.ALLOW_PARTIAL);
  }

  public @Nullable String idempotencyKey() {
    var header = values.get(Name.IDEMPOTENCY_KEY);
    return header == null ? null : parseKey(header);
  }

  /** Returns true if a conditional update that changes no point is an error. */
  public boolean requiresChange() {
    return flag(Name.REQUIRE_CHANGE);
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
        Name.IDEMPOTENCY_KEY,
        "1 to " + MAX_KEY_CHARS + " visible ASCII characters, optionally in double quotes");
  }

  private boolean flag(Name name) {
    var header = values.getOrDefault(name, "false");
    if (!header.equalsIgnoreCase("true") && !header.equalsIgnoreCase("false")) {
      throw malformed(name, "`true` or `false`");
    }
    return Boolean.parseBoolean(header);
  }

  private static RejectedException malformed(Name name, String expected) {
    return RejectedException.badInput("the header " + name.text() + " must be " + expected);
  }
}
