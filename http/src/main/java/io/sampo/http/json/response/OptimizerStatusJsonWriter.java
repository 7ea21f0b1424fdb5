package io.sampo.http.json.response;

import io.sampo.cluster.api.collections.CollectionOptimizerReport;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.storage.model.RejectedException;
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
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes the running, queued and completed segment optimizations of a collection.
 *
 * @param maxCompleted the most completed optimizations to list, newest first
 */
public record OptimizerStatusJsonWriter(
    CollectionOptimizerReport all, Set<Part> parts, long maxCompleted) {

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
        if (ApiJson.nameOf(part).equals(word)) {
          return part;
        }
      }
      throw RejectedException.badInput("Unknown field in 'with' parameter: " + word);
    }
  }

  /** An item of an optimizer report, with the shard that it belongs to. */
  private record ShardItem<T>(int shard, T what) {}

  private record Segment(UUID uuid, long pointsCount) {}

  private <T> List<ShardItem<T>> each(Function<OptimizerReport, List<T>> list) {
    var items = new ArrayList<ShardItem<T>>();
    all.shards()
        .forEach((shard, report) ->
            list.apply(report).forEach(one -> items.add(new ShardItem<>(shard, one))));
    return items;
  }

  public void write(JsonObjectWriter members) throws IOException {
    members
        .object("summary", this::summary)
        .array("running", each(OptimizerReport::running), this::optimization);
    if (parts.contains(Part.QUEUED)) {
      members.array("queued", each(OptimizerReport::queued), this::queued);
    }
    if (parts.contains(Part.COMPLETED)) {
      members.array("completed", completed(), this::optimization);
    }
    if (parts.contains(Part.IDLE_SEGMENTS)) {
      var idle = each(OptimizerReport::idle).stream().map(one -> segment(one.shard(), one.what()));
      members.field("idle_segments", idle.toList());
    }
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

  private void queued(ShardItem<OptimizerReport.Queued> item, JsonObjectWriter members)
      throws IOException {
    members
        .field("optimizer", optimizer(item.what().reason()))
        .field("segments", segments(item.shard(), item.what().segments()));
  }

  private void optimization(ShardItem<Optimization> item, JsonObjectWriter members)
      throws IOException {
    var one = item.what();
    members
        .field("uuid", SegmentTelemetryWriter.id(all.collection(), item.shard(), one.segment()))
        .field("optimizer", optimizer(one.reason()))
        .field("status", status(one.outcome()))
        .field("segments", segments(item.shard(), one.segments()))
        .object(
            "progress",
            progress -> {
              times("Segment Optimizing", one.started(), one.ended(), progress);
              progress.array("children", one.stages(), OptimizerStatusJsonWriter::stage);
            });
  }

  /** Writes a shard's optimizations in the telemetry format, newest first. */
  static void log(String collection, int shard, OptimizerReport report, JsonObjectWriter members)
      throws IOException {
    var all = new ArrayList<>(report.running());
    all.addAll(report.completed());
    Function<Integer, UUID> uuid = number -> SegmentTelemetryWriter.id(collection, shard, number);
    members.array(
        "log",
        all,
        (one, entry) -> {
          var numbers = one.segments().stream().map(SegmentSize::number).toList();
          entry
              .field("name", optimizer(one.reason()))
              .field("uuid", uuid.apply(one.segment()))
              .field("segment_ids", numbers)
              .field("segment_uuids", numbers.stream().map(uuid).toList())
              .field("status", status(one.outcome()))
              .field("start_at", one.started())
              .optional("end_at", one.ended());
        });
  }

  private static Object status(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Running _ -> "optimizing";
      case Outcome.Done _ -> "done";
      case Outcome.Cancelled(var reason) -> Map.of("cancelled", reason);
      case Outcome.Failed(var error) -> Map.of("error", error);
    };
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
    members.field("name", name).field("started_at", started);
    if (ended != null) {
      members
          .field("finished_at", ended)
          .field("duration_sec", Duration.between(started, ended).toNanos() / 1e9);
    }
  }

  private List<Segment> segments(int shard, List<SegmentSize> segments) {
    return segments.stream().map(one -> segment(shard, one)).toList();
  }

  private Segment segment(int shard, SegmentSize segment) {
    return new Segment(
        SegmentTelemetryWriter.id(all.collection(), shard, segment.number()), segment.points());
  }

  private static String name(Work work) {
    return switch (work) {
      case COPY -> "copy_data";
      case BORROW -> "borrow_links";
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
