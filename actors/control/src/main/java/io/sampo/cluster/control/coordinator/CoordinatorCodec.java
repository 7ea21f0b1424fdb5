package io.sampo.cluster.control.coordinator;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON codec for messages between peers and the coordinator. Fields may only be added. */
final class CoordinatorCodec {
  private static final PeerCodec<WireRequest> WIRE = CatalogCodec.peerCodec(WireRequest.class);

  static final PeerCodec<CoordinatorRequest> REQUEST =
      PeerCodec.of(
          request -> WIRE.write(WireRequest.of(request)), body -> WIRE.read(body).request());
  static final PeerCodec<Coordinator.Response> RESPONSE =
      CatalogCodec.peerCodec(Coordinator.Response.class);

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
}
