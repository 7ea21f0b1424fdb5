package io.sampo.storage.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Reservation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChildMemoryReservationTest {
  private final MemoryBudget budget = new MemoryBudget(16 << 20, Duration.ZERO);
  private final Reservation request = budget.open(MemoryBudget.Use.REQUEST);

  @Test
  void releasedBytesAreReusedUntilTheScopeCloses() {
    var scope = ChildMemoryReservation.within(request);
    request.grow(7);

    scope.grow(1000);
    scope.shrink(Long.MAX_VALUE);
    scope.grow(1200);

    assertThat(request.bytes()).isEqualTo(1207);
    scope.close();
    assertThat(request.bytes()).isEqualTo(7);
    assertThatThrownBy(() -> scope.grow(1)).isInstanceOf(RejectedException.class);
  }

  @Test
  void aRejectedRequestChangesNothing() {
    var scope = ChildMemoryReservation.buffered(request);
    scope.grow(100);
    long reserved = request.bytes();

    assertThatThrownBy(() -> scope.grow(1 << 30)).hasMessageStartingWith("Too large");

    assertThat(scope.bytes()).isEqualTo(100);
    scope.grow(100);
    assertThat(request.bytes()).isEqualTo(reserved);
  }
}
