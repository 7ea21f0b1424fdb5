package io.sampo.cluster.wire;

import io.sampo.storage.model.PeerId;
import java.util.Optional;
import java.util.function.Function;

/** The encoding of the request or the response of a {@link PeerCall}. Thread-safe. */
public interface PeerCodec<T> {
  byte[] write(T value);

  T read(byte[] body);

  /**
   * Encodes a handler's failure as a response, for which {@link #read} throws. If it returns empty,
   * the caller gets a {@link PeerRequestException} with the failure's message.
   */
  default Optional<byte[]> writeFailure(PeerId self, Throwable cause) {
    return Optional.empty();
  }

  static <T> PeerCodec<T> of(Function<T, byte[]> writer, Function<byte[], T> reader) {
    return new PeerCodec<>() {
      @Override
      public byte[] write(T value) {
        return writer.apply(value);
      }

      @Override
      public T read(byte[] body) {
        return reader.apply(body);
      }
    };
  }

  /** Returns the JSON encoding of a class, whose field names become part of the wire format. */
  static <T> PeerCodec<T> json(Class<T> type) {
    return of(JsonMessages::write, body -> JsonMessages.read(body, type));
  }
}
