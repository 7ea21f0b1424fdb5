package io.sampo.http.routes;

import io.sampo.http.error.RequestErrorException;
import io.sampo.http.error.RequestErrorException.Part;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.http.json.JsonValueConverters.Converter;
import io.sampo.http.json.JsonValueConverters.StreamParser;
import io.sampo.http.json.JsonValueConverters.Validating;
import io.sampo.http.json.UnreadMembers;
import io.sampo.storage.model.RejectedException;
import java.util.List;
import java.util.Map;

/**
 * Parses request bodies. If a body has several errors, format errors take precedence over
 * validation errors, and validation errors over all other errors.
 */
final class RequestBodyParser {
  private RequestBodyParser() {}

  /** Parses the body into a tree, and converts that. */
  static <T> T body(RestCall call, Converter<T> form) {
    return body(call, (json, _) -> form.read(json));
  }

  static <T> T body(RestCall call, Validating<T> form) {
    return stream(
        call,
        (in, at) -> {
          var json = in.value();
          in.end();
          var request = form.read(json, at);
          UnreadMembers.IN_REQUEST.check(json);
          return request;
        });
  }

  /** Ignores the body of a request that needs none, unless it tries to restrict the request. */
  static void none(RestCall call) {
    Map<String, Json> members;
    try {
      members = JsonValueConverters.object(Json.parse(call.reader()));
    } catch (JsonFormatException _) {
      return;
    }
    try {
      members.forEach((name, value) -> UnreadMembers.IN_EDIT.check(name, value, List.of()));
    } catch (JsonFormatException e) {
      throw RequestErrorException.malformed(Part.BODY, e.text());
    }
  }

  static <T> T stream(RestCall call, StreamParser<T> form) {
    var at = FieldValidationContext.root();
    T request;
    try {
      var in = call.reader();
      request = form.read(in, at);
      in.end();
    } catch (JsonFormatException e) {
      throw RequestErrorException.malformed(Part.BODY, e.text());
    }
    RequestParamParser.reject(Part.BODY, at.violations());
    RejectedException.throwIfPresent(at.rejection());
    return request;
  }
}
