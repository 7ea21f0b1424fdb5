package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.wire.ConnectError;
import io.sampo.shard.model.PeerHealth;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A member of the cluster, as this peer sees it.
 *
 * @param uri {@code null} on a standalone node
 * @param contactAge for how long it has been heard, or silent
 * @param error why this peer's recent attempts to connect to it have failed, if they have
 * @param lacksKey true if this peer has an API key, and serves the member although it has not
 */
public record Member(
    PeerId id,
    @Nullable String uri,
    boolean isVoter,
    PeerHealth health,
    Duration contactAge,
    @Nullable ConnectError error,
    boolean lacksKey) {

  boolean isHeard() {
    return health.contact() != PeerHealth.Contact.SILENT;
  }

  /** Returns the peer as the subject of a sentence. */
  String name() {
    return uri == null ? "This node" : "Peer " + id;
  }
}
