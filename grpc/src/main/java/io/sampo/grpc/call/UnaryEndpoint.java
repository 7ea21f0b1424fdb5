package io.sampo.grpc.call;

import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.sampo.cluster.access.Access;
import io.sampo.cluster.access.Rights;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.RefusedException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolReader;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolWriter;
import org.apache.pekko.grpc.javadsl.GrpcMarshalling;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.Trailer;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** One unary method behind HTTP/2: bytes in, message, answer, bytes out. */
final class UnaryEndpoint<Q, A extends MessageLite> implements Endpoint {
  private static final String GZIP = "gzip";
  private static final HttpHeader GZIPPED = RawHeader.create("grpc-encoding", GZIP);
  private static final Trailer DONE =
      Trailer.create().addHeader(RawHeader.create(Wire.STATUS, "0"));

  /**
   * So many times the largest message are read to tell the client that its message is too large.
   */
  private static final int READ_TIMES = 4;

  private final Method.Unary<Q, A> method;
  private final Wire wire;
  private final String path;

  UnaryEndpoint(Method.Unary<Q, A> method, Wire wire) {
    this.method = method;
    this.wire = wire;
    path = '/' + method.name();
  }

  @Override
  public CompletionStage<HttpResponse> answer(HttpRequest request, Rights rights) {
    return GrpcMarshalling.<HttpResponse>negotiated(
            request, (reader, writer) -> answer(request, rights, reader, writer))
        .orElseGet(Wire::notGrpc);
  }

  private CompletionStage<HttpResponse> answer(
      HttpRequest request, Rights rights, GrpcProtocolReader reader, GrpcProtocolWriter writer) {
    long startedNanos = wire.clock().getAsLong();
    var share = wire.load().begin();
    boolean gzipIn = reader.messageEncoding().name().equals(GZIP);
    boolean gzipOut = writer.messageEncoding().name().equals(GZIP);
    var whole = frame(request, share).toCompletableFuture();
    // A call that came at once is on a thread for it already, and another one would cost a wake-up.
    Executor executor = whole.isDone() ? Runnable::run : wire.executor();
    return whole
        .thenComposeAsync(
            frame -> answer(request, call(frame, gzipIn, request, rights, startedNanos), gzipOut),
            executor)
        .exceptionally(failure -> failed(request, failure, startedNanos, null))
        .whenComplete((_, _) -> share.close());
  }

  /** Never fails. */
  private CompletionStage<HttpResponse> answer(HttpRequest request, Call<Q> call, boolean gzip) {
    var collection = method.collection().apply(call.message()).orElse(null);
    return CompletableFuture.completedFuture(call)
        .thenCompose(allowed -> serve(allowed, collection))
        .thenApply(
            message -> {
              var response = response(message, gzip);
              record(request, Status.Code.OK.value(), call.startedNanos(), collection);
              return response;
            })
        .exceptionally(failure -> failed(request, failure, call.startedNanos(), collection));
  }

  private CompletionStage<A> serve(Call<Q> call, @Nullable String collection) {
    var refusal = call.rights().refusal(method.access(), collection);
    if (refusal.isPresent()) {
      throw new RefusedException(new Refusal.Forbidden(refusal.get()));
    }
    return method.answer().apply(call);
  }

  private HttpResponse failed(
      HttpRequest request, Throwable failure, long startedNanos, @Nullable String collection) {
    var response = Wire.failed(failure);
    int status =
        response
            .getHeader(Wire.STATUS)
            .map(header -> Integer.parseInt(header.value()))
            .orElse(Status.Code.UNKNOWN.value());
    record(request, status, startedNanos, collection);
    return response;
  }

  private void record(
      HttpRequest request, int status, long startedNanos, @Nullable String collection) {
    if (method.access() != Access.OPEN) {
      wire.audit(request, status, collection);
    }
    wire.responses()
        .record(
            path,
            status,
            wire.clock().getAsLong() - startedNanos,
            status == Status.Code.OK.value(),
            collection);
  }

  private CompletionStage<ByteString> frame(HttpRequest request, Load.Share share) {
    if (request.entity() instanceof HttpEntity.Strict strict) {
      return share.isAdmitted() && share.grow(strict.getData().length())
          ? CompletableFuture.completedFuture(strict.getData())
          : CompletableFuture.failedFuture(Load.tooMuch());
    }
    return request
        .entity()
        .withSizeLimit((long) READ_TIMES * wire.maxMessageBytes())
        .getDataBytes()
        .runWith(
            Sink.fold(
                new Received(wire.maxMessageBytes(), share, share.isAdmitted()), Received::with),
            wire.materializer())
        .thenApply(Received::frame);
  }

  /**
   * What has come of a message. Of one that is too large, or that there is no room for, the rest is
   * read and dropped: an answer before the end of the request would be overtaken by the
   * cancellation of the latter.
   */
  private record Received(
      int maxBytes, Load.Share share, boolean fits, long size, ByteString frame) {
    Received(int maxBytes, Load.Share share, boolean fits) {
      this(maxBytes, share, fits, 0, ByteString.emptyByteString());
    }

    Received with(ByteString part) {
      long now = size + part.length();
      boolean kept = fits && now <= maxBytes && share.grow(part.length());
      return new Received(
          maxBytes,
          share,
          fits && (kept || now > maxBytes),
          now,
          kept ? frame.concat(part) : ByteString.emptyByteString());
    }

    @Override
    public ByteString frame() {
      if (!fits) {
        throw Load.tooMuch();
      }
      if (size > maxBytes) {
        throw Frames.tooLarge(maxBytes);
      }
      return frame;
    }
  }

  private Call<Q> call(
      ByteString frame, boolean gzip, HttpRequest request, Rights rights, long startedNanos) {
    try {
      var message = method.decoder().decode(Frames.open(frame, gzip, wire.maxMessageBytes()));
      return new Call<>(
          message,
          rights,
          Timeouts.of(request),
          header(request, "user-agent"),
          header(request, ReadOptions.AFFINITY_HEADER),
          startedNanos,
          wire.clock(),
          null);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private static @Nullable String header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value).orElse(null);
  }

  private static HttpResponse response(MessageLite message, boolean gzip) {
    var response =
        HttpResponse.create()
            .withEntity(HttpEntities.create(Wire.GRPC, Frames.of(message, gzip)))
            .addAttribute(AttributeKeys.trailer, DONE);
    return gzip ? response.addHeader(GZIPPED) : response;
  }
}
