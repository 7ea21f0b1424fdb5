package io.sampo.node.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.node.cli.admin.VirtualTicker;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** Tests the stop of a peer whose drain first fails, then makes progress, and then finishes. */
class ScaleDownPeerDrainerTest implements ScaleDownPeerDrainer.Peer {
  private final FakeStatefulSet set = new FakeStatefulSet();
  private final List<String> calls = new ArrayList<>();
  private Runnable duringDrain = () -> {};

  @Override
  public void disconnectClients() {
    calls.add("disconnect");
  }

  @Override
  public boolean drain() throws TimeoutException {
    calls.add("drain");
    duringDrain.run();
    int attempt = Collections.frequency(calls, "drain");
    if (attempt == 1) {
      throw new TimeoutException("no leader");
    }
    return attempt == 3;
  }

  @Override
  public void cancelDrain() {
    calls.add("cancel");
  }

  private List<String> stop(int ordinal) throws InterruptedException {
    new ScaleDownPeerDrainer(new Pod("db", ordinal, "peers"), set, new VirtualTicker()).run(this);
    return calls;
  }

  @Test
  void scaleDownDisconnectsClientsAndRetriesUntilDrained() throws Exception {
    set.outage = 5;

    assertThat(stop(3)).containsExactly("disconnect", "drain", "drain", "drain");
  }

  @Test
  void restartKeepsTheReplicas() throws Exception {
    assertThat(stop(2)).isEmpty();
  }

  @Test
  void stopOfAllPodsKeepsTheReplicas() throws Exception {
    set.desired = Set.of();

    assertThat(stop(2)).isEmpty();
  }

  @Test
  void unreadableSetKeepsTheReplicas() throws Exception {
    set.outage = Integer.MAX_VALUE;
    assertThat(stop(3)).isEmpty();

    set.accessible = false;
    assertThat(stop(3)).isEmpty();
  }

  @Test
  void drainOutlastsAnApiOutage() throws Exception {
    duringDrain = () -> set.outage = Integer.MAX_VALUE;

    assertThat(stop(3)).containsExactly("disconnect", "drain", "drain", "drain");
  }

  @Test
  void scalingBackUpCancelsTheDrain() throws Exception {
    duringDrain = () -> set.desired = Set.of(0, 1, 2, 3);

    assertThat(stop(3)).containsExactly("disconnect", "drain", "cancel");
  }
}
