package io.sampo.node.tracing;

import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import kamon.otel.SpanConverter$;
import kamon.tag.TagSet;
import kamon.trace.Identifier;
import kamon.trace.Span;
import kamon.trace.Span$Kind$Client$;
import kamon.trace.Span$Kind$Internal$;
import kamon.trace.Span$Kind$Server$;
import kamon.trace.Span$Position$Unknown$;
import scala.collection.immutable.Seq;
import scala.jdk.javaapi.CollectionConverters;

/** Converts each step of a profile to a Kamon span, attributed to the peer that ran the step. */
record SpanFactory(String serviceName, String version) {
  private static final long NANOS_PER_MICRO = 1_000;

  List<SpanData> create(TraceStart start, Profile profile) {
    var spans = new ArrayList<SpanData>();
    var resources = new HashMap<PeerId, Resource>();
    var pending = new ArrayDeque<>(List.of(new Pending(profile.root(), start.parent(), true)));
    while (!pending.isEmpty()) {
      var next = pending.remove();
      var step = next.step();
      var span = span(start, next, spans.isEmpty() && profile.truncated());
      spans.add(
          SpanConverter$.MODULE$.convertSpan(
              false, resources.computeIfAbsent(step.peer(), this::resource), version, span));
      for (var inner : step.steps()) {
        pending.add(new Pending(inner, span.id(), !inner.peer().equals(step.peer())));
      }
    }
    return spans;
  }

  /** A step with its parent span. {@code isEntry} marks the first step on a peer. */
  private record Pending(Profile.Step step, Identifier parent, boolean isEntry) {}

  private static Span.Finished span(TraceStart start, Pending pending, boolean truncated) {
    var step = pending.step();
    var from = start.time().plusNanos(step.startNanos());
    var tags = tags(step);
    return new Span.Finished(
        TraceStart.IDS.spanIdFactory().generate(),
        start.trace(),
        pending.parent(),
        step.name(),
        step.details().containsKey(ProfileDetail.ERROR),
        false,
        from,
        from.plusNanos(step.durationNanos()),
        kind(pending),
        Span$Position$Unknown$.MODULE$,
        truncated ? tags.withTag("sampo.truncated", true) : tags,
        TagSet.of("component", "sampo"),
        none(),
        none());
  }

  private static Span.Kind kind(Pending pending) {
    if (pending.isEntry()) {
      return Span$Kind$Server$.MODULE$;
    }
    long target = pending.step().number(ProfileDetail.TO_PEER);
    return target != 0 && target != pending.step().peer().value()
        ? Span$Kind$Client$.MODULE$
        : Span$Kind$Internal$.MODULE$;
  }

  private static TagSet tags(Profile.Step step) {
    var tags = TagSet.builder();
    step.details()
        .forEach(
            (detail, value) -> {
              var key = key(detail);
              switch (value) {
                case Long number ->
                    tags.add(key, detail.isDuration() ? number / NANOS_PER_MICRO : number);
                case Boolean flag -> tags.add(key, flag);
                case Object text -> tags.add(key, text.toString());
              }
            });
    return tags.build();
  }

  /** Returns OpenTelemetry's name of a detail, if it has one. Kamon's tags have no fractions. */
  private static String key(ProfileDetail detail) {
    if (detail == ProfileDetail.COLLECTION) {
      return "db.collection.name";
    }
    return detail == ProfileDetail.ERROR
        ? "error.type"
        : "sampo." + detail.label().replace("_ms", "_us");
  }

  private Resource resource(PeerId peer) {
    return Resource.builder()
        .put("service.name", serviceName)
        .put("service.instance.id", peer.toString())
        .put("telemetry.sdk.name", "kamon")
        .build();
  }

  private static <T> Seq<T> none() {
    return CollectionConverters.asScala(List.<T>of()).toList();
  }
}
