package io.sampo.cluster.data.remote.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.cluster.data.remote.codec.LeaseRenewal;
import io.sampo.cluster.data.remote.codec.ViewLease;
import io.sampo.cluster.data.routing.VirtualScheduler;
import io.sampo.cluster.raft.EventScheduler;
import io.sampo.storage.shard.ViewLostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LeasedViewsTest {
  private static final long HOLDER = 7;

  private final EventScheduler time = new EventScheduler();
  private final List<Object> released = new ArrayList<>();
  private final LeasedViews<Object> views =
      new LeasedViews<>(3, new VirtualScheduler(time), released::add);

  private Object first(long holder, long number) {
    return views.grant(new ViewLease(holder, number, false), new Object());
  }

  private Object later(long holder, long number) {
    return views.get(new ViewLease(holder, number, true));
  }

  private void assertLost(long number) {
    assertThatThrownBy(() -> later(HOLDER, number)).isInstanceOf(ViewLostException.class);
    assertThatThrownBy(() -> first(HOLDER, number)).isInstanceOf(ViewLostException.class);
  }

  private List<Object> renew(long lastNumber, Set<Long> numbers) {
    return views.renew(LeaseRenewal.decode(new LeaseRenewal(HOLDER, lastNumber, numbers).encode()));
  }

  @Test
  void allReadsOfALeaseGetTheViewOfTheFirst() {
    var view = first(HOLDER, 1);

    assertThat(first(HOLDER, 1)).isSameAs(view);
    assertThat(later(HOLDER, 1)).isSameAs(view);
    assertThat(first(HOLDER, 2)).isNotSameAs(view);
    assertThat(first(HOLDER + 1, 1)).isNotSameAs(view);
  }

  @Test
  void aLeaseFromBeforeARestartIsLost() {
    assertThatThrownBy(() -> later(HOLDER, 1)).isInstanceOf(ViewLostException.class);
  }

  @Test
  void aRenewalReleasesOnlyTheEndedLeasesOfItsHolder() {
    first(HOLDER, 1);
    var newer = first(HOLDER, 2);
    var foreign = first(HOLDER + 1, 1);

    assertThat(renew(1, Set.of())).isEmpty();

    assertThatThrownBy(() -> later(HOLDER, 1)).isInstanceOf(ViewLostException.class);
    assertThat(later(HOLDER, 2)).isSameAs(newer);
    assertThat(later(HOLDER + 1, 1)).isSameAs(foreign);
  }

  @Test
  void aLeaseLastsAsLongAsItIsRenewed() {
    var view = first(HOLDER, 1);
    for (int i = 0; i < 10; i++) {
      time.run(LeasedViews.TERM.toNanos() / 2, () -> false);
      assertThat(renew(1, Set.of(1L))).containsExactly(view);
    }
    assertThat(later(HOLDER, 1)).isSameAs(view);

    time.run(2 * LeasedViews.TERM.toNanos(), () -> false);

    assertLost(1);
  }

  @Test
  void theOldestLeaseMakesRoom() {
    var all = LongStream.rangeClosed(1, 4).mapToObj(number -> first(HOLDER, number)).toList();

    assertLost(1);
    assertThat(later(HOLDER, 2)).isSameAs(all.get(1));
  }

  @Test
  void releasesTheViewOfEachLeaseThatEndsOrIsRevoked() {
    var oldest = first(HOLDER, 1);
    var ended = first(HOLDER, 2);
    first(HOLDER, 3);
    renew(3, Set.of(1L, 3L));
    assertThat(released).containsExactly(ended);

    first(HOLDER, 4);
    first(HOLDER, 5);
    assertThat(released).containsExactly(ended, oldest);
  }
}
