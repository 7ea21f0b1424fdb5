package io.sampo.grpc.call;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import io.grpc.Status;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.places.Holder;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.places.TooBusyException;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.api.points.MissingShards;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.requests.RequestProfiler;
import io.sampo.cluster.socket.Requests;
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
  public GrpcMethod method() {
    return method;
  }

  @Override
  public CompletionStage<HttpResponse> handle(HttpRequest request, Caller caller) {
    return GrpcMarshalling.<HttpResponse>negotiated(
            request, (reader, writer) -> new Exchange(request, caller).respond(reader, writer))
        .orElseGet(() -> context.notGrpc(request));
  }

  /** One call, from the arrival of its headers to its response. */
  private final class Exchange {
    private final long startedNanos = context.clock().getAsLong();
    private final HttpRequest request;
    private final Caller caller;
    private final Grant grant;

    Exchange(HttpRequest request, Caller caller) {
      this.request = request;
      this.caller = caller;
      grant = caller.grant();
    }

    CompletionStage<HttpResponse> respond(GrpcProtocolReader reader, GrpcProtocolWriter writer) {
      // A health check whose message is still on its way may stall, so it needs a place until then.
      boolean isExempt = method.access() == RequiredAccess.OPEN && request.entity().isStrict();
      var memory = (isExempt ? EXEMPT : context.memory()).open(MemoryBudget.Use.REQUEST);
      var receiver = new GrpcFrameAssembler(maxMessageBytes, memory);
      // A cancelled call keeps its place until its work is done.
      var place = isExempt ? Place.NONE : takePlace(receiver);
      boolean gzipIn = reader.messageEncoding().name().equals(GZIP);
      boolean gzipOut = writer.messageEncoding().name().equals(GZIP);

      var decoded = then(receive(request, receiver), frame -> decode(frame, gzipIn, memory));
      return then(decoded, message -> run(message, memory, place, gzipOut))
          .exceptionally(failure -> failed(failure, null))
          .thenApply(response -> releasing(response, memory, grant))
          .whenComplete((_, _) -> place.close());
    }

    /**
     * Takes a place before the collection is known. Health checks have an account of their own.
     * Without a place, the call fails once it has been read.
     */
    private Place takePlace(GrpcFrameAssembler receiver) {
      try {
        var account = method.access() == RequiredAccess.OPEN ? path : null;
        return context.places().take(Holder.of(grant, account));
      } catch (TooBusyException e) {
        receiver.reject(e);
        return Place.NONE;
      }
    }

    /** Runs the call and encodes its result or error. The returned stage never fails. */
    private CompletionStage<HttpResponse> run(
        Q message, Reservation memory, Place place, boolean gzip) {
      var collection = collectionOf(message);
      var call = call(message, collection, memory, place);
      var built =
          then(grant.confirm(), _ -> serve(call, collection))
              .thenApply(
                  result -> response(UsageReporter.withUsage(result, call.context()), gzip, call));
      return (method.access().changes() ? built : grant.confirmAfter(built))
          .thenApply(response -> {
            record(Status.Code.OK.value(), collection);
            return response;
          })
          .exceptionally(failure -> failed(failure, collection));
    }

    private Call<Q> call(Q message, @Nullable String collection, Reservation memory, Place place) {
      Function<String, @Nullable String> header =
          name -> Requests.header(request, name).orElse(null);
      var rights = grant.rights();
      var headers = RequestHeaders.of(header);
      boolean isPartial = method.access() == RequiredAccess.READ_SCOPED && headers.allowsPartial();
      var explain = header.apply(RequestProfiler.EXPLAIN_HEADER);
      var profile = context.responses().profiler().begin(path, collection, rights, explain, header);
      var usage = context.security().newAccount();
      var inference =
          InferenceContext.of(
              caller.subject(),
              request.getHeaders(),
              HttpHeader::lowercaseName,
              HttpHeader::value,
              memory);

      return new Call<>(
          message,
          Objects.requireNonNullElse(collection, ""),
          new RequestContext(rights, headers, memory, usage, profile.root(), inference, place),
          GrpcTimeoutHeader.of(request),
          header.apply("user-agent"),
          isPartial ? new MissingShards() : null,
          startedNanos,
          context.clock(),
          caller.audit(),
          profile);
    }

    private CompletionStage<A> serve(Call<Q> call, @Nullable String collection) {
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
          .whenComplete((_, failure) -> {
            long nanos = context.clock().getAsLong() - start;
            call.profile()
                .finish(nanos, failure, call.message(), ProtobufRequestLogAbbreviator::of);
          });
    }

    private HttpResponse failed(Throwable failure, @Nullable String collection) {
      var response = GrpcHandlerDependencies.errorResponse(failure);
      caller.audit().fail(failure);
      record(GrpcHandlerDependencies.status(response), collection);
      return response;
    }

    private void record(int status, @Nullable String collection) {
      caller.audit().finish(collection, status);
      int counted = isAbandoned(status) ? Status.Code.CANCELLED.value() : status;
      long nanos = context.clock().getAsLong() - startedNanos;
      context
          .responses()
          .record(path, counted, nanos, status == Status.Code.OK.value(), collection);
    }

    /** Returns whether the client gave up on a call that had no error other than its deadline. */
    private boolean isAbandoned(int status) {
      return (status == Status.Code.OK.value() || status == Status.Code.DEADLINE_EXCEEDED.value())
          && request.getAttribute(Cancellation.KEY).filter(Cancellation::isCancelled).isPresent();
    }
  }

  /**
   * Returns the {@code collection_name} field, if the message has one. The field is looked up per
   * request so that descriptors are not initialized at startup.
   */
  private static @Nullable String collectionOf(Object request) {
    if (!(request instanceof Message message)) {
      return request instanceof DecodedUpsertRequest upsert
          ? upsert.rest().getCollectionName()
          : null;
    }
    var field = message.getDescriptorForType().findFieldByName("collection_name");
    return field != null && message.getField(field) instanceof String name ? name : null;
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
