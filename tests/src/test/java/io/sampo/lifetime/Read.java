package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Request;
import java.util.function.BiConsumer;

/**
 * One read of a {@link Race}.
 *
 * @param request without its consistency
 * @param consistency a number of replicas, or one of the API's words
 * @param large whether its response may have several pages
 * @param check shows the {@code result} of the REST response to a judge
 */
record Read(
    Request request,
    String consistency,
    boolean overGrpc,
    boolean large,
    BiConsumer<Judge, JsonNode> check) {
  Request rest() {
    return request.parameter("consistency", consistency).patient();
  }

  @Override
  public String toString() {
    return (overGrpc ? "over gRPC: " : "") + rest();
  }
}
