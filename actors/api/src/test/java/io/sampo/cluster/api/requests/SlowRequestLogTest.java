package io.sampo.cluster.api.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlowRequestLogTest {
  private static final String QUERY = "/qdrant.Points/Query";

  private Instant now = Instant.EPOCH;
  private int summaries;
  private final SlowRequestLog log =
      new SlowRequestLog(SlowRequestLog.DEFAULT_THRESHOLD, () -> now);

  private static Profile profile(long millis) {
    var root = new Profile.Step(QUERY, new PeerId(1), 0, millis * 1_000_000, Map.of(), List.of());
    return new Profile(root, List.of(), false);
  }

  private void record(String endpoint, long millis, String body) {
    log.record(
        endpoint,
        "c",
        millis * 1_000_000,
        body,
        text -> {
          summaries++;
          return text;
        },
        () -> profile(millis));
  }

  @Test
  void ignoresFastRequestsAndOtherEndpoints() {
    record(QUERY, 49, "a");
    record("PUT /collections/{collection_name}/snapshots/recover", 5000, "a");
    record("/qdrant.Collections/Get", 5000, "a");

    assertThat(log.slowest("", 10)).isEmpty();
    assertThat(summaries).isZero();
  }

  @Test
  void keepsTheSlowestOfEachKindAndSummarizesNoOthers() {
    record("POST /collections/{collection_name}/points/count", 50, "a");
    IntStream.rangeClosed(101, 200).forEach(millis -> record(QUERY, millis, "q" + millis));
    record(QUERY, 100, "faster than all entries");

    assertThat(summaries).isEqualTo(101);
    assertThat(log.slowest("que", 100)).hasSize(SlowRequestLog.MAX_ENTRIES_PER_KIND);
    assertThat(log.slowest("count", 100)).hasSize(1);
    assertThat(log.slowest("", 2))
        .extracting(entry -> entry.shape().body())
        .containsExactly("q200", "q199");
  }

  @Test
  void mergesEqualRequestsUntilTheyExpire() {
    IntStream.of(60, 90, 70).forEach(millis -> record(QUERY, millis, "a"));

    var shape = new SlowRequestLog.Shape(RequestKind.QUERY, QUERY, "c", "a");
    assertThat(log.slowest("", 10))
        .containsExactly(
            new SlowRequestLog.Entry(shape, Duration.ofMillis(90), now, 3, profile(90)));
    now = now.plus(SlowRequestLog.RETENTION).plusSeconds(1);
    assertThat(log.slowest("", 10)).isEmpty();
  }
}
