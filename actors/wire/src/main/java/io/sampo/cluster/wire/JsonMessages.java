package io.sampo.cluster.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of calls. Where calls share a service, a request has its call's name in the field {@code
 * kind}, and a response has either a {@code result} or an {@code error}.
 */
final class JsonMessages {
  private record Header(String kind) {}

  private record Outcome(@Nullable JsonNode result, @Nullable Rejection error) {}

  private JsonMessages() {}

  static byte[] write(Object message) {
    return JsonMappers.bytes(JsonMappers.peers().writer(), message);
  }

  static <T> T read(byte[] body, Class<T> type) {
    return JsonMappers.read(JsonMappers.peers(), body, type, "a peer's message");
  }

  static String nameOf(byte[] request) {
    return read(request, Header.class).kind();
  }

  record NamedRequest<Q>(String name, ObjectMapper mapper, Class<Q> type) implements PeerCodec<Q> {
    @Override
    public byte[] write(Q request) {
      ObjectNode json = mapper.valueToTree(new Header(name));
      json.setAll(mapper.<ObjectNode>valueToTree(request));
      return JsonMessages.write(json);
    }

    @Override
    public Q read(byte[] body) {
      return mapper.convertValue(JsonMessages.read(body, JsonNode.class), type);
    }
  }

  record ResultOrError<R>(ObjectMapper mapper, Class<R> type) implements PeerCodec<R> {
    @Override
    public byte[] write(R result) {
      return bytes(new Outcome(mapper.valueToTree(result), null));
    }

    @Override
    public Optional<byte[]> writeFailure(PeerId self, Throwable cause) {
      var error =
          cause instanceof RejectedException rejected
              ? rejected.rejection()
              : StorageException.rejectionOf(cause).about("peer " + self);
      return Optional.of(bytes(new Outcome(null, error)));
    }

    private byte[] bytes(Outcome outcome) {
      return JsonMessages.write(mapper.<JsonNode>valueToTree(outcome));
    }

    @Override
    public R read(byte[] body) {
      var outcome = mapper.convertValue(JsonMessages.read(body, JsonNode.class), Outcome.class);
      if (outcome.error() != null) {
        throw new RejectedException(outcome.error());
      }
      return mapper.convertValue(outcome.result(), type);
    }
  }
}
