package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import io.sampo.truth.DataSet;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Measures how much of a shard is sent again after a temporary network partition during its
 * transfer.
 */
final class InterruptedTransferBench {
  private static final Duration CUT = Duration.ofSeconds(10);

  private InterruptedTransferBench() {}

  static void run(DataSet data, Path folder) {
    try (var cluster = LocalCluster.cuttable(folder, 3)) {
      // Throttle the transfer so that the partition starts at the intended offset.
      cluster.peers().forEach(peer -> peer.set("cluster.p2p.max_transfer_mb_per_sec", "100"));
      cluster.peers().forEach(peer -> peer.heap(TransferBench.HEAP_MB));
      cluster.start();
      var collection = TransferBench.create(cluster, data);
      collection.store(data, data.size());
      var holder = TransferBench.holder(cluster, collection);
      // so that both copies are identical
      TransferBench.await(() -> TransferBench.isIndexed(holder, collection));
      long whole = copied(cluster, collection, 1, Long.MAX_VALUE);
      // a peer without any of the files
      long withCut = copied(cluster, collection, 2, whole * 4 / 5);
      System.out.printf(
          "link cut for %d s at 80 %%: %,d MB arrived instead of %,d MB, %.1f %% more%n",
          CUT.toSeconds(), withCut / 1_000_000, whole / 1_000_000, 100.0 * withCut / whole - 100);
    }
  }

  /**
   * Creates a replica, drops it again and returns the bytes that it received. Cuts the link after
   * {@code cutAfter} bytes.
   */
  private static long copied(
      LocalCluster cluster, BenchCollection collection, int places, long cutAfter) {
    var network = cluster.network();
    var source = TransferBench.holder(cluster, collection);
    var target = cluster.peer((source.number() + places) % cluster.peers().size());
    long before = network.passedBytes(source.number(), target.number());
    TransferBench.replicate(collection, source, target, "snapshot");
    boolean[] wasCut = {false};
    TransferBench.await(
        () -> {
          long come = network.passedBytes(source.number(), target.number()) - before;
          if (!wasCut[0] && come >= cutAfter) {
            wasCut[0] = true;
            network.cutBothWays(source.number(), target.number());
            Waits.sleep(CUT);
            network.heal();
          }
          return TransferBench.hasReplica(target, collection) && collection.isActive();
        });
    if (cutAfter != Long.MAX_VALUE && !wasCut[0]) {
      throw new IllegalStateException("the copy ended before the link was cut");
    }
    long come = network.passedBytes(source.number(), target.number()) - before;
    TransferBench.drop(collection, source, target);

    return come;
  }
}
