package io.sampo.http.routes;

import io.sampo.cluster.api.access.RequiredAccess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An endpoint with its HTTP method and path template.
 *
 * @param access the permission that a client needs
 * @param segments path segments of the template; those in braces are variables
 * @param name method and template, under which telemetry counts the requests
 * @param body how the request body is read
 * @param returnsData false if the response only acknowledges a change
 */
public record Route(
    RequiredAccess access,
    String method,
    List<String> segments,
    String name,
    Body body,
    boolean returnsData,
    Endpoint endpoint) {
  public Route {
    segments = List.copyOf(segments);
  }

  public enum Body {
    IGNORED,
    WHOLE,
    /** The endpoint streams the body as a multipart form. */
    STREAMED
  }

  static Route get(RequiredAccess access, String template, Endpoint endpoint) {
    return withoutBody(access, "GET", template, endpoint);
  }

  /** Creates a route that ignores the body. */
  static Route withoutBody(
      RequiredAccess access, String method, String template, Endpoint endpoint) {
    return of(access, method, template, Body.IGNORED, endpoint);
  }

  /** Creates a route that buffers the whole body. */
  static Route withBody(RequiredAccess access, String method, String template, Endpoint endpoint) {
    return of(access, method, template, Body.WHOLE, endpoint);
  }

  /** Creates a route that streams a multipart form of any size. */
  static Route withForm(RequiredAccess access, String method, String template, Endpoint endpoint) {
    return of(access, method, template, Body.STREAMED, endpoint);
  }

  private static Route of(
      RequiredAccess access, String method, String template, Body body, Endpoint endpoint) {
    return new Route(
        access,
        method,
        ParsedRequestUri.segments(template),
        method + ' ' + template,
        body,
        !access.changes() || method.equals("GET"),
        endpoint);
  }

  /** Marks a route that returns data, although its method and permission are those of a change. */
  Route returningData() {
    return new Route(access, method, segments, name, body, true, endpoint);
  }

  /** A matched route and the values of its path variables. */
  public record Match(Route route, Map<String, String> variables) {}

  Optional<Match> match(List<String> path) {
    if (path.size() != segments.size()) {
      return Optional.empty();
    }
    var variables = new HashMap<String, String>();
    for (int i = 0; i < path.size(); i++) {
      var segment = segments.get(i);
      if (isVariable(segment)) {
        variables.put(segment.substring(1, segment.length() - 1), path.get(i));
      } else if (!segment.equals(path.get(i))) {
        return Optional.empty();
      }
    }
    return Optional.of(new Match(this, variables));
  }

  /** Returns the number of literal segments in the template. */
  long literalSegments() {
    return segments.stream().filter(segment -> !isVariable(segment)).count();
  }

  private static boolean isVariable(String segment) {
    return segment.startsWith("{");
  }
}
