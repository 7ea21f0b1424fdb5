package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A key of a payload, or of an object inside it.
 *
 * @param parts one name for each level
 */
public record PayloadKey(List<String> parts) {
  private static final Pattern PART = Pattern.compile("(?s)\"(.*?)\"(?=\\.|\\z)|[^.]*");

  public PayloadKey {
    parts = List.copyOf(parts);
  }

  /** Returns a top-level key, whatever characters its name has. */
  public static PayloadKey of(String name) {
    return new PayloadKey(List.of(name));
  }

  /** Parses names with dots between them. A name that has a dot is written in double quotes. */
  public static PayloadKey parse(String path) {
    var parts = new ArrayList<String>();
    var part = PART.matcher(path);
    for (int at = 0; at <= path.length() && part.find(at); at = part.end() + 1) {
      parts.add(part.group(1) == null ? part.group() : part.group(1));
    }
    return new PayloadKey(parts);
  }

  /** Returns the top-level key. */
  public String root() {
    return parts.getFirst();
  }

  public PayloadKey withRoot(String root) {
    var changed = new ArrayList<>(parts);
    changed.set(0, root);
    return new PayloadKey(changed);
  }

  public PayloadKey child(String name) {
    var longer = new ArrayList<>(parts);
    longer.add(name);
    return new PayloadKey(longer);
  }

  /** Returns the key as filters and indexes name it. */
  public String path() {
    return parts.stream().map(TextSearch::path).collect(Collectors.joining("."));
  }

  /** Returns the key's value, or null if the payload lacks it. */
  public @Nullable Object find(Map<String, ? extends @Nullable Object> payload) {
    Object value = payload;
    for (var part : parts) {
      value = value instanceof Map<?, ?> object ? object.get(part) : null;
    }
    return value;
  }

  /** Returns the key's value, or a missing node. */
  public JsonNode find(JsonNode payload) {
    var value = payload;
    for (var part : parts) {
      value = value.path(part);
    }
    return value;
  }
}
