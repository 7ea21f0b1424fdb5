package io.sampo.grpc.call;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.sampo.cluster.access.Access;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;

/** A method of a service: its full name, {@code package.Service/Method}, and what answers it. */
public sealed interface Method {
  String name();

  /** What a client must be allowed. */
  Access access();

  /**
   * One message, one answer.
   *
   * @param prototype an empty request, which describes the fields; {@code null} if the request is
   *     not decoded
   * @param collection the name in a message of the collection that it is about, if there is one
   */
  record Unary<Q, A extends MessageLite>(
      String name,
      Access access,
      @Nullable MessageLite prototype,
      Decoder<Q> decoder,
      @Nullable FastPath<Q> fastPath,
      Function<Q, Optional<String>> collection,
      Function<Call<Q>, CompletionStage<A>> answer)
      implements Method {}

  /** Any number of messages each way. */
  record Streaming<Q, A extends MessageLite>(
      String name,
      Access access,
      Parser<Q> parser,
      Function<Source<Q, NotUsed>, Source<A, NotUsed>> answer)
      implements Method {}

  /** Reads a message, up to the end of the input. */
  @FunctionalInterface
  interface Decoder<Q> {
    Q decode(CodedInputStream in) throws IOException;
  }

  /** Decodes the common shape of a request in one pass, and accounts for its memory itself. */
  @FunctionalInterface
  interface FastPath<Q> {
    /**
     * Returns the request, or {@code null} to leave it to the {@link Decoder}.
     *
     * @param reserve tries to raise the reservation for the decoded request to a total in bytes
     */
    @Nullable Q tryDecode(ByteBuffer message, LongPredicate reserve);
  }

  /** The method of that descriptor, answered by that function. */
  static <Q extends MessageLite, A extends MessageLite> Method unary(
      Access access,
      MethodDescriptor<Q, A> descriptor,
      Function<Call<Q>, CompletionStage<A>> answer) {
    var prototype =
        Objects.requireNonNull(
            ((PrototypeMarshaller<Q>) descriptor.getRequestMarshaller()).getMessagePrototype());
    @SuppressWarnings("unchecked") // the parser of a message of type Q reads messages of type Q
    var parser = (Parser<Q>) prototype.getParserForType();
    return new Unary<>(
        descriptor.getFullMethodName(),
        access,
        prototype,
        parser::parseFrom,
        null,
        Method::collection,
        answer);
  }

  /** Asks the message: what describes all messages is made when the first one comes. */
  private static Optional<String> collection(MessageLite message) {
    if (!(message instanceof Message known)) {
      return Optional.empty();
    }
    var field = known.getDescriptorForType().findFieldByName("collection_name");
    return field == null || field.getJavaType() != JavaType.STRING || field.isRepeated()
        ? Optional.empty()
        : Optional.of((String) known.getField(field));
  }
}
