package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.collections.CollectionOptimizerReport;
import io.sampo.http.json.JsonEnumNames;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.optimizer.MergeTask;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Optimization;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.SegmentSize;
import io.sampo.storage.shard.OptimizerReport.Stage;
import io.sampo.storage.shard.OptimizerReport.Work;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Writes the running, queued and completed segment optimizations of a collection. */
public final class OptimizerStatusJsonWriter {
  private final CollectionOptimizerReport all;
  private final Set<Part> parts;
  private final long maxCompleted;

  /**
   * Creates a writer that lists at most {@code maxCompleted} completed optimizations, newest first.
   */
  public OptimizerStatusJsonWriter(
      CollectionOptimizerReport all, Set<Part> parts, long maxCompleted) {
    this.all = all;
    this.parts = parts;
    this.maxCompleted = maxCompleted;
  }

  /** Optional sections of the response, selected by the {@code with} parameter. */
  public enum Part {
    QUEUED,
    COMPLETED,
    IDLE_SEGMENTS;

    /** Parses a comma-separated list of sections. */
    public static Set<Part> parse(@Nullable String list) {
      var parts = EnumSet.noneOf(Part.class);
      if (list == null || list.isBlank()) {
        return parts;
      }
      for (var word : list.split(",", -1)) {
        parts.add(one(word.strip()));
      }
      return parts;
    }

    private static Part one(String word) {
      for (var part : values()) {
        if (JsonEnumNames.of(part).equals(word)) {
          return part;
        }
      }
      throw new RejectedException(
          new Rejection.BadInput("Unknown field in 'with' parameter: " + word));
    }
  }

  /** An item of an optimizer report, with the shard that it belongs to. */
  private record ShardItem<T>(int shard, T what) {}

  private <T> List<ShardItem<T>> each(Function<OptimizerReport, List<T>> list) {
    var items = new ArrayList<ShardItem<T>>();
    all.shards()
        .forEach((shard, report) ->
            list.apply(report).forEach(one -> items.add(new ShardItem<>(shard, one))));
    return items;
  }

  public void write(JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        members -> {
          members.object("summary", this::summary);
          optimizations("running", each(OptimizerReport::running), out);
          if (parts.contains(Part.QUEUED)) {
            out.writeArrayFieldStart("queued");
            for (var queued : each(OptimizerReport::queued)) {
              JsonObjectWriter.object(
                  out,
                  one -> {
                    one.field("optimizer", optimizer(queued.what().reason()));
                    segments("segments", queued.shard(), queued.what().segments(), out);
                  });
            }
            out.writeEndArray();
          }
          if (parts.contains(Part.COMPLETED)) {
            optimizations("completed", completed(), out);
          }
          if (parts.contains(Part.IDLE_SEGMENTS)) {
            out.writeArrayFieldStart("idle_segments");
            for (var idle : each(OptimizerReport::idle)) {
              segment(idle.shard(), idle.what(), out);
            }
            out.writeEndArray();
          }
        });
  }

  private void summary(JsonObjectWriter members) throws IOException {
    var queued = each(OptimizerReport::queued);
    var segments = queued.stream().flatMap(one -> one.what().segments().stream()).toList();
    members
        .field("queued_optimizations", queued.size())
        .field("queued_segments", segments.size())
        .field("queued_points", segments.stream().mapToLong(SegmentSize::points).sum())
        .field("idle_segments", each(OptimizerReport::idle).size());
  }

  private List<ShardItem<Optimization>> completed() {
    Comparator<ShardItem<Optimization>> byEnd = Comparator.comparing(one -> ended(one.what()));
    return each(OptimizerReport::completed).stream()
        .sorted(byEnd.reversed())
        .limit(maxCompleted)
        .toList();
  }

  private static Instant ended(Optimization one) {
    return one.ended() == null ? Instant.MAX : one.ended();
  }

  private void optimizations(String name, List<ShardItem<Optimization>> list, JsonGenerator out)
      throws IOException {
    out.writeArrayFieldStart(name);
    for (var items : list) {
      var one = items.what();
      JsonObjectWriter.object(
          out,
          members -> {
            members
                .field("uuid", id(items.shard(), one.segment()))
                .field("optimizer", optimizer(one.reason()));
            status(one.outcome(), members);
            segments("segments", items.shard(), one.segments(), out);
            members.object(
                "progress",
                progress -> {
                  times("Segment Optimizing", one.started(), one.ended(), progress);
                  out.writeArrayFieldStart("children");
                  for (var stage : one.stages()) {
                    JsonObjectWriter.object(out, child -> stage(stage, child));
                  }
                  out.writeEndArray();
                });
          });
    }
    out.writeEndArray();
  }

  /** Writes a shard's optimizations in the telemetry format, newest first. */
  static void log(String collection, int shard, OptimizerReport report, JsonGenerator out)
      throws IOException {
    out.writeArrayFieldStart("log");
    var all = new ArrayList<>(report.running());
    all.addAll(report.completed());
    for (var one : all) {
      JsonObjectWriter.object(
          out,
          members -> {
            members
                .field("name", optimizer(one.reason()))
                .field(
                    "uuid", SegmentTelemetryWriter.id(collection, shard, one.segment()).toString());
            out.writeArrayFieldStart("segment_ids");
            for (var segment : one.segments()) {
              out.writeNumber(segment.number());
            }
            out.writeEndArray();
            out.writeArrayFieldStart("segment_uuids");
            for (var segment : one.segments()) {
              out.writeString(
                  SegmentTelemetryWriter.id(collection, shard, segment.number()).toString());
            }
            out.writeEndArray();
            status(one.outcome(), members);
            members
                .field("start_at", one.started().toString())
                .optional("end_at", one.ended() == null ? null : one.ended().toString());
          });
    }
    out.writeEndArray();
  }

  private static void status(Outcome outcome, JsonObjectWriter members) throws IOException {
    switch (outcome) {
      case Outcome.Running _ -> members.field("status", "optimizing");
      case Outcome.Done _ -> members.field("status", "done");
      case Outcome.Cancelled(var reason) ->
          members.object("status", status -> status.field("cancelled", reason));
      case Outcome.Failed(var error) ->
          members.object("status", status -> status.field("error", error));
    }
  }

  private static void stage(Stage stage, JsonObjectWriter members) throws IOException {
    times(name(stage.work()), stage.started(), stage.ended(), members);
    if (stage.total() > 0) {
      members.field("done", stage.done()).field("total", stage.total());
    }
  }

  private static void times(
      String name, Instant started, @Nullable Instant ended, JsonObjectWriter members)
      throws IOException {
    members.field("name", name).field("started_at", started.toString());
    if (ended != null) {
      members
          .field("finished_at", ended.toString())
          .field("duration_sec", Duration.between(started, ended).toNanos() / 1e9);
    }
  }

  private void segments(String name, int shard, List<SegmentSize> segments, JsonGenerator out)
      throws IOException {
    out.writeArrayFieldStart(name);
    for (var segment : segments) {
      segment(shard, segment, out);
    }
    out.writeEndArray();
  }

  private void segment(int shard, SegmentSize segment, JsonGenerator out) throws IOException {
    JsonObjectWriter.object(
        out,
        one ->
            one.field("uuid", id(shard, segment.number())).field("points_count", segment.points()));
  }

  private String id(int shard, int segment) {
    return SegmentTelemetryWriter.id(all.collection(), shard, segment).toString();
  }

  private static String name(Work work) {
    return switch (work) {
      case COPY -> "copy_data";
      case INDEX -> "vector_index";
    };
  }

  private static String optimizer(MergeTask.Reason reason) {
    return switch (reason) {
      case VACUUM, PAYLOADS -> "vacuum";
      case INDEX -> "indexing";
      case SETTINGS -> "config mismatch";
      case MERGE -> "merge";
    };
  }
}
