package io.sampo.http;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.access.Rights;
import io.sampo.cluster.access.Verdict;
import io.sampo.cluster.response.ResponseMemory;
import io.sampo.cluster.telemetry.ResponseRecorder;
import io.sampo.http.error.ErrorAnswer;
import io.sampo.http.error.RequestFault;
import io.sampo.http.error.RequestFaultException;
import io.sampo.http.routes.Answer;
import io.sampo.http.routes.Call;
import io.sampo.http.routes.Route;
import io.sampo.http.routes.Router;
import io.sampo.http.routes.Target;
import io.sampo.http.routes.Upload;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.model.UsageAccount;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.Materializer;
import org.jspecify.annotations.Nullable;

/**
 * Handles an HTTP request: routing, authentication, reading the body, calling the endpoint and
 * building the response. Thread-safe.
 */
final class RequestHandler {
  /** The lowest HTTP status that counts as a failure. */
  private static final int FIRST_FAILURE = 400;

  private final RestSettings settings;
  private final Cors cors;
  private final Responses answers;
  private final Router router;
  private final ResponseRecorder recorder;
  private final BodyCollector bodies;
  private final ActorSystem<?> system;
  private final AtomicInteger inFlight = new AtomicInteger();

  RequestHandler(
      RestSettings settings,
      Router router,
      ResponseRecorder recorder,
      BodyCollector bodies,
      ActorSystem<?> system) {
    this.settings = settings;
    this.cors = new Cors(settings.cors());
    this.answers = new Responses(settings.nanoClock(), null);
    this.router = router;
    this.recorder = recorder;
    this.bodies = bodies;
    this.system = system;
  }

  CompletionStage<HttpResponse> handle(HttpRequest request) {
    long start = settings.nanoClock().getAsLong();
    var target = Target.parse(rawTarget(request));
    var match = router.find(request.method().name(), target.segments());
    var name = match.map(found -> found.route().name());
    if (match.isEmpty() && cors.isPreflight(request)) {
      return done(request, name, HttpResponse.create(), start);
    }
    if (match.filter(found -> found.route().access() == Access.OPEN).isPresent()) {
      return answer(
          new Asked(request, target, match.get(), Rights.ALL, null, reservation()), start);
    }
    return judge(request)
        .thenCompose(
            verdict ->
                switch (verdict) {
                  case Verdict.Unknown(var text) ->
                      done(request, name, Responses.plain(StatusCodes.UNAUTHORIZED, text), start);
                  case Verdict.Rejected(var text) ->
                      done(request, name, Responses.plain(StatusCodes.FORBIDDEN, text), start);
                  case Verdict.LookupFailed(var failure) ->
                      done(
                          request,
                          name,
                          answers.error(request, ErrorAnswer.of(failure), start),
                          start);
                  case Verdict.Admitted(var rights) ->
                      match
                          .map(
                              found ->
                                  answer(
                                      new Asked(
                                          request,
                                          target,
                                          found,
                                          rights,
                                          settings.entrance().newAccount(),
                                          reservation()),
                                      start))
                          .orElseGet(
                              () ->
                                  done(
                                      request,
                                      name,
                                      HttpResponse.create().withStatus(StatusCodes.NOT_FOUND),
                                      start));
                });
  }

  /** An authenticated request with its route and memory reservation. */
  private record Asked(
      HttpRequest request,
      Target target,
      Route.Match match,
      Rights rights,
      @Nullable UsageAccount usage,
      Reservation memory) {
    @Nullable String collection() {
      return match.variables().get("collection_name");
    }

    CompletionStage<Answer> answer(byte[] body, Upload upload) {
      var given = request.entity().getContentType();
      var contentType =
          given.equals(ContentTypes.NO_CONTENT_TYPE) ? "" : given.mediaType().toString();
      var affinity =
          request.getHeader(ReadOptions.AFFINITY_HEADER).map(HttpHeader::value).orElse(null);
      return match
          .route()
          .endpoint()
          .answer(
              new Call(
                  match.variables(),
                  target.query(),
                  contentType,
                  rights,
                  affinity,
                  body,
                  upload,
                  usage,
                  memory));
    }
  }

  private CompletionStage<HttpResponse> answer(Asked asked, long start) {
    var request = asked.request();
    var route = asked.match().route();
    var refusal = asked.rights().refusal(route.access(), asked.collection());
    if (refusal.isPresent()) {
      var fault = ErrorAnswer.of(new Refusal.Forbidden(refusal.get()));
      return done(
          request,
          Optional.of(route.name()),
          asked.collection(),
          answers.error(request, fault, start),
          start);
    }
    return serve(asked)
        .thenApply(
            answer ->
                new Responses(settings.nanoClock(), asked.usage()).success(request, answer, start))
        .exceptionally(failure -> answers.error(request, ErrorAnswer.of(failure), start))
        .thenApply(response -> Responses.framedFor(request, releasing(response, asked.memory())))
        .thenApply(
            response -> {
              record(route.name(), asked.collection(), response, start);
              if (route.access() != Access.OPEN) {
                audit(request, route.name(), asked.collection(), response);
              }
              return cors.allow(request, response);
            });
  }

  /** Completes a request with a response that does not depend on its body. */
  private CompletionStage<HttpResponse> done(
      HttpRequest request, Optional<String> route, HttpResponse answer, long start) {
    return done(request, route, null, answer, start);
  }

  private CompletionStage<HttpResponse> done(
      HttpRequest request,
      Optional<String> route,
      @Nullable String collection,
      HttpResponse answer,
      long start) {
    var response = cors.allow(request, answer);
    var endpoint = route.orElse(request.method().name() + " unknown");
    record(endpoint, collection, response, start);
    audit(request, endpoint, collection, response);
    return discardUnadmitted(request).thenApply(_ -> response);
  }

  private CompletionStage<Verdict> judge(HttpRequest request) {
    return settings
        .entrance()
        .judge(
            request.getHeader("api-key").map(HttpHeader::value),
            request.getHeader("authorization").map(HttpHeader::value));
  }

  private void audit(
      HttpRequest request, String endpoint, @Nullable String collection, HttpResponse response) {
    var audit = settings.entrance().audit();
    if (audit.isKept()) {
      audit.record(
          endpoint,
          collection,
          response.status().intValue(),
          request.getAttribute(AttributeKeys.remoteAddress).flatMap(RemoteAddress::getAddress),
          name -> request.getHeader(name).map(HttpHeader::value));
    }
  }

  private void record(
      String endpoint, @Nullable String collection, HttpResponse response, long start) {
    long nanos = settings.nanoClock().getAsLong() - start;
    int status = response.status().intValue();
    recorder.record(endpoint, status, nanos, status < FIRST_FAILURE, collection);
  }

  private CompletionStage<Answer> serve(Asked asked) {
    if (inFlight.incrementAndGet() > settings.maxRequests()) {
      inFlight.decrementAndGet();
      return refuse(asked, new RequestFaultException(new RequestFault.TooBusy("requests")));
    }
    CompletionStage<Answer> answer;
    try {
      answer =
          switch (asked.match().route().body()) {
            case IGNORED -> bare(asked);
            case WHOLE -> withBody(asked);
            case STREAMED -> withForm(asked);
          };
    } catch (RuntimeException e) {
      answer = fail(e);
    }
    return answer.whenComplete((_, _) -> inFlight.decrementAndGet());
  }

  private CompletionStage<Answer> bare(Asked asked) {
    var request = asked.request();
    if (asked.match().route().access() != Access.OPEN) {
      return bodies
          .discard(request, asked.memory())
          .thenCompose(_ -> asked.answer(new byte[0], Upload.NONE));
    }
    var discarded = discardUnadmitted(request);
    return request.entity().getContentLengthOption().orElse(0) > Access.MAX_OPEN_REQUEST_BYTES
        ? discarded.thenCompose(
            _ -> fail(new RequestFaultException(new RequestFault.BodyWithoutKey())))
        : asked.answer(new byte[0], Upload.NONE);
  }

  private CompletionStage<Answer> withForm(Asked asked) {
    var request = asked.request();
    if (!request.entity().getContentType().mediaType().isMultipart()) {
      return bare(asked);
    }
    var upload = new FormUpload(request, settings.keepAlive(), Materializer.matFromSystem(system));
    return once(
        asked.memory().growAsync(bodies.chunkAllowance(request)),
        asked,
        () -> asked.answer(new byte[0], upload));
  }

  private CompletionStage<Answer> withBody(Asked asked) {
    return once(
        bodies.admit(asked.request(), asked.memory()),
        asked,
        () ->
            bodies
                .collect(asked.request(), asked.memory())
                .thenComposeAsync(
                    body -> asked.answer(body, Upload.NONE),
                    // Without an explicit executor, a Scala-backed stage would use the JVM's common
                    // pool.
                    system.executionContext()));
  }

  /** Runs {@code work} when the request has been admitted, or else drops its body and fails. */
  private CompletionStage<Answer> once(
      CompletableFuture<Void> admitted, Asked asked, Supplier<CompletionStage<Answer>> work) {
    Executor executor = admitted.isDone() ? Runnable::run : system.executionContext();
    return admitted
        .handleAsync(
            (_, failure) -> failure == null ? work.get() : refuse(asked, failure), executor)
        .thenCompose(answer -> answer);
  }

  private static CompletionStage<Answer> fail(Throwable failure) {
    return CompletableFuture.failedFuture(failure);
  }

  private CompletionStage<Answer> refuse(Asked asked, Throwable failure) {
    return bodies.discard(asked.request(), asked.memory()).thenCompose(_ -> fail(failure));
  }

  /**
   * Discards the body of an unauthorized request. Such a client gets no memory budget, so a chunked
   * body is not read.
   */
  private CompletionStage<?> discardUnadmitted(HttpRequest request) {
    return request.entity().isChunked()
        ? CompletableFuture.completedFuture(null)
        : bodies.discard(request, Reservation.UNLIMITED);
  }

  private Reservation reservation() {
    return settings.memory().open(MemoryBudget.Use.REQUEST);
  }

  /** Wraps the response so that the request's reservation is closed once it has been sent. */
  private static HttpResponse releasing(HttpResponse response, Reservation memory) {
    var entity = response.entity();
    if (entity.isChunked()) {
      return response.transformEntityDataBytes(ResponseMemory.streaming(memory));
    }
    if (entity instanceof HttpEntity.Strict strict
        && strict.getData().length() > ResponseMemory.MAX_UNTRACKED_BYTES) {
      var body = strict.getData();
      return response.withEntity(
          HttpEntities.create(
              entity.getContentType(), body.length(), ResponseMemory.sending(body, memory)));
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
