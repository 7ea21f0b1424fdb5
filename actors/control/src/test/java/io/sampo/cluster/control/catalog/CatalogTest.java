package io.sampo.cluster.control.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.job.ManualScheduler;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class CatalogTest {
  private static final Duration LIMIT = Duration.ofHours(1);

  private final ManualScheduler scheduler = new ManualScheduler();
  private final Catalog catalog = new Catalog(CatalogState.EMPTY, scheduler);

  @Test
  void anOutageOfADeletedCollectionIsNotFound() {
    var existing = CatalogFixtures.withShards(1);
    var entry = CatalogFixtures.entry(existing);
    var outage = new Rejection.Unavailable("closed");
    var mistake = new Rejection.BadInput("wrong");

    assertThat(errorOf(new Catalog(existing, scheduler), entry, outage)).isEqualTo(outage);
    assertThat(errorOf(catalog, entry, outage)).isEqualTo(Rejection.NotFound.collection("alias"));
    assertThat(errorOf(catalog, entry, mistake)).isEqualTo(mistake);
  }

  private static Rejection errorOf(Catalog catalog, CollectionEntry entry, Rejection error) {
    var response = catalog.unlessDeleted("alias", entry, () -> RejectedException.failed(error));
    return ((RejectedException) response.toCompletableFuture().exceptionNow()).rejection();
  }

  @Test
  void aWaitForAnIndexEndsOnlyAfterTheListenersHaveItsState() {
    var next = CatalogFixtures.withShards(1);
    var waits = new ArrayList<CompletionStage<Void>>();
    var endedEarly = new ArrayList<Boolean>();
    catalog.listenToCollections(_ -> waits.add(catalog.await(next.index(), LIMIT)));
    catalog.listen(_ -> endedEarly.add(waits.getFirst().toCompletableFuture().isDone()));

    catalog.publish(next);

    assertThat(endedEarly).containsExactly(false);
    scheduler.run(1);
    assertThat(waits.getFirst()).isCompleted();
    assertThat(catalog.await(next.index(), LIMIT)).isCompleted();
  }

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
