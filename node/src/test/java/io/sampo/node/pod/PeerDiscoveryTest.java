package io.sampo.node.pod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sampo.node.cli.admin.VirtualTicker;
import java.io.Closeable;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests when a starting pod creates a cluster, joins one, or waits. */
class PeerDiscoveryTest implements PodProber {
  private final FakeStatefulSet set = new FakeStatefulSet();
  private final VirtualTicker ticker = new VirtualTicker();
  private Set<String> empty = Set.of("db-0", "db-1", "db-2");
  private Duration memberServesAfter = Duration.ofDays(1);
  private boolean announcing;

  @Override
  public Optional<String> findMember() {
    return ticker.nanoTime() >= memberServesAfter.toNanos()
        ? Optional.of("member")
        : Optional.empty();
  }

  @Override
  public Set<String> findEmptyPods() {
    return empty;
  }

  @Override
  public Closeable announceEmpty() {
    announcing = true;
    return () -> announcing = false;
  }

  private PeerDiscovery pod(int ordinal) {
    return new PeerDiscovery(new Pod("db", ordinal, "peers"), set, this, ticker);
  }

  @Test
  void firstPodCreatesTheClusterWhenAllVolumesAreEmpty() throws Exception {
    set.outage = 3;

    assertThat(pod(0).forEmptyVolume()).isEmpty();
    assertThat(announcing).isFalse();
  }

  @Test
  void otherPodsNeverCreateACluster() {
    assertThatThrownBy(pod(1)::forEmptyVolume).hasMessageEndingWith("Only db-0 creates one");
  }

  @Test
  void firstPodWaitsForASilentPodAndJoinsIt() throws Exception {
    empty = Set.of("db-0", "db-1");
    memberServesAfter = Duration.ofMinutes(5);

    assertThat(pod(0).forEmptyVolume()).contains("member");
  }

  @Test
  void volumeOfAStoppedPodPreventsANewCluster() {
    set.claimed = Set.of(0, 1, 2, 4);

    assertThatThrownBy(pod(0)::forEmptyVolume).hasMessageEndingWith("may hold one: db-4");
  }

  @Test
  void unreadableOrStoppingSetPreventsANewCluster() {
    set.desired = Set.of();
    assertThatThrownBy(pod(0)::forEmptyVolume).hasMessageEndingWith("is stopping this pod");

    set.accessible = false;
    assertThatThrownBy(pod(0)::forEmptyVolume).hasMessageEndingWith("HTTP 403");
  }

  @Test
  void restartNeedsNeitherKubernetesNorOtherPods() {
    set.accessible = false;
    assertThat(pod(0).forRestart()).isEmpty();
    assertThat(pod(2).forRestart()).contains("db-0.peers");

    memberServesAfter = Duration.ZERO;
    assertThat(pod(0).forRestart()).contains("member");
  }
}
