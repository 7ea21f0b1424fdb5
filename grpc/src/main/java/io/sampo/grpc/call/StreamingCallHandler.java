package io.sampo.grpc.call;

import com.google.protobuf.MessageLite;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.grpc.error.GrpcStatusMapper;
import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.model.Reservation;
import java.nio.ByteOrder;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolReader;
import org.apache.pekko.grpc.ProtobufSerializer;
import org.apache.pekko.grpc.Trailers;
import org.apache.pekko.grpc.javadsl.GrpcMarshalling;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.pf.PFBuilder;
import org.apache.pekko.stream.javadsl.Framing;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.scaladsl.Framing.FramingException;
import org.apache.pekko.util.ByteString;

/** The HTTP/2 handler of a streaming method. */
record StreamingCallHandler<Q, A extends MessageLite>(
    GrpcMethod.Streaming<Q, A> method, GrpcHandlerDependencies context) implements GrpcCallHandler {
  /** Request size limit of the streaming methods (health, reflection), which carry only a name. */
  private static final int MAX_MESSAGE_BYTES = RequiredAccess.MAX_OPEN_REQUEST_BYTES;

  @Override
  public CompletionStage<HttpResponse> handle(HttpRequest request, Caller caller) {
    return GrpcMarshalling.<HttpResponse>negotiated(
            request,
            (reader, writer) ->
                CompletableFuture.completedFuture(
                    GrpcMarshalling.marshalStream(
                        responses(request, reader, caller.grant()),
                        new ResponseSerializer<>(),
                        writer,
                        context.system(),
                        _ -> failure -> new Trailers(GrpcStatusMapper.of(failure).status()))))
        .orElseGet(() -> context.notGrpc(request));
  }

  /** Runs the method. A failure is delayed until the rest of the request has been discarded. */
  private Source<A, NotUsed> responses(
      HttpRequest request, GrpcProtocolReader reader, Grant grant) {
    var drain = new UnreadRequestBodyDiscarder();
    var body = drain.attachTo(UnreadRequestBodyDiscarder.boundedBody(request, context));
    return method
        .handler()
        .apply(messages(body, reader))
        .mapAsync(1, grant::pass)
        .recoverWithRetries(
            1,
            new PFBuilder<Throwable, Source<A, NotUsed>>()
                .matchAny(failure ->
                    Source.completionStage(drain.whenDrained())
                        .flatMapConcat(_ -> Source.<A>failed(failure)))
                .build());
  }

  /** Decodes the request stream. Pekko gRPC's reader is not used because it has no size limit. */
  private Source<Q, NotUsed> messages(Source<ByteString, NotUsed> body, GrpcProtocolReader reader) {
    boolean gzip = reader.messageEncoding().name().equals("gzip");
    return body.via(Framing.lengthField(Integer.BYTES, 1, MAX_MESSAGE_BYTES, ByteOrder.BIG_ENDIAN))
        .mapError(FramingException.class, _ -> GrpcFrameCodec.tooLarge(MAX_MESSAGE_BYTES))
        .map(frame ->
            GrpcFrameCodec.open(
                frame.toArray(),
                gzip,
                MAX_MESSAGE_BYTES,
                new AllocationTracker(Reservation.UNLIMITED)))
        .map(message -> method.parser().parseFrom(GrpcFrameCodec.reader(message)));
  }

  private record ResponseSerializer<A extends MessageLite>() implements ProtobufSerializer<A> {
    @Override
    public ByteString serialize(A message) {
      return ByteString.fromArrayUnsafe(message.toByteArray());
    }

    @Override
    public A deserialize(ByteString bytes) {
      throw new UnsupportedOperationException("responses are never deserialized");
    }
  }
}
