package io.sampo.http.routes;

import io.sampo.http.error.RequestError;
import io.sampo.http.error.RequestError.Part;
import io.sampo.http.error.RequestErrorException;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonFormatException;
import io.sampo.http.json.JsonReader;
import io.sampo.storage.model.RejectedException;

/**
 * Parses request bodies. If a body has several errors, format errors take precedence over
 * validation errors, and validation errors over all other errors.
 */
final class RequestBodyParser {
  private RequestBodyParser() {}

  /** Converts a body that was parsed into a JSON tree. */
  @FunctionalInterface
  interface Parser<T> {
    T read(Json json, FieldValidationContext at);
  }

  /** Converts a body directly from the parser, without a tree. */
  @FunctionalInterface
  interface StreamParser<T> {
    T read(JsonReader in, FieldValidationContext at);
  }

  static <T> T read(RestCall call, Parser<T> form) {
    return stream(
        call,
        (in, at) -> {
          var json = in.value();
          in.end();
          return form.read(json, at);
        });
  }

  static <T> T stream(RestCall call, StreamParser<T> form) {
    var at = FieldValidationContext.root();
    T request;
    try {
      var in = call.reader();
      request = form.read(in, at);
      in.end();
    } catch (JsonFormatException e) {
      throw new RequestErrorException(new RequestError.Malformed(Part.BODY, e.text()));
    }
    RequestParamParser.reject(Part.BODY, at.violations());
    at.rejection()
        .ifPresent(rejection -> {
          throw new RejectedException(rejection);
        });
    return request;
  }
}
