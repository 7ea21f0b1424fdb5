package io.sampo.http;

import io.sampo.cluster.access.Access;
import io.sampo.cluster.access.Rights;
import io.sampo.cluster.access.Verdict;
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
import io.sampo.storage.model.ReadOptions;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.UsageAccount;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.AttributeKeys;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.RemoteAddress;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.model.headers.RawRequestURI;
import org.apache.pekko.stream.Materializer;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;

/** From a request to its response: route, body, endpoint, envelope. Any thread. */
final class RequestHandler {
  /** Bodies that are not wanted are read to their end if they announce no more. */
  private static final long MAX_DISCARDED_BYTES = 256L << 20;

  /** The lowest status that says that a request failed. */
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
      return answer(new Asked(request, target, match.get(), Rights.ALL, null), start);
    }
    return judge(request)
        .thenCompose(
            verdict ->
                switch (verdict) {
                  case Verdict.Unknown(var text) ->
                      done(request, name, Responses.plain(StatusCodes.UNAUTHORIZED, text), start);
                  case Verdict.Rejected(var text) ->
                      done(request, name, Responses.plain(StatusCodes.FORBIDDEN, text), start);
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
                                          settings.entrance().newAccount()),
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

  /** A request of a client that is let in. */
  private record Asked(
      HttpRequest request,
      Target target,
      Route.Match match,
      Rights rights,
      @Nullable UsageAccount usage) {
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
                  usage));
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
        .handle(
            (answer, failure) ->
                failure == null
                    ? new Responses(settings.nanoClock(), asked.usage())
                        .success(request, answer, start)
                    : answers.error(request, ErrorAnswer.of(failure), start))
        .thenApply(
            response -> {
              record(route.name(), asked.collection(), response, start);
              if (route.access() != Access.OPEN) {
                audit(request, route.name(), asked.collection(), response);
              }
              return cors.allow(request, response);
            });
  }

  /** An answer that needs nothing of the body. */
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
    return discard(request).thenApply(_ -> response);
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
      return refuse(
          asked.request(), new RequestFaultException(new RequestFault.TooBusy("requests")));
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
    discard(asked.request());
    return asked.answer(new byte[0], Upload.NONE);
  }

  private CompletionStage<Answer> withForm(Asked asked) {
    var request = asked.request();
    if (!request.entity().getContentType().mediaType().isMultipart()) {
      return bare(asked);
    }
    return asked.answer(
        new byte[0],
        new FormUpload(request, settings.keepAlive(), Materializer.matFromSystem(system)));
  }

  private CompletionStage<Answer> withBody(Asked asked) {
    var request = asked.request();
    BodyMemory.Share memory;
    try {
      memory = bodies.reserve(request);
    } catch (RequestFaultException e) {
      return refuse(request, e);
    }
    CompletionStage<Answer> answer;
    try {
      answer =
          bodies
              .collect(request, memory)
              .thenComposeAsync(
                  body -> asked.answer(body, Upload.NONE),
                  // Not said, a stage that comes from Scala would take the JVM's common pool.
                  system.executionContext());
    } catch (RequestFaultException e) {
      answer = refuse(request, e);
    }
    return answer.whenComplete((_, _) -> memory.close());
  }

  private static CompletionStage<Answer> fail(Throwable failure) {
    return CompletableFuture.failedFuture(failure);
  }

  private CompletionStage<Answer> refuse(HttpRequest request, RequestFaultException fault) {
    return discard(request).thenCompose(_ -> fail(fault));
  }

  /**
   * Reads a body that nobody wants. Answering before it is over would close the connection, and a
   * client that still writes would not see the answer; so only monstrous ones are cut off.
   */
  private CompletionStage<Done> discard(HttpRequest request) {
    var entity = request.entity();
    return entity.isStrict() || entity.getContentLengthOption().orElse(0) > MAX_DISCARDED_BYTES
        ? CompletableFuture.completedFuture(Done.getInstance())
        : entity
            .withoutSizeLimit()
            .getDataBytes()
            .idleTimeout(settings.keepAlive())
            .runWith(Sink.ignore(), system)
            .exceptionally(_ -> Done.getInstance()); // who stops sending may still read
  }

  /** The target as it was sent: Pekko's own reading of it has already decoded and merged. */
  private static String rawTarget(HttpRequest request) {
    return request
        .getHeader(RawRequestURI.class)
        .map(RawRequestURI::uri)
        .orElseGet(() -> request.getUri().toString());
  }
}
