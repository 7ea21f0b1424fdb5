package io.sampo.cluster.control.coordinator;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON codec for messages between peers and the coordinator. Fields may only be added. */
final class CoordinatorCodec {
  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  private CoordinatorCodec() {}

  /** The wire format of a {@link CoordinatorRequest}. */
  record WireRequest(
      UUID id,
      CatalogCommand command,
      long origin,
      long deadlineMillis,
      @JsonInclude(Include.NON_NULL) @Nullable Long firstSentAt) {
    static WireRequest of(CoordinatorRequest request) {
      return new WireRequest(
          request.id(),
          request.command(),
          request.origin().value(),
          request.deadline().toEpochMilli(),
          request.firstSentAt());
    }

    CoordinatorRequest request() {
      return new CoordinatorRequest(
          id, command, new PeerId(origin), Instant.ofEpochMilli(deadlineMillis), firstSentAt);
    }
  }

  static byte[] write(CoordinatorRequest request) {
    return json(WireRequest.of(request));
  }

  static CoordinatorRequest request(byte[] bytes) {
    return read(bytes, WireRequest.class).request();
  }

  static byte[] write(Coordinator.Response response) {
    return json(response);
  }

  static Coordinator.Response respond(byte[] bytes) {
    return read(bytes, Coordinator.Response.class);
  }

  static byte[] json(Object value) {
    return JsonMappers.bytes(JSON.writer(), value);
  }

  static <T> T read(byte[] bytes, Class<T> as) {
    return JsonMappers.read(JSON, bytes, as, "a message for the coordinator");
  }
}
