package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.job.ManualScheduler;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CatalogTest {
  private static final Duration LIMIT = Duration.ofHours(1);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final Catalog catalog = new Catalog(CatalogState.EMPTY, scheduler);

  @Test
  void expiryFailsTheCurrentWaitsButNoLaterOnes() {
    var current = catalog.await(5, LIMIT);

    catalog.expireWaits();
    var later = catalog.await(5, LIMIT);
    scheduler.run(1);

    assertThat(current)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(TimeoutException.class);
    assertThat(later).isNotDone();
  }
}
