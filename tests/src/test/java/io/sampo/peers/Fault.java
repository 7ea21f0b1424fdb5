package io.sampo.peers;

import io.sampo.harness.Dice;
import io.sampo.harness.Violation;
import java.time.Duration;
import java.util.function.Consumer;

/** What can happen to one peer. Lives, history rounds and health rounds choose whom it strikes. */
public enum Fault {
  KILLED,
  TERMINATED,
  PAUSED,
  ISOLATED,
  /** Its outbound traffic is held back. */
  MUTE,
  /** Its inbound traffic is held back. */
  DEAF,
  /** Its traffic is delayed. */
  LATE,
  DISK_HUNG,
  DISK_FULL,
  DISK_READ_ONLY;

  /** Injects the fault, and returns an action that heals it. Healing one link heals all. */
  public Runnable begin(LocalCluster cluster, Peer peer, Dice dice) {
    int number = peer.number();
    return switch (this) {
      case KILLED -> {
        peer.kill();
        yield () -> launch(peer);
      }
      case TERMINATED -> {
        Violation.requireEqual("the exit code after SIGTERM differs", peer.terminate(), 0);
        yield () -> launch(peer);
      }
      case PAUSED -> strike(peer, Peer::pause, Peer::resume);
      case ISOLATED -> onLinks(cluster, network -> network.isolate(number));
      case MUTE -> onLinks(cluster, network -> network.isolateOut(number));
      case DEAF -> onLinks(cluster, network -> network.isolateIn(number));
      case LATE ->
          onLinks(
              cluster,
              network -> network.delayAll(number, Duration.ofMillis(dice.between(20, 400))));
      case DISK_HUNG -> strike(peer.disk().orElseThrow(), SmallDisk::freeze, SmallDisk::thaw);
      case DISK_FULL -> strike(peer.disk().orElseThrow(), SmallDisk::fill, SmallDisk::empty);
      case DISK_READ_ONLY ->
          strike(peer.disk().orElseThrow(), SmallDisk::makeReadOnly, SmallDisk::makeWritable);
    };
  }

  private static Runnable onLinks(LocalCluster cluster, Consumer<PartitionProxy> fail) {
    return strike(cluster.network(), fail, PartitionProxy::heal);
  }

  private static <T> Runnable strike(T part, Consumer<T> fail, Consumer<T> heal) {
    fail.accept(part);
    return () -> heal.accept(part);
  }

  /** Starts the peer unless healing another fault has already restarted it. */
  private static void launch(Peer peer) {
    if (!peer.process().isAlive()) {
      peer.launch();
    }
  }
}
