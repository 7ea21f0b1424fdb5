package io.sampo.peers;

import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The base of the tests that need {@link Clusters}. */
@Timeout(600)
public abstract class ClusterTestBase {
  @RegisterExtension protected final Clusters clusters = new Clusters();
}
