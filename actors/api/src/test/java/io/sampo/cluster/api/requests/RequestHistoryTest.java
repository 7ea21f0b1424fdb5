package io.sampo.cluster.api.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestHistoryTest {
  private static final String QUERY = "POST /collections/{collection_name}/points/query";
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private final RequestHistory history = new RequestHistory(() -> now);

  private List<RequestHistory.Sample> after(int intervals) {
    now = now.plusSeconds((long) intervals * RequestHistory.INTERVAL_SECONDS);
    return history.before(history.currentInterval());
  }

  @Test
  void reportsRatesAndQuantilesOfFinishedIntervals() {
    for (long millis = 1; millis <= 100; millis++) {
      history.record(QUERY, millis * 1_000_000, millis > 3);
    }
    history.record("/qdrant.Points/Upsert", 0, true);
    history.record("GET /collections", Long.MAX_VALUE, true);
    assertThat(after(0)).isEmpty();

    var samples = after(1);
    assertThat(samples)
        .extracting(RequestHistory.Sample::category)
        .containsExactly(RequestHistory.Category.values());
    var reads = samples.getFirst().counts();
    assertThat(reads.errors()).isEqualTo(3);
    assertThat(reads.quantileMillis(0.5).orElseThrow()).isBetween(45.5, 54.5);
    assertThat(reads.quantileMillis(0.99).orElseThrow()).isBetween(90.0, 108.0);
    assertThat(history.pointRequestsPerSecond()).isEqualTo(101 / 5.0);
  }

  @Test
  void oldIntervalsExpireAndTheirSlotsStartEmpty() {
    history.record(QUERY, 1, true);
    assertThat(after(RequestHistory.INTERVALS)).hasSize(1);
    assertThat(after(1)).isEmpty();
    history.record(QUERY, 1, true);
    assertThat(after(1)).extracting(sample -> sample.counts().total()).containsExactly(1L);
  }
}
