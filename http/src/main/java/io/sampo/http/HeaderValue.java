package io.sampo.http;

import static io.sampo.cluster.socket.Requests.header;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The value of a header such as {@code Content-Type}, read leniently: a parameter may have any
 * character without quotes, and empty parameters are skipped.
 *
 * @param type the text before the parameters, in lower case
 * @param parameters by their names in lower case; of a repeated one, the first
 */
record HeaderValue(String type, Map<String, String> parameters) {
  /** Returns a request's content type, also if Pekko's strict parser has not understood it. */
  static HeaderValue contentTypeOf(HttpRequest request) {
    var parsed = request.entity().getContentType();
    if (parsed.equals(ContentTypes.APPLICATION_OCTET_STREAM)
        || parsed.equals(ContentTypes.NO_CONTENT_TYPE)) {
      return parse(header(request, "content-type").orElse(""));
    }
    return parse(parsed.mediaType().toString());
  }

  static HeaderValue parse(String text) {
    int typeEnd = endOfItem(text, 0);
    var parameters = new HashMap<String, String>();
    for (int start = typeEnd + 1; start < text.length(); ) {
      int end = endOfItem(text, start);
      var pair = text.substring(start, end).split("=", 2);
      if (pair.length == 2) {
        parameters.putIfAbsent(normalize(pair[0]), unquote(pair[1].strip()));
      }
      start = end + 1;
    }
    return new HeaderValue(normalize(text.substring(0, typeEnd)), parameters);
  }

  /** Returns the index of the next semicolon outside of quotes, or the text's length. */
  private static int endOfItem(String text, int start) {
    boolean quoted = false;
    for (int at = start; at < text.length(); at++) {
      char next = text.charAt(at);
      if (next == ';' && !quoted) {
        return at;
      } else if (next == '"') {
        quoted = !quoted;
      } else if (next == '\\' && quoted) {
        at++;
      }
    }
    return text.length();
  }

  private static String unquote(String value) {
    return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
        ? value.substring(1, value.length() - 1).replaceAll("\\\\(.)", "$1")
        : value;
  }

  private static String normalize(String word) {
    return word.strip().toLowerCase(Locale.ROOT);
  }
}
