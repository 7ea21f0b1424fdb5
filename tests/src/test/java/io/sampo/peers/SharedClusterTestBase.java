package io.sampo.peers;

import org.junit.jupiter.api.BeforeEach;

/** The base of the tests that all use {@link Clusters#shared}. */
public abstract class SharedClusterTestBase extends ClusterTestBase {
  protected LocalCluster cluster;

  @BeforeEach
  void takeCluster() {
    cluster = clusters.shared();
  }
}
