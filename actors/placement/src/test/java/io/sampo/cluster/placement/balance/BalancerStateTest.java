package io.sampo.cluster.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.control.catalog.PersistentMap;
import io.sampo.cluster.control.membership.BalancerState;
import io.sampo.storage.model.PeerId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class BalancerStateTest {
  /** The balancer plans nothing while it has stale keys, so it must be able to delete each. */
  @Test
  void ignoresPeerIdsThatItWouldWriteDifferently() {
    var keys = Map.of("sampo/drain/07", "true", "sampo/peer/+7", "{\"zone\": \"a\"}");
    assertThat(BalancerState.of(PersistentMap.copyOf(keys)).staleKeys(Set.of())).isEmpty();
  }

  @Test
  void drainsAPeerOnlyIfItsValueIsTrue() {
    var keys = Map.of("sampo/drain/1", "true", "sampo/drain/2", "false", "sampo/drain/3", "{}");
    assertThat(BalancerState.of(PersistentMap.copyOf(keys)).draining())
        .containsExactly(new PeerId(1));
  }
}
