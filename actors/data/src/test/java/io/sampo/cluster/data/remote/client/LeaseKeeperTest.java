package io.sampo.cluster.data.remote.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.data.remote.codec.LeaseRenewal;
import io.sampo.cluster.data.routing.VirtualScheduler;
import io.sampo.cluster.raft.EventScheduler;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class LeaseKeeperTest {
  private final EventScheduler time = new EventScheduler();
  private final Map<Long, LeaseRenewal> sent = new HashMap<>();
  private final LeaseKeeper keeper = new LeaseKeeper(7, sent::put, new VirtualScheduler(time));

  private Map<Long, LeaseRenewal> nextRenewals() {
    sent.clear();
    time.run(2 * LeaseKeeper.INTERVAL.toNanos(), () -> !sent.isEmpty());
    return sent;
  }

  @Test
  void aPeerGetsRenewalsUntilItsLastLeaseHasEnded() {
    var hasEnded = new AtomicBoolean();
    keeper.acquire(1, () -> true);
    long running = keeper.acquire(1, hasEnded::get).number();
    long last = keeper.acquire(2, () -> true).number();
    var withRunning = new LeaseRenewal(7, last, Set.of(running));
    var empty = new LeaseRenewal(7, last, Set.of());

    assertThat(nextRenewals()).isEqualTo(Map.of(1L, withRunning, 2L, empty));
    assertThat(nextRenewals()).isEqualTo(Map.of(1L, withRunning));
    hasEnded.set(true);
    assertThat(nextRenewals()).isEqualTo(Map.of(1L, empty));
    assertThat(nextRenewals()).isEmpty();

    keeper.acquire(2, () -> false);
    assertThat(nextRenewals()).containsOnlyKeys(2L);
  }
}
