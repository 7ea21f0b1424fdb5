package io.sampo.http.routes;

import io.sampo.runtime.http.LenientUrlParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A parsed request target. Repeated and trailing slashes are ignored, and the path is split before
 * it is percent-decoded. Invalid UTF-8 becomes the replacement character.
 */
public record ParsedRequestUri(List<String> segments, Map<String, String> query) {
  private static final String SCHEME_END = "://";

  public ParsedRequestUri {
    segments = List.copyOf(segments);
    query = Map.copyOf(query);
  }

  /** Parses the target of an HTTP request line. */
  public static ParsedRequestUri parse(String text) {
    var target = originForm(text);
    int fragment = target.indexOf('#');
    var whole = fragment < 0 ? target : target.substring(0, fragment);
    int mark = whole.indexOf('?');
    var path = mark < 0 ? whole : whole.substring(0, mark);
    return new ParsedRequestUri(segments(path), query(mark < 0 ? "" : whole.substring(mark + 1)));
  }

  private static String originForm(String text) {
    int scheme = text.indexOf(SCHEME_END);
    if (text.startsWith("/") || scheme < 0) {
      return text;
    }
    int slash = text.indexOf('/', scheme + SCHEME_END.length());
    return slash < 0 ? "/" : text.substring(slash);
  }

  static List<String> segments(String path) {
    var segments = new ArrayList<String>();
    for (var segment : path.split("/")) {
      if (!segment.isEmpty()) {
        segments.add(LenientUrlParser.decode(segment));
      }
    }
    return segments;
  }

  private static Map<String, String> query(String text) {
    var query = new HashMap<String, String>();
    for (var pair : text.replace('+', ' ').split("&")) {
      if (!pair.isEmpty()) {
        int equals = pair.indexOf('=');
        var name = equals < 0 ? pair : pair.substring(0, equals);
        var value = equals < 0 ? "" : pair.substring(equals + 1);
        query.put(LenientUrlParser.decode(name), LenientUrlParser.decode(value));
      }
    }
    return query;
  }
}
