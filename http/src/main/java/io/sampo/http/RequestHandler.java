package io.sampo.http;

import static io.sampo.cluster.socket.Requests.clientOf;
import static io.sampo.cluster.socket.Requests.headersOf;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.sampo.cluster.api.access.AccessLostException;
import io.sampo.cluster.api.access.AuditEvent;
import io.sampo.cluster.api.access.AuthResult;
import io.sampo.cluster.api.access.ClientSecuritySettings;
import io.sampo.cluster.api.access.Grant;
import io.sampo.cluster.api.access.RequestAudit;
import io.sampo.cluster.api.access.RequiredAccess;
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
import io.sampo.cluster.socket.Requests;
import io.sampo.cluster.socket.ResponseMemoryReleaser;
import io.sampo.http.error.ErrorResponse;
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
import java.util.Map;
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
  private final ClientSecuritySettings security;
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
    this.security = settings.clientSecurity();
    this.responses = new ResponseBuilder(settings.nanoClock(), null, null);
    this.router = router;
    this.files = files;
    this.recorder = recorder;
    this.bodies = bodies;
    this.system = system;
    this.places = new RequestPlaces(settings.maxRequests());
  }

  CompletionStage<HttpResponse> handle(HttpRequest request, OpenConnection connection) {
    return new Exchange(request, connection).respond();
  }

  /** A request until it is routed and authenticated, and the responses that end it before that. */
  private final class Exchange {
    private final long start = settings.nanoClock().getAsLong();
    private final HttpRequest request;
    private final OpenConnection connection;
    private final ParsedRequestUri target;
    private final Optional<Route.Match> match;

    /** The name under which the metrics and the audit log know the request. */
    private final String endpoint;

    Exchange(HttpRequest request, OpenConnection connection) {
      this.request = request;
      this.connection = connection;
      var method = request.method().name();
      target = ParsedRequestUri.parse(rawTarget(request));
      match = router.find(method, target.segments());
      endpoint = match.map(found -> found.route().name()).orElseGet(() -> method + " unknown");
    }

    CompletionStage<HttpResponse> respond() {
      boolean isOpen =
          match.filter(found -> found.route().access() == RequiredAccess.OPEN).isPresent();
      var refusal = security.keyless().refusal(clientOf(request), headersOf(request), isOpen);
      if (refusal.isPresent()) {
        var result = new AuthResult.Rejected(refusal.get());
        return sendEarly(null, beginAudit(result), earlyError(result)); // without CORS headers
      }

      if (files.isPresent() && StaticAssetResponder.handles(request, target.segments())) {
        return bodies
            .discardUnadmitted(request)
            .thenCompose(_ -> files.orElseThrow().respond(request, target.segments()))
            .thenApply(response -> ResponseBuilder.framedFor(request, response));
      }
      if (match.isEmpty() && cors.isPreflight(request)) {
        return sendEarly(null, beginAudit(null), cors.allow(request, HttpResponse.create()));
      }
      if (isOpen) {
        return new EndpointCall(this, Grant.OPEN, RequestAudit.NONE, null).respond();
      }

      return security
          .authenticate(headersOf(request))
          .thenCompose(result -> {
            var audit = beginAudit(result);
            if (result instanceof AuthResult.Authenticated(var rights, var subject)
                && match.isPresent()) {
              var grant = security.grant(rights, headersOf(request), settings.nanoClock());
              return new EndpointCall(this, grant, audit, subject).respond();
            }
            return sendEarly(null, audit, cors.allow(request, earlyError(result)));
          });
    }

    /** Returns the response to a request that failed authentication or has no route. */
    private HttpResponse earlyError(AuthResult result) {
      return switch (result) {
        case AuthResult.Unauthenticated(var text) ->
            ResponseBuilder.plain(StatusCodes.UNAUTHORIZED, text);
        case AuthResult.Rejected(var text) -> ResponseBuilder.plain(StatusCodes.FORBIDDEN, text);
        case AuthResult.LookupFailed(var failure) ->
            responses.error(request, ErrorResponse.of(failure), start);
        case AuthResult.Authenticated _ -> HttpResponse.create().withStatus(StatusCodes.NOT_FOUND);
      };
    }

    private RequestAudit beginAudit(@Nullable AuthResult result) {
      return RequestAudit.begin(
          security,
          result,
          () ->
              new AuditEvent.Request(
                  endpoint,
                  rawTarget(request).split("\\?", 2)[0],
                  Optional.of(clientOf(request)),
                  headersOf(request)));
    }

    /** Sends an early response, such as an authentication error, and discards the request body. */
    CompletionStage<HttpResponse> sendEarly(
        @Nullable String collection, RequestAudit audit, HttpResponse response) {
      record(collection, audit, response);
      return bodies.discardUnadmitted(request).thenApply(_ -> response);
    }

    void record(@Nullable String collection, RequestAudit audit, HttpResponse response) {
      long nanos = settings.nanoClock().getAsLong() - start;
      int status = response.status().intValue();
      recorder.record(endpoint, status, nanos, status < FIRST_FAILURE, collection);
      audit.finish(collection, status);
    }
  }

  /** An authenticated request that has a route, from the check of its rights to its response. */
  private final class EndpointCall {
    private final Exchange exchange;
    private final HttpRequest request;
    private final Route route;
    private final Map<String, String> variables;
    private final @Nullable String collection;
    private final Grant grant;
    private final RequestAudit audit;
    private final Reservation memory = settings.memory().open(MemoryBudget.Use.REQUEST);
    private final @Nullable HardwareUsageCounter usage = security.newAccount();
    private final InferenceContext inference;

    /** {@code subject} is the {@code sub} claim of the client's token. */
    EndpointCall(Exchange exchange, Grant grant, RequestAudit audit, @Nullable String subject) {
      this.exchange = exchange;
      this.grant = grant;
      this.audit = audit;
      request = exchange.request;
      route = exchange.match.orElseThrow().route();
      variables = exchange.match.orElseThrow().variables();
      collection = variables.get("collection_name");
      inference =
          InferenceContext.of(
              subject, request.getHeaders(), HttpHeader::lowercaseName, HttpHeader::value, memory);
    }

    CompletionStage<HttpResponse> respond() {
      var rejection = grant.rights().rejection(route.access(), collection);
      if (rejection.isPresent()) {
        var response = error(RejectedException.forbidden(rejection.get()));
        return exchange.sendEarly(collection, audit, cors.allow(request, response));
      }

      var builder = new ResponseBuilder(settings.nanoClock(), usage, inference);
      var built = serve().thenApply(reply -> builder.success(request, reply, exchange.start));
      return (route.returnsData() ? grant.confirmAfter(built) : built)
          .exceptionally(failure -> {
            var _ = built.thenAccept(RequestHandler.this::abandon);
            return error(failure);
          })
          .thenApply(response -> guarded(releasing(response, memory), grant))
          .thenApply(response -> ResponseBuilder.framedFor(request, response))
          .thenApply(response -> {
            exchange.record(collection, audit, response);
            return cors.allow(request, response);
          });
    }

    private HttpResponse error(Throwable failure) {
      audit.fail(failure);
      if (Futures.cause(failure) instanceof AccessLostException lost) {
        return ResponseBuilder.plain(
            lost.isForbidden() ? StatusCodes.FORBIDDEN : StatusCodes.UNAUTHORIZED,
            String.valueOf(lost.getMessage()));
      }
      var explained = RequestBodyReader.namingUnknownEncoding(request, failure);
      return responses.error(request, ErrorResponse.of(explained), exchange.start);
    }

    private CompletionStage<RestResponse> serve() {
      Place place;
      try {
        place =
            route.access() == RequiredAccess.OPEN
                ? Place.NONE
                : places.take(Holder.of(grant, collection));
      } catch (TooBusyException e) {
        return reject(e);
      }

      CompletionStage<RestResponse> response;
      try {
        response =
            switch (route.body()) {
              case IGNORED -> bare(place);
              case WHOLE -> withBody(place);
              case STREAMED -> withForm(place);
            };
      } catch (RuntimeException e) {
        response = failedFuture(e);
      }
      // Only a place protects a connection, so that the protected ones cannot fill the port.
      return place.equals(Place.NONE)
          ? response
          : exchange.connection.keepFor(response).whenComplete((_, _) -> place.close());
    }

    private CompletionStage<RestResponse> bare(Place place) {
      if (route.access() != RequiredAccess.OPEN) {
        return bodies
            .discard(request, memory)
            .thenCompose(_ -> grant.confirm())
            .thenCompose(_ -> profiled(new byte[0], place));
      }

      var discarded = bodies.discardUnadmitted(request);
      return request.entity().getContentLengthOption().orElse(0)
              > RequiredAccess.MAX_OPEN_REQUEST_BYTES
          ? discarded.thenCompose(_ -> failedFuture(RequestErrorException.bodyWithoutKey()))
          : answer(new byte[0], MultipartUpload.NONE, ProfileStep.NONE, place);
    }

    private CompletionStage<RestResponse> withForm(Place place) {
      var contentType = HeaderValue.contentTypeOf(request);
      if (!contentType.type().startsWith("multipart/")) {
        return bare(place);
      }
      var boundary = contentType.parameters().getOrDefault("boundary", "");
      if (boundary.isEmpty()) {
        return reject(FormFieldReader.fault("has no boundary in its Content-Type header"));
      }

      var upload =
          new StreamingMultipartUpload(
              request, boundary, settings.keepAlive(), Materializer.matFromSystem(system));
      return once(
          memory.growAsync(bodies.chunkAllowance(request)).thenCompose(_ -> grant.confirm()),
          () -> answer(new byte[0], upload, ProfileStep.NONE, place));
    }

    private CompletionStage<RestResponse> withBody(Place place) {
      return once(
          bodies.admit(request, memory),
          () -> {
            var body =
                bodies
                    .collect(request, memory)
                    .thenCompose(bytes -> grant.confirm().thenApply(_ -> bytes));
            // Without an explicit executor, a Scala-backed stage would use the JVM's common pool.
            return RequestBodyReader.isSmall(request)
                ? body.thenCompose(bytes -> profiled(bytes, place))
                : body.thenComposeAsync(bytes -> profiled(bytes, place), system.executionContext());
          });
    }

    /** Calls the endpoint, and records the profile of the call. */
    private CompletionStage<RestResponse> profiled(byte[] body, Place place) {
      var clock = settings.nanoClock();
      long start = clock.getAsLong();
      var explain =
          exchange.target.query().getOrDefault("explain", header(RequestProfiler.EXPLAIN_HEADER));
      var profile =
          recorder
              .profiler()
              .begin(route.name(), collection, grant.rights(), explain, this::header);

      var response =
          answer(body, MultipartUpload.NONE, profile.root(), place)
              .whenComplete((_, failure) ->
                  profile.finish(
                      clock.getAsLong() - start, failure, body, JsonRequestLogAbbreviator::of));
      return profile.isExplained()
          ? response.thenApply(result -> explain(result, profile))
          : response;
    }

    private CompletionStage<RestResponse> answer(
        byte[] body, MultipartUpload upload, ProfileStep step, Place place) {
      var headers = RequestHeaders.of(this::header);
      var call =
          new RestCall(
              variables,
              exchange.target.query(),
              HeaderValue.contentTypeOf(request).type(),
              body,
              upload,
              audit,
              grant,
              clientOf(request),
              new RequestContext(grant.rights(), headers, memory, usage, step, inference, place));
      return route.endpoint().handle(call);
    }

    private @Nullable String header(String name) {
      return Requests.header(request, name).orElse(null);
    }

    /**
     * Runs {@code work} when {@code admitted} completes, which reserves the request's memory. If
     * that fails, discards the request body and returns the failure.
     */
    private CompletionStage<RestResponse> once(
        CompletableFuture<?> admitted, Supplier<CompletionStage<RestResponse>> work) {
      Executor executor = admitted.isDone() ? Runnable::run : system.executionContext();
      return admitted
          .handleAsync((_, failure) -> failure == null ? work.get() : reject(failure), executor)
          .thenCompose(response -> response);
    }

    private CompletionStage<RestResponse> reject(Throwable failure) {
      return bodies.discard(request, memory).thenCompose(_ -> failedFuture(failure));
    }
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
