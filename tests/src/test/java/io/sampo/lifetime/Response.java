package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;

/**
 * The response to a request.
 *
 * @param status 0 if there was none
 * @param unknown whether it failed during an outage, so that it may or may not have taken effect
 */
record Response(Request request, int status, String text, boolean unknown) {
  /** Returns the {@code result} of a response that must be a success. */
  JsonNode result() {
    return Json.parse(require(200).text).path("result");
  }

  Response require(int... allowed) {
    if (Arrays.stream(allowed).noneMatch(one -> one == status)) {
      throw new Violation(
          "%s got %d, not %d".formatted(request.route(), status, allowed[0]),
          text + " for " + request.target());
    }
    return this;
  }
}
