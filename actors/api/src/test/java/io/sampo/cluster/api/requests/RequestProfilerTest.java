package io.sampo.cluster.api.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.api.access.Rights;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RequestProfilerTest {
  private static final String QUERY = "/qdrant.Points/Query";

  private final SlowRequestLog log =
      new SlowRequestLog(SlowRequestLog.DEFAULT_THRESHOLD, () -> Instant.EPOCH);
  private final RequestProfiler profiler =
      new RequestProfiler(new PeerId(7), log, TraceExporter.NONE);

  private RequestProfile begin(@Nullable String explain) {
    return profiler.begin(QUERY, "c", Rights.READ, explain, _ -> null);
  }

  @Test
  void explainsOnlyPointRequestsThatAskForIt() {
    assertThat(begin("true").isExplained()).isTrue();
    assertThat(begin("false").isExplained()).isFalse();
    assertThat(begin(null).isExplained()).isFalse();
    assertThat(
            profiler
                .begin("/qdrant.Collections/Get", "c", Rights.ALL, "true", _ -> null)
                .isExplained())
        .isFalse();
    assertThatThrownBy(() -> begin("yes")).hasMessageContaining("`true` or `false`");
  }

  @Test
  void deniesExplanationsToTenantAndPointTokens() {
    var tenant =
        new Rights.PerCollection(
            Map.of("c", Rights.Level.READ), Map.of("c", Set.of(new ShardKey.Name("a"))));
    var points = new Rights.PerCollection(Map.of("c", Rights.Level.POINTS), Map.of());

    for (var rights : List.of(tenant, points)) {
      assertThatThrownBy(() -> profiler.begin(QUERY, "c", rights, "true", _ -> null))
          .hasMessageContaining("Cannot explain");
      assertThat(profiler.begin(QUERY, "c", rights, null, _ -> null).root().isRecorded()).isTrue();
    }
    var reader = new Rights.PerCollection(Map.of("c", Rights.Level.READ), Map.of());
    assertThat(profiler.begin(QUERY, "c", reader, "true", _ -> null).isExplained()).isTrue();
  }

  @Test
  void slowRequestKeepsItsStepsAndOnlyTheTypeOfItsError() {
    var request = begin(null);
    request.root().begin("shard");

    request.finish(
        60_000_000, new RejectedException(new Rejection.NotFound("secret")), "{}", body -> body);

    var root = log.slowest("", 1).getFirst().profile().root();
    assertThat(root.details()).containsExactly(Map.entry(ProfileDetail.ERROR, "NotFound"));
    assertThat(root.steps().getFirst().details()).containsKey(ProfileDetail.UNFINISHED);
  }

  @Test
  void boundsTheStepsOfARequestAndOfOtherPeers() {
    var remote = begin(null);
    IntStream.range(0, 10_000).forEach(_ -> remote.root().begin("segment").end(null));
    var local = begin(null);
    IntStream.range(0, 10).forEach(_ -> local.root().begin("remote").attach(remote.snapshot()));

    for (var profile : List.of(remote.snapshot(), local.snapshot())) {
      assertThat(profile.truncated()).isTrue();
      assertThat(profile.root().all()).hasSize(256);
    }
  }

  @Test
  void advisesOnlyOnWhatTheStepsShow() {
    var request = begin("true");
    var root = request.root();
    root.begin("segment")
        .put(ProfileDetail.HAS_GRAPH, false)
        .set(ProfileDetail.ESTIMATED_ROWS, 500);
    root.begin("segment")
        .put(ProfileDetail.HAS_GRAPH, true)
        .set(ProfileDetail.ESTIMATED_ROWS, 90_000);
    root.begin("replica").set(ProfileDetail.QUEUE_NANOS, 1_000_000);
    assertThat(request.snapshot().advice()).isEmpty();

    root.begin("segment")
        .put(ProfileDetail.HAS_GRAPH, false)
        .set(ProfileDetail.ESTIMATED_ROWS, 90_000);
    root.begin("segment").put(ProfileDetail.FALLBACK, true).put(ProfileDetail.FILTER, "row_tests");
    root.begin("segment").put(ProfileDetail.COLD, true);
    root.begin("open_replica");
    root.begin("replica").set(ProfileDetail.QUEUE_NANOS, Duration.ofDays(1).toNanos());

    assertThat(request.snapshot().advice())
        .extracting(Profile.Advice::code)
        .containsExactly(
            "no_graph", "graph_fallback", "cold_segment", "closed_replica", "queueing");
  }

  @Test
  void trailerIsShortAsciiAndKeepsTheUpperSteps() throws IOException {
    var request = begin("true");
    var name = "\u00e4\r\n\u007f";
    var stage = request.root().begin("nearest").put(ProfileDetail.VECTOR, name);
    IntStream.range(0, 500).forEach(_ -> stage.begin("shard").begin("replica"));

    var header = ProfileWriter.toHeader(request.snapshot(), 2_000);

    assertThat(header).hasSizeBetween(1_000, 2_000).matches("[ -~]*").doesNotContain("replica");
    var json = new ObjectMapper().readTree(header);
    assertThat(json.path("truncated").asBoolean()).isTrue();
    assertThat(json.at("/root/steps/0/details/vector").asText()).isEqualTo(name);
  }
}
