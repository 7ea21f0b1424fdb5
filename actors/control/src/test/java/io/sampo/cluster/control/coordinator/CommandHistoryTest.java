package io.sampo.cluster.control.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.CatalogCommand.SetKey;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes.Known;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import java.time.Instant;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommandHistoryTest {
  private static final CommandOutcome DONE = new CommandOutcome(true, null);

  private final CommandHistory history = new CommandHistory(RecentCommandOutcomes.NONE);

  private static CoordinatorRequest request(long id, @Nullable Long firstSentAt) {
    return new CoordinatorRequest(
        new UUID(0, id), new SetKey("k", "v"), new PeerId(1), Instant.EPOCH, firstSentAt);
  }

  @Test
  void rejectsARetryWhoseOutcomeMayHaveBeenDropped() {
    for (long id = 1; id <= 20_000; id++) {
      history.add(new Known(new UUID(0, id), DONE, id));
    }

    assertThat(history.outcomeOf(request(1, 0L)).map(CommandOutcome::refusal))
        .containsInstanceOf(Rejection.Unavailable.class);
    assertThat(history.outcomeOf(request(15_000, 0L))).contains(DONE);
    assertThat(history.outcomeOf(request(20_001, 15_000L))).isEmpty();
    assertThat(history.outcomeOf(request(20_002, null))).as("a first attempt").isEmpty();
  }
}
