package io.sampo.node.tracing;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.IdGenerator;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Converts each step of a profile to a span, attributed to the peer that ran the step. */
final class SpanFactory {
  private static final long NANOS_PER_MICRO = 1_000;

  private final Resource service;
  private final InstrumentationScopeInfo scope;

  /** A step with its parent span. {@code isEntry} marks the first step on a peer. */
  private record Pending(Profile.Step step, SpanContext parent, boolean isEntry) {}

  SpanFactory(Map<String, String> resource, String version) {
    var builder = Resource.getDefault().toBuilder().put("service.version", version);
    resource.forEach(builder::put);
    service = builder.build();
    scope = InstrumentationScopeInfo.builder("sampo").setVersion(version).build();
  }

  /** {@code status} is that of the REST response, or its equivalent for a gRPC call. */
  List<SpanData> create(TraceStart start, Profile profile, int status) {
    var spans = new ArrayList<SpanData>();
    var resources = new HashMap<PeerId, Resource>();
    long startNanos = ChronoUnit.NANOS.between(Instant.EPOCH, start.time());
    var pending = new ArrayDeque<>(List.of(new Pending(profile.root(), start.parent(), true)));
    while (!pending.isEmpty()) {
      var next = pending.remove();
      var step = next.step();
      boolean isRoot = spans.isEmpty();
      var attributes = attributes(step);
      if (isRoot) {
        describeRequest(profile, status, attributes);
      }
      boolean isError =
          isRoot ? isServerFault(step, status) : step.details().containsKey(ProfileDetail.ERROR);
      var context =
          SpanContext.create(
              start.traceId(),
              IdGenerator.random().generateSpanId(),
              TraceFlags.getSampled(),
              start.parent().getTraceState());
      spans.add(
          new StepSpan(
              step.name(),
              kind(next),
              context,
              next.parent(),
              isError ? StatusData.error() : StatusData.unset(),
              startNanos + step.startNanos(),
              startNanos + step.startNanos() + step.durationNanos(),
              attributes.build(),
              scope,
              resources.computeIfAbsent(step.peer(), this::resource)));
      for (var inner : step.steps()) {
        pending.add(new Pending(inner, context, !inner.peer().equals(step.peer())));
      }
    }
    return spans;
  }

  /** A root is named {@code METHOD /route} for REST, and {@code /service/method} for gRPC. */
  private static boolean isGrpc(Profile.Step root) {
    return root.name().startsWith("/");
  }

  private static void describeRequest(Profile profile, int status, AttributesBuilder attributes) {
    var name = profile.root().name();
    if (isGrpc(profile.root())) {
      int slash = name.lastIndexOf('/');
      attributes
          .put("rpc.system", "grpc")
          .put("rpc.service", name.substring(1, slash))
          .put("rpc.method", name.substring(slash + 1));
    } else {
      int space = name.indexOf(' ');
      attributes
          .put("http.request.method", name.substring(0, space))
          .put("http.route", name.substring(space + 1))
          .put("http.response.status_code", status);
    }
    if (profile.truncated()) {
      attributes.put("sampo.truncated", true);
    }
  }

  /** By OpenTelemetry's conventions no 4xx is an error of a server, but gRPC's timeout is. */
  private static boolean isServerFault(Profile.Step root, int status) {
    return status >= HttpURLConnection.HTTP_INTERNAL_ERROR
        || (isGrpc(root) && status == HttpURLConnection.HTTP_CLIENT_TIMEOUT);
  }

  private static SpanKind kind(Pending pending) {
    if (pending.isEntry()) {
      return SpanKind.SERVER;
    }
    long target = pending.step().number(ProfileDetail.TO_PEER);
    return target != 0 && target != pending.step().peer().value()
        ? SpanKind.CLIENT
        : SpanKind.INTERNAL;
  }

  private static AttributesBuilder attributes(Profile.Step step) {
    var attributes = Attributes.builder();
    step.details()
        .forEach((detail, value) -> {
          var key = key(detail);
          switch (value) {
            case Long number ->
                attributes.put(key, detail.isDuration() ? number / NANOS_PER_MICRO : number);
            case Boolean flag -> attributes.put(key, flag);
            case Object text -> attributes.put(key, text.toString());
          }
        });
    return attributes;
  }

  /** Returns OpenTelemetry's name of a detail, if it has one. */
  private static String key(ProfileDetail detail) {
    if (detail == ProfileDetail.COLLECTION) {
      return "db.collection.name";
    }
    return detail == ProfileDetail.ERROR
        ? "error.type"
        : "sampo." + detail.label().replace("_ms", "_us");
  }

  private Resource resource(PeerId peer) {
    return service.toBuilder().put("service.instance.id", peer.toString()).build();
  }
}
