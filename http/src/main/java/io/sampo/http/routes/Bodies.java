package io.sampo.http.routes;

import io.sampo.http.error.RequestFault;
import io.sampo.http.error.RequestFault.Part;
import io.sampo.http.error.RequestFaultException;
import io.sampo.http.json.At;
import io.sampo.http.json.FormatException;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonReader;
import io.sampo.storage.model.RefusedException;

/**
 * Parses request bodies. Format errors take precedence over validation errors, and those over other
 * errors.
 */
final class Bodies {
  private Bodies() {}

  /** Converts a body that was parsed into a JSON tree. */
  @FunctionalInterface
  interface Form<T> {
    T read(Json json, At at);
  }

  /** Converts a body directly from the parser, without a tree. */
  @FunctionalInterface
  interface StreamForm<T> {
    T read(JsonReader in, At at);
  }

  static <T> T read(Call call, Form<T> form) {
    return stream(
        call,
        (in, at) -> {
          var json = in.value();
          in.end();
          return form.read(json, at);
        });
  }

  static <T> T stream(Call call, StreamForm<T> form) {
    var at = At.root();
    T request;
    try {
      var in = call.reader();
      request = form.read(in, at);
      in.end();
    } catch (FormatException e) {
      throw new RequestFaultException(new RequestFault.Malformed(Part.BODY, e.text()));
    }
    Params.refuse(Part.BODY, at.violations());
    at.refusal()
        .ifPresent(
            refusal -> {
              throw new RefusedException(refusal);
            });
    return request;
  }
}
