package io.sampo.grpc.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.sampo.cluster.api.access.RequiredAccess;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** A gRPC method: its full name ({@code package.Service/Method}) and its handler. */
public sealed interface GrpcMethod {
  String name();

  /** Returns the access level that a caller needs. */
  RequiredAccess access();

  /**
   * A method with one request and one response.
   *
   * @param prototype the default instance of the request type, or {@code null} if the request is
   *     not decoded
   */
  record Unary<Q, A extends MessageLite>(
      String name,
      RequiredAccess access,
      @Nullable MessageLite prototype,
      Decoder<Q> decoder,
      @Nullable FastPath<Q> fastPath,
      Function<Call<Q>, CompletionStage<A>> handler)
      implements GrpcMethod {}

  /** A method with a stream of requests and a stream of responses. */
  record Streaming<Q, A extends MessageLite>(
      String name,
      RequiredAccess access,
      Parser<Q> parser,
      Function<Source<Q, NotUsed>, Source<A, NotUsed>> handler)
      implements GrpcMethod {}

  /** Decodes a request from the whole input. */
  @FunctionalInterface
  interface Decoder<Q> {
    Q decode(CodedInputStream in) throws IOException;
  }

  /**
   * An optimized single-pass decoder for the most common form of a request. It reserves the memory
   * for its result itself.
   */
  @FunctionalInterface
  interface FastPath<Q> {
    /**
     * Returns the request, or {@code null} to leave it to the {@link Decoder}.
     *
     * @param reserve tries to reserve the bytes of the whole decoded request; called at most once
     */
    @Nullable Q tryDecode(ByteBuffer message, LongPredicate reserve);
  }

  /** Binds a handler to a generated method descriptor. */
  static <Q extends MessageLite, A extends MessageLite> GrpcMethod unary(
      RequiredAccess access,
      MethodDescriptor<Q, A> descriptor,
      Function<Call<Q>, CompletionStage<A>> handler) {
    var prototype =
        Objects.requireNonNull(
            ((PrototypeMarshaller<Q>) descriptor.getRequestMarshaller()).getMessagePrototype());
    @SuppressWarnings("unchecked") // the parser of a message of type Q reads messages of type Q
    var parser = (Parser<Q>) prototype.getParserForType();
    return new Unary<>(
        descriptor.getFullMethodName(), access, prototype, parser::parseFrom, null, handler);
  }
}
