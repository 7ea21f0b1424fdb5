package io.sampo.http.json.response;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.api.collections.CollectionOptimizerReport;
import io.sampo.http.json.response.OptimizerStatusJsonWriter.Part;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.optimizer.MergeTask.Reason;
import io.sampo.storage.shard.OptimizerReport;
import io.sampo.storage.shard.OptimizerReport.Optimization;
import io.sampo.storage.shard.OptimizerReport.Outcome;
import io.sampo.storage.shard.OptimizerReport.Queued;
import io.sampo.storage.shard.OptimizerReport.SegmentSize;
import io.sampo.storage.shard.OptimizerReport.Stage;
import io.sampo.storage.shard.OptimizerReport.Work;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OptimizerStatusJsonWriterTest {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Instant BEGIN = Instant.parse("2026-01-02T03:04:05Z");

  private static Optimization optimization(
      int segment, Outcome outcome, @Nullable Instant ended, List<Stage> stages) {
    return new Optimization(
        segment, Reason.INDEX, outcome, List.of(new SegmentSize(1, 70)), BEGIN, ended, stages);
  }

  private static final CollectionOptimizerReport ALL =
      new CollectionOptimizerReport(
          "things",
          new TreeMap<>(
              Map.of(
                  0,
                  new OptimizerReport(
                      List.of(
                          optimization(
                              9,
                              new Outcome.Running(),
                              null,
                              List.of(
                                  new Stage(Work.COPY, BEGIN, BEGIN.plusMillis(1500), 70, 70),
                                  new Stage(Work.INDEX, BEGIN.plusMillis(1500), null, 0, 0)))),
                      List.of(
                          new Queued(
                              Reason.SETTINGS,
                              List.of(new SegmentSize(2, 5), new SegmentSize(3, 6)))),
                      List.of(optimization(7, new Outcome.Done(), BEGIN.plusSeconds(1), List.of())),
                      List.of(new SegmentSize(4, 8))),
                  1,
                  new OptimizerReport(
                      List.of(),
                      List.of(),
                      List.of(
                          optimization(
                              6, new Outcome.Failed("full"), BEGIN.plusSeconds(3), List.of()),
                          optimization(
                              5, new Outcome.Cancelled("off"), BEGIN.plusSeconds(0), List.of())),
                      List.of(new SegmentSize(4, 10))))));

  private static JsonNode written(Set<Part> parts, long most) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = JSON.createGenerator(bytes)) {
      JsonObjectWriter.object(out, new OptimizerStatusJsonWriter(ALL, parts, most)::write);
    }
    return JSON.readTree(bytes.toByteArray());
  }

  private static List<String> names(JsonNode node) {
    var names = new ArrayList<String>();
    node.fieldNames().forEachRemaining(names::add);
    return names;
  }

  @Test
  void sumsUpAndTellsWhatRuns() throws IOException {
    var plain = written(Set.of(), 16);
    assertThat(names(plain)).containsExactly("summary", "running");
    assertThat(plain.get("summary").toString())
        .isEqualTo(
            "{\"queued_optimizations\":1,\"queued_segments\":2,\"queued_points\":11,"
                + "\"idle_segments\":2}");
    var running = plain.at("/running/0");
    assertThat(names(running))
        .containsExactly("uuid", "optimizer", "status", "segments", "progress");
    assertThat(running.get("status").asText()).isEqualTo("optimizing");
    assertThat(running.at("/segments/0/points_count").asInt()).isEqualTo(70);
    assertThat(running.at("/progress/children").toString())
        .isEqualTo(
            "[{\"name\":\"copy_data\",\"started_at\":\"2026-01-02T03:04:05Z\","
                + "\"finished_at\":\"2026-01-02T03:04:06.500Z\",\"duration_sec\":1.5,"
                + "\"done\":70,\"total\":70},"
                + "{\"name\":\"vector_index\",\"started_at\":\"2026-01-02T03:04:06.500Z\"}]");
  }

  @Test
  void tellsMoreWhereItIsAskedFor() throws IOException {
    var all = written(EnumSet.allOf(Part.class), 2);
    assertThat(names(all))
        .containsExactly("summary", "running", "queued", "completed", "idle_segments");
    assertThat(all.at("/queued/0/optimizer").asText()).isEqualTo("config mismatch");
    assertThat(all.get("completed")).hasSize(2);
    assertThat(all.at("/completed/0/status").toString()).isEqualTo("{\"error\":\"full\"}");
    assertThat(all.at("/completed/1/status").asText()).isEqualTo("done");
    assertThat(written(Set.of(Part.COMPLETED), 9).at("/completed/2/status").toString())
        .isEqualTo("{\"cancelled\":\"off\"}");
    assertThat(all.at("/idle_segments/0/uuid"))
        .as("segments of two shards with the same number")
        .isNotEqualTo(all.at("/idle_segments/1/uuid"));
  }

  @Test
  void partsAreNamedInAListWithBlanks() {
    assertThat(Part.parse(null)).isEmpty();
    assertThat(Part.parse("queued, completed,idle_segments")).isEqualTo(EnumSet.allOf(Part.class));
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> Part.parse("queued,foo"))
        .satisfies(rejected ->
            assertThat(rejected.rejection())
                .isEqualTo(new Rejection.BadInput("Unknown field in 'with' parameter: foo")));
  }
}
