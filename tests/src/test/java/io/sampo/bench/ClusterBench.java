package io.sampo.bench;

import io.sampo.peers.LocalCluster;
import java.util.List;

/** What the benchmarks of three peers share. */
final class ClusterBench {
  static final int SHARDS = 3;

  private ClusterBench() {}

  /** Returns a CPU meter for each peer's process. */
  static List<ServerCpu> cpu(LocalCluster cluster) {
    return cluster.peers().stream().map(peer -> ServerCpu.of(peer.process().pid())).toList();
  }
}
