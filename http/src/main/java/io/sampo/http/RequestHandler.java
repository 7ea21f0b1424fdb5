package io.sampo.http;

import static io.sampo.cluster.socket.Requests.clientOf;
import static io.sampo.cluster.socket.Requests.headersOf;

import io.sampo.cluster.api.access.AccessLostException;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.AuthResult;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.RequiredAccess;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.places.Holder;
import io.sampo.cluster.api.places.Place;
import io.sampo.cluster.api.places.RequestPlaces;
import io.sampo.cluster.api.places.TooBusyException;
import io.sampo.cluster.api.points.InferenceContext;
import io.sampo.cluster.api.points.RequestContext;
import io.sampo.cluster.api.points.RequestHeaders;
import io.sampo.cluster.api.requests.ProfileWriter;
import io.sampo.cluster.api.requests.RequestProfile;
import io.sampo.cluster.api.requests.RequestProfiler;
import io.sampo.cluster.api.requests.ResponseMetricsRecorder;
import io.sampo.cluster.api.settings.ServiceKeys;
import io.sampo.cluster.socket.OpenConnection;
import io.sampo.cluster.socket.ResponseMemoryReleaser;
import io.sampo.http.error.ErrorResponse;
import io.sampo.http.error.RequestError;
import io.sampo.http.error.RequestErrorException;
import io.sampo.http.json.JsonFragmentWriter;
import io.sampo.http.json.JsonValueWriter;
import io.sampo.http.routes.MultipartUpload;
import io.sampo.http.routes.ParsedRequestUri;
import io.sampo.http.routes.RestCall;
import io.sampo.http.routes.RestResponse;
import io.sampo.http.routes.Route;
import io.sampo.http.routes.Router;
import io.sampo.runtime.Futures;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.HardwareUsageCounter;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/**
 * Handles an HTTP request: routing, authentication, reading the body, calling the endpoint and
 * building the response. It confirms the request's {@link Grant} on the way. Thread-safe.
 */
final class RequestHandler {
  /** The lowest HTTP status that counts as a failure. */
  private static final int FIRST_FAILURE = 400;

  private final RestSettings settings;
  private final Cors cors;
  private final ResponseBuilder responses;
  private final Router router;
  private final Optional<StaticAssetResponder> files;
  private final ResponseMetricsRecorder recorder;
  private final RequestBodyReader bodies;
  private final ActorSystem<?> system;
  private final RequestPlaces places;

  RequestHandler(
      RestSettings settings,
      Router router,
      Optional<StaticAssetResponder> files,
      ResponseMetricsRecorder recorder,
      RequestBodyReader bodies,
      ActorSystem<?> system) {
    this.settings = settings;
    this.cors = new Cors(settings.config().get(ServiceKeys.ENABLE_CORS));
    this.responses = new ResponseBuilder(settings.nanoClock(), null, null);
    this.router = router;
    this.files = files;
    this.recorder = recorder;
    this.bodies = bodies;
    this.system = system;
    this.places = new RequestPlaces(settings.maxRequests());
  }

  CompletionStage<HttpResponse> handle(HttpRequest request, OpenConnection connection) {
    long start = settings.nanoClock().getAsLong();
    var target = ParsedRequestUri.parse(rawTarget(request));
    boolean isFile = files.isPresent() && StaticAssetResponder.handles(request, target.segments());
    var match = router.find(request.method().name(), target.segments());
    var name =
        match
            .map(found -> found.route().name())
            .orElseGet(() -> request.method().name() + " unknown");
    boolean isOpen =
        match.filter(found -> found.route().access() == RequiredAccess.OPEN).isPresent();
    var refusal =
        settings.clientSecurity().keyless().refusal(clientOf(request), headersOf(request), isOpen);
    if (refusal.isPresent()) {
      var audit = beginAudit(request, name, new AuthResult.Rejected(refusal.get()));
      return finish(
          request,
          name,
          null,
          audit,
          ResponseBuilder.plain(StatusCodes.FORBIDDEN, refusal.get()),
          start);
    }
    if (isFile) {
      return discardUnadmitted(request)
          .thenCompose(_ -> files.orElseThrow().respond(request, target.segments()))
          .thenApply(response -> ResponseBuilder.framedFor(request, response));
    }
    if (match.isEmpty() && cors.isPreflight(request)) {
      return done(
          request, name, null, beginAudit(request, name, null), HttpResponse.create(), start);
    }
    if (isOpen) {
      return respond(
          new AuthenticatedRequest(
              request,
              connection,
              target,
              match.orElseThrow(),
              Grant.OPEN,
              null,
              reservation(),
              RequestAudit.NONE,
              null),
          start);
    }
    return authenticate(request)
        .thenCompose(result -> {
          var audit = beginAudit(request, name, result);
          if (result instanceof AuthResult.Authenticated(var rights, var subject)
              && match.isPresent()) {
            var usage = settings.clientSecurity().newAccount();
            var memory = reservation();
            var inference =
                InferenceContext.of(
                    subject,
                    request.getHeaders(),
                    HttpHeader::lowercaseName,
                    HttpHeader::value,
                    memory);
            return respond(
                new AuthenticatedRequest(
                    request,
                    connection,
                    target,
                    match.get(),
                    grant(request, rights),
                    usage,
                    memory,
                    audit,
                    inference),
                start);
          }
          return done(request, name, null, audit, earlyError(request, result, start), start);
        });
  }

  /** Returns the response to a request that failed authentication or has no route. */
  private HttpResponse earlyError(HttpRequest request, AuthResult result, long start) {
    return switch (result) {
      case AuthResult.Unauthenticated(var text) ->
          ResponseBuilder.plain(StatusCodes.UNAUTHORIZED, text);
      case AuthResult.Rejected(var text) -> ResponseBuilder.plain(StatusCodes.FORBIDDEN, text);
      case AuthResult.LookupFailed(var failure) ->
          responses.error(request, ErrorResponse.of(failure), start);
      case AuthResult.Authenticated _ -> HttpResponse.create().withStatus(StatusCodes.NOT_FOUND);
    };
  }

  /** An authenticated request with its route and memory reservation. */
  private record AuthenticatedRequest(
      HttpRequest request,
      OpenConnection connection,
      ParsedRequestUri target,
      Route.Match match,
      Grant grant,
      @Nullable HardwareUsageCounter usage,
      Reservation memory,
      RequestAudit audit,
      @Nullable InferenceContext inference) {
    @Nullable String collection() {
      return match.variables().get("collection_name");
    }

    Rights rights() {
      return grant.rights();
    }

    private @Nullable String header(String name) {
      return request.getHeader(name).map(HttpHeader::value).orElse(null);
    }

    CompletionStage<RestResponse> answer(
        byte[] body, MultipartUpload upload, ProfileStep step, Place place) {
      var context =
          new RequestContext(
              rights(), RequestHeaders.of(this::header), memory, usage, step, inference, place);
      return match
          .route()
          .endpoint()
          .handle(
              new RestCall(
                  match.variables(),
                  target.query(),
                  HeaderValue.contentTypeOf(request).type(),
                  body,
                  upload,
                  audit,
                  grant,
                  clientOf(request),
                  context));
    }
  }

  private CompletionStage<HttpResponse> respond(AuthenticatedRequest call, long start) {
    var request = call.request();
    var route = call.match().route();
    var rejection = call.rights().rejection(route.access(), call.collection());
    if (rejection.isPresent()) {
      var failure = RejectedException.forbidden(rejection.get());
      return done(
          request,
          route.name(),
          call.collection(),
          call.audit(),
          error(call, failure, start),
          start);
    }
    var built =
        serve(call)
            .thenApply(reply ->
                new ResponseBuilder(settings.nanoClock(), call.usage(), call.inference())
                    .success(request, reply, start));
    return (route.returnsData() ? call.grant().confirmAfter(built) : built)
        .exceptionally(failure -> {
          var _ = built.thenAccept(this::abandon);
          return error(call, failure, start);
        })
        .thenApply(response -> guarded(releasing(response, call.memory()), call.grant()))
        .thenApply(response -> ResponseBuilder.framedFor(request, response))
        .thenApply(response -> {
          record(route.name(), call.collection(), response, start);
          call.audit().finish(call.collection(), response.status().intValue());
          return cors.allow(request, response);
        });
  }

  private HttpResponse error(AuthenticatedRequest call, Throwable failure, long start) {
    call.audit().fail(failure);
    if (Futures.cause(failure) instanceof AccessLostException lost) {
      return ResponseBuilder.plain(
          lost.isForbidden() ? StatusCodes.FORBIDDEN : StatusCodes.UNAUTHORIZED,
          String.valueOf(lost.getMessage()));
    }
    var explained = RequestBodyReader.namingUnknownEncoding(call.request(), failure);
    return responses.error(call.request(), ErrorResponse.of(explained), start);
  }

  /** Closes the stream of a response that is not sent, which deletes a temporary snapshot. */
  private void abandon(HttpResponse response) {
    if (!response.entity().isStrict()) {
      response.entity().getDataBytes().runWith(Sink.cancelled(), system);
    }
  }

  /** Makes a streamed response break off once its grant is no longer valid. */
  private static HttpResponse guarded(HttpResponse response, Grant grant) {
    var entity = response.entity();
    if (entity.isStrict() || grant.equals(Grant.OPEN)) {
      return response;
    }
    var parts = entity.getDataBytes().mapAsync(1, grant::pass);
    var length = entity.getContentLengthOption();
    return response.withEntity(
        length.isPresent()
            ? HttpEntities.create(entity.getContentType(), length.getAsLong(), parts)
            : HttpEntities.createChunked(entity.getContentType(), parts));
  }

  /** Sends an early response, such as an authentication error, and discards the request body. */
  private CompletionStage<HttpResponse> done(
      HttpRequest request,
      String endpoint,
      @Nullable String collection,
      RequestAudit audit,
      HttpResponse reply,
      long start) {
    return finish(request, endpoint, collection, audit, cors.allow(request, reply), start);
  }

  /** Sends an early response as it is, without CORS headers. */
  private CompletionStage<HttpResponse> finish(
      HttpRequest request,
      String endpoint,
      @Nullable String collection,
      RequestAudit audit,
      HttpResponse response,
      long start) {
    record(endpoint, collection, response, start);
    audit.finish(collection, response.status().intValue());
    return discardUnadmitted(request).thenApply(_ -> response);
  }

  private CompletionStage<AuthResult> authenticate(HttpRequest request) {
    return settings
        .clientSecurity()
        .authenticate(
            request.getHeader("api-key").map(HttpHeader::value),
            request.getHeader("authorization").map(HttpHeader::value));
  }

  private Grant grant(HttpRequest request, Rights rights) {
    return settings
        .clientSecurity()
        .grant(
            rights,
            request.getHeader("api-key").map(HttpHeader::value),
            request.getHeader("authorization").map(HttpHeader::value),
            settings.nanoClock());
  }

  private RequestAudit beginAudit(
      HttpRequest request, String endpoint, @Nullable AuthResult result) {
    return RequestAudit.begin(
        settings.clientSecurity(),
        result,
        () ->
            new AuditEvent.Request(
                endpoint,
                rawTarget(request).split("\\?", 2)[0],
                Optional.of(clientOf(request)),
                headersOf(request)));
  }

  private void record(
      String endpoint, @Nullable String collection, HttpResponse response, long start) {
    long nanos = settings.nanoClock().getAsLong() - start;
    int status = response.status().intValue();
    recorder.record(endpoint, status, nanos, status < FIRST_FAILURE, collection);
  }

  private CompletionStage<RestResponse> serve(AuthenticatedRequest call) {
    var route = call.match().route();
    Place place;
    try {
      place =
          route.access() == RequiredAccess.OPEN
              ? Place.NONE
              : places.take(Holder.of(call.grant(), call.collection()));
    } catch (TooBusyException e) {
      return reject(call, e);
    }
    CompletionStage<RestResponse> response;
    try {
      response =
          switch (route.body()) {
            case IGNORED -> bare(call, place);
            case WHOLE -> withBody(call, place);
            case STREAMED -> withForm(call, place);
          };
    } catch (RuntimeException e) {
      response = fail(e);
    }
    // Only a place protects a connection, so that the protected ones cannot fill the port.
    return place.equals(Place.NONE)
        ? response
        : call.connection().keepFor(response).whenComplete((_, _) -> place.close());
  }

  private CompletionStage<RestResponse> bare(AuthenticatedRequest call, Place place) {
    var request = call.request();
    if (call.match().route().access() != RequiredAccess.OPEN) {
      return bodies
          .discard(request, call.memory())
          .thenCompose(_ -> call.grant().confirm())
          .thenCompose(_ -> profiled(call, new byte[0], place));
    }
    var discarded = discardUnadmitted(request);
    return request.entity().getContentLengthOption().orElse(0)
            > RequiredAccess.MAX_OPEN_REQUEST_BYTES
        ? discarded.thenCompose(
            _ -> fail(new RequestErrorException(new RequestError.BodyWithoutKey())))
        : call.answer(new byte[0], MultipartUpload.NONE, ProfileStep.NONE, place);
  }

  private CompletionStage<RestResponse> withForm(AuthenticatedRequest call, Place place) {
    var request = call.request();
    var contentType = HeaderValue.contentTypeOf(request);
    if (!contentType.type().startsWith("multipart/")) {
      return bare(call, place);
    }
    var boundary = contentType.parameters().getOrDefault("boundary", "");
    if (boundary.isEmpty()) {
      return reject(call, FormFieldReader.fault("has no boundary in its Content-Type header"));
    }
    var upload =
        new StreamingMultipartUpload(
            request, boundary, settings.keepAlive(), Materializer.matFromSystem(system));
    return once(
        call.memory()
            .growAsync(bodies.chunkAllowance(request))
            .thenCompose(_ -> call.grant().confirm()),
        call,
        () -> call.answer(new byte[0], upload, ProfileStep.NONE, place));
  }

  private CompletionStage<RestResponse> withBody(AuthenticatedRequest call, Place place) {
    return once(
        bodies.admit(call.request(), call.memory()),
        call,
        () -> {
          var body =
              bodies
                  .collect(call.request(), call.memory())
                  .thenCompose(bytes -> call.grant().confirm().thenApply(_ -> bytes));
          // Without an explicit executor, a Scala-backed stage would use the JVM's common pool.
          return RequestBodyReader.isSmall(call.request())
              ? body.thenCompose(bytes -> profiled(call, bytes, place))
              : body.thenComposeAsync(
                  bytes -> profiled(call, bytes, place), system.executionContext());
        });
  }

  /** Calls the endpoint, and records the profile of the call. */
  private CompletionStage<RestResponse> profiled(
      AuthenticatedRequest call, byte[] body, Place place) {
    var clock = settings.nanoClock();
    long start = clock.getAsLong();
    var explain =
        call.target().query().getOrDefault("explain", call.header(RequestProfiler.EXPLAIN_HEADER));
    var profile =
        recorder
            .profiler()
            .begin(
                call.match().route().name(),
                call.collection(),
                call.rights(),
                explain,
                call::header);
    var response =
        call.answer(body, MultipartUpload.NONE, profile.root(), place)
            .whenComplete((_, failure) ->
                profile.finish(
                    clock.getAsLong() - start, failure, body, JsonRequestLogAbbreviator::of));
    return profile.isExplained()
        ? response.thenApply(result -> explain(result, profile))
        : response;
  }

  /** Adds the profile to the envelope, after the last page of the result. */
  private static RestResponse explain(RestResponse response, RequestProfile profile) {
    JsonValueWriter field =
        out -> {
          out.writeFieldName("explain");
          ProfileWriter.write(profile.snapshot(), out);
        };
    if (response instanceof RestResponse.Pages(var first, var memory, var missing)) {
      return new RestResponse.Pages(first.then(JsonFragmentWriter.of(field)), memory, missing);
    }
    return response instanceof RestResponse.Result(var result)
        ? new RestResponse.Result(out -> {
          result.write(out);
          field.write(out);
        })
        : response;
  }

  /**
   * Runs {@code work} when {@code admitted} completes, which reserves the request's memory. If that
   * fails, discards the request body and returns the failure.
   */
  private CompletionStage<RestResponse> once(
      CompletableFuture<?> admitted,
      AuthenticatedRequest call,
      Supplier<CompletionStage<RestResponse>> work) {
    Executor executor = admitted.isDone() ? Runnable::run : system.executionContext();
    return admitted
        .handleAsync((_, failure) -> failure == null ? work.get() : reject(call, failure), executor)
        .thenCompose(response -> response);
  }

  private static CompletionStage<RestResponse> fail(Throwable failure) {
    return CompletableFuture.failedFuture(failure);
  }

  private CompletionStage<RestResponse> reject(AuthenticatedRequest call, Throwable failure) {
    return bodies.discard(call.request(), call.memory()).thenCompose(_ -> fail(failure));
  }

  /**
   * Discards the body of an unauthorized request. A chunked body is not read at all, because
   * buffering it would let an unauthorized client use the memory budget.
   */
  private CompletionStage<?> discardUnadmitted(HttpRequest request) {
    return request.entity().isChunked()
        ? CompletableFuture.completedFuture(null)
        : bodies.discard(request, Reservation.UNLIMITED);
  }

  private Reservation reservation() {
    return settings.memory().open(MemoryBudget.Use.REQUEST);
  }

  /** Wraps the response so that the request's memory is released once it has been sent. */
  private static HttpResponse releasing(HttpResponse response, Reservation memory) {
    var entity = response.entity();
    if (entity.isChunked()) {
      return response.transformEntityDataBytes(ResponseMemoryReleaser.streaming(memory));
    }
    if (entity instanceof HttpEntity.Strict strict
        && strict.getData().length() > ResponseMemoryReleaser.MAX_UNTRACKED_BYTES) {
      var body = strict.getData();
      return response.withEntity(
          HttpEntities.create(
              entity.getContentType(),
              body.length(),
              ResponseMemoryReleaser.sending(body, memory)));
    }
    memory.close();
    return response;
  }

  /** Returns the raw request target. Pekko's parsed URI is already decoded and normalized. */
  private static String rawTarget(HttpRequest request) {
    return request
        .getHeader(RawRequestURI.class)
        .map(RawRequestURI::uri)
        .orElseGet(() -> request.getUri().toString());
  }
}
