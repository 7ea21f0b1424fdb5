package io.sampo.junit;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Picks values from the server's compact JSON. A library could clash with one of the user's. */
final class RawJson {
  private static final String STRING = "\"((?:[^\"\\\\]|\\\\.)*+)\"";
  private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|.)");

  private RawJson() {}

  /** Returns the first number or boolean of this name, or an empty string if there is none. */
  static String first(String json, String name) {
    var found = Pattern.compile('"' + name + "\":(\\w+)").matcher(json);
    return found.find() ? found.group(1) : "";
  }

  /** Returns the strings of this name at any depth, or those in the array of this name. */
  static List<String> strings(String json, String name) {
    var values = '"' + name + (json.contains('"' + name + "\":[") ? "\":\\[|\\G," : "\":");
    var found = Pattern.compile("(?:" + values + ")" + STRING).matcher(json).results();
    return found.map(match -> unescape(match.group(1))).toList();
  }

  /** Java's escapes are those of JSON, apart from the slash and the code units. */
  private static String unescape(String text) {
    return ESCAPE
        .matcher(text)
        .replaceAll(escape ->
            Matcher.quoteReplacement(
                escape.group(1) != null
                    ? Character.toString(Integer.parseInt(escape.group(1), 16))
                    : escape.group().replace("\\/", "/").translateEscapes()));
  }
}
