package io.sampo.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.places.Holder;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.places.TooBusyException;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.requests.RequestProfiler;
import io.sampo.cluster.socket.ResponseMemoryReleaser;
import io.sampo.grpc.transport.Cancellation;
import io.sampo.storage.memory.AllocationTracker;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolReader;
import org.apache.pekko.grpc.GrpcProtocol.GrpcProtocolWriter;
import org.apache.pekko.grpc.javadsl.GrpcMarshalling;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP/2 handler of a unary method. It decodes the request, checks access, calls the method's
 * handler and encodes the response. It confirms the call's {@link Grant} on the way.
 */
final class UnaryCallHandler<Q, A extends MessageLite> implements GrpcCallHandler {
  private static final String GZIP = "gzip";
  private static final HttpHeader GZIPPED = RawHeader.create("grpc-encoding", GZIP);

  /** How long a client may stall in mid-request before the call fails and frees its memory. */
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(2);

  /** The budget of health checks, which are small and must not wait for the node's memory. */
  private static final MemoryBudget EXEMPT = MemoryBudget.unlimited();

  private final GrpcMethod.Unary<Q, A> method;
  private final GrpcHandlerDependencies context;
  private final String path;
  private final int maxMessageBytes;

  UnaryCallHandler(GrpcMethod.Unary<Q, A> method, GrpcHandlerDependencies context) {
    this.method = method;
    this.context = context;
    path = '/' + method.name();
    maxMessageBytes =
        method.access() == RequiredAccess.OPEN
            ? RequiredAccess.MAX_OPEN_REQUEST_BYTES
            : context.maxMessageBytes();
  }

  @Override
  public CompletionStage<HttpResponse> handle(HttpRequest request, Grant grant) {
    return GrpcMarshalling.<HttpResponse>negotiated(
            request, (reader, writer) -> handle(request, grant, reader, writer))
        .orElseGet(() -> context.notGrpc(request));
  }

  private CompletionStage<HttpResponse> handle(
      HttpRequest request, Grant grant, GrpcProtocolReader reader, GrpcProtocolWriter writer) {
    long startedNanos = context.clock().getAsLong();
    // A health check whose message is still on its way may stall, so it needs a place until then.
    boolean isExempt = method.access() == RequiredAccess.OPEN && request.entity().isStrict();
    var memory = (isExempt ? EXEMPT : context.memory()).open(MemoryBudget.Use.REQUEST);
    var receiver = new GrpcFrameAssembler(maxMessageBytes, memory);
    // A cancelled call keeps its place until its work is done.
    var place = isExempt ? Place.NONE : takePlace(grant, receiver);
    boolean gzipIn = reader.messageEncoding().name().equals(GZIP);
    boolean gzipOut = writer.messageEncoding().name().equals(GZIP);
    var decoded = then(receive(request, receiver), frame -> decode(frame, gzipIn, memory));
    return then(
            decoded,
            message ->
                handle(
                    request,
                    call(message, request, grant.rights(), startedNanos, memory, place),
                    grant,
                    gzipOut))
        .exceptionally(failure -> failed(request, failure, startedNanos, null))
        .thenApply(response -> releasing(response, memory, grant))
        .whenComplete((_, _) -> place.close());
  }

  /**
   * Takes a place before the collection is known. Health checks have an account of their own.
   * Without a place, the call fails once it has been read.
   */
  private Place takePlace(Grant grant, GrpcFrameAssembler receiver) {
    try {
      return context
          .places()
          .take(Holder.of(grant, method.access() == RequiredAccess.OPEN ? path : null));
    } catch (TooBusyException e) {
      receiver.reject(e);
      return Place.NONE;
    }
  }

  /**
   * Runs {@code next} on this thread if the stage is complete, which saves a thread handoff, and
   * otherwise on the dispatcher.
   */
  private <T, R> CompletionStage<R> then(
      CompletionStage<T> stage, Function<T, CompletionStage<R>> next) {
    return stage.toCompletableFuture().isDone()
        ? stage.thenCompose(next)
        : stage.thenComposeAsync(next, context.executor());
  }

  /** Runs the call and encodes its result or error. The returned stage never fails. */
  private CompletionStage<HttpResponse> handle(
      HttpRequest request, Call<Q> call, Grant grant, boolean gzip) {
    var collection = method.collection().apply(call.message()).orElse(null);
    var built =
        then(grant.confirm(), _ -> serve(call, grant, collection))
            .thenApply(message ->
                response(CallInference.withUsage(message, call.context().inference()), gzip, call));
    return (method.access().changes() ? built : grant.confirmAfter(built))
        .thenApply(response -> {
          record(request, Status.Code.OK.value(), call.startedNanos(), collection);
          return response;
        })
        .exceptionally(failure -> failed(request, failure, call.startedNanos(), collection));
  }

  private CompletionStage<A> serve(Call<Q> call, Grant grant, @Nullable String collection) {
    var rejection = call.rights().rejection(method.access(), collection);
    if (rejection.isPresent()) {
      throw RejectedException.forbidden(rejection.get());
    }
    if (method.access() == RequiredAccess.OPEN) {
      call.context().place().close();
    } else {
      call.context().place().moveTo(Holder.of(grant, collection));
    }
    long start = context.clock().getAsLong();
    return method
        .handler()
        .apply(call)
        .whenComplete((_, failure) ->
            call.profile()
                .finish(
                    context.clock().getAsLong() - start,
                    failure,
                    call.message(),
                    ProtobufRequestLogAbbreviator::of));
  }

  private HttpResponse failed(
      HttpRequest request, Throwable failure, long startedNanos, @Nullable String collection) {
    var response = GrpcHandlerDependencies.errorResponse(failure);
    CallAudit.of(request).fail(failure);
    record(request, GrpcHandlerDependencies.status(response), startedNanos, collection);
    return response;
  }

  private void record(
      HttpRequest request, int status, long startedNanos, @Nullable String collection) {
    CallAudit.of(request).finish(collection, status);
    context
        .responses()
        .record(
            path,
            isAbandoned(request, status) ? Status.Code.CANCELLED.value() : status,
            context.clock().getAsLong() - startedNanos,
            status == Status.Code.OK.value(),
            collection);
  }

  /** Returns whether the client gave up on a call that had no error other than its deadline. */
  private static boolean isAbandoned(HttpRequest request, int status) {
    return (status == Status.Code.OK.value() || status == Status.Code.DEADLINE_EXCEEDED.value())
        && request.getAttribute(Cancellation.KEY).filter(Cancellation::isCancelled).isPresent();
  }

  private CompletionStage<byte[]> receive(HttpRequest request, GrpcFrameAssembler receiver) {
    if (request.entity() instanceof HttpEntity.Strict strict) {
      return receiver.accept(strict.getData()).thenApply(GrpcFrameAssembler::frame);
    }
    return UnreadRequestBodyDiscarder.boundedBody(request, context)
        .idleTimeout(IDLE_TIMEOUT)
        .runWith(Sink.foldAsync(receiver, GrpcFrameAssembler::accept), context.materializer())
        .thenApply(GrpcFrameAssembler::frame);
  }

  /** Decompresses a request, waits for enough memory to hold its parsed form, and parses it. */
  private CompletionStage<Q> decode(byte[] frame, boolean gzip, Reservation memory) {
    ByteBuffer message;
    var meter = new AllocationTracker(memory, Math.max(0, memory.bytes() - frame.length));
    try {
      message = GrpcFrameCodec.open(frame, gzip, maxMessageBytes, meter);
    } catch (IOException e) {
      throw new CompletionException(e);
    }
    return decode(message, frame.length + meter.chargedBytes(), memory);
  }

  /**
   * Decodes a message with the fast path, or else with the generated parser. If the fast path fails
   * only for lack of memory, this method waits for memory and retries. Falling back could fail the
   * request permanently, because the generated parser may need more than the whole budget.
   */
  private CompletionStage<Q> decode(ByteBuffer message, long encodedBytes, Reservation memory) {
    var fastBytes = new AtomicLong();
    var fastPath = method.fastPath();
    if (fastPath != null) {
      Q decoded =
          fastPath.tryDecode(
              message,
              bytes -> {
                fastBytes.set(bytes);
                return tryReserve(memory, encodedBytes + bytes);
              });
      if (decoded != null) {
        return CompletableFuture.completedFuture(decoded);
      }
    }
    long parserBytes =
        method.prototype() instanceof Message known
            ? RequestHeapEstimator.of(
                ProtobufFieldsByTag.of(known.getDescriptorForType()),
                GrpcFrameCodec.reader(message))
            : 0;
    long spareBytes = memory.bytes() - encodedBytes;
    if (spareBytes < fastBytes.get() && fastBytes.get() < parserBytes) {
      return then(
          memory.growAsync(fastBytes.get() - spareBytes),
          _ -> decode(message, encodedBytes, memory));
    }
    long missing = parserBytes - spareBytes;
    return missing > 0 ? then(memory.growAsync(missing), _ -> parse(message)) : parse(message);
  }

  private static boolean tryReserve(Reservation memory, long totalBytes) {
    long missing = totalBytes - memory.bytes();
    return missing <= 0 || memory.tryGrow(missing);
  }

  private CompletionStage<Q> parse(ByteBuffer message) {
    try {
      return CompletableFuture.completedFuture(
          method.decoder().decode(GrpcFrameCodec.reader(message)));
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private Call<Q> call(
      Q message,
      HttpRequest request,
      Rights rights,
      long startedNanos,
      Reservation memory,
      Place place) {
    Function<String, @Nullable String> header = name -> header(request, name);
    var timeout = GrpcTimeoutHeader.of(request);
    var headers = RequestHeaders.of(header);
    boolean isPartial = method.access() == RequiredAccess.READ_SCOPED && headers.allowsPartial();
    var collection = method.collection().apply(message).orElse(null);
    var profile =
        context
            .responses()
            .profiler()
            .begin(path, collection, rights, header.apply(RequestProfiler.EXPLAIN_HEADER), header);
    return new Call<>(
        message,
        Objects.requireNonNullElse(collection, ""),
        new RequestContext(
            rights,
            headers,
            memory,
            null,
            profile.root(),
            CallInference.of(request, memory),
            place),
        timeout,
        header.apply("user-agent"),
        isPartial ? new MissingShards() : null,
        startedNanos,
        context.clock(),
        CallAudit.of(request),
        profile);
  }

  private static @Nullable String header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value).orElse(null);
  }

  private static HttpResponse response(MessageLite message, boolean gzip, Call<?> call) {
    int size = message.getSerializedSize();
    if (size > ResponseMemoryReleaser.MAX_UNTRACKED_BYTES) {
      call.memory().grow(gzip ? 2L * size : size);
    }
    var response =
        HttpResponse.create()
            .withEntity(
                HttpEntities.create(GrpcHandlerDependencies.GRPC, GrpcFrameCodec.of(message, gzip)))
            .addAttribute(AttributeKeys.trailer, SuccessTrailer.of(call.missing(), call.profile()));
    return gzip ? response.addHeader(GZIPPED) : response;
  }

  /**
   * Releases the call's memory: at once if the response is small, otherwise once it has been sent.
   * A large response breaks off if the grant is no longer valid.
   */
  private static HttpResponse releasing(HttpResponse response, Reservation memory, Grant grant) {
    var frame = ((HttpEntity.Strict) response.entity()).getData();
    if (frame.length() <= ResponseMemoryReleaser.MAX_UNTRACKED_BYTES) {
      memory.close();
      return response;
    }
    return response.withEntity(
        HttpEntities.createChunked(
            GrpcHandlerDependencies.GRPC,
            ResponseMemoryReleaser.sending(frame, memory)
                // A client can also stall one call by flow control, while it reads the socket.
                .backpressureTimeout(ResponseMemoryReleaser.STALL_TIMEOUT)
                .mapAsync(1, grant::pass)));
  }
}
