package io.sampo.cluster.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerAuth;
import io.sampo.storage.io.Disk;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link PeerAuth} informed of the cluster's members, and persists across restarts that peers
 * must authenticate.
 */
final class PeerAuthEnforcement {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAuthEnforcement.class);
  private static final byte[] TEXT =
      "All peers have authenticated, so this peer's ports demand the API key.\n".getBytes(UTF_8);

  private PeerAuthEnforcement() {}

  /**
   * Restores from a marker file whether peers must authenticate, and tracks the members. Call it
   * before the ports listen and before any metadata is published.
   *
   * @param writes the executor for the blocking write of the marker file
   */
  static void start(
      PeerAuth auth,
      PeerId self,
      ClusterStateHolder metadata,
      Disk disk,
      Path storage,
      Executor writes) {
    var mark = storage.resolve("peer_auth");
    if (!auth.isEnabled()) {
      disk.delete(mark);
    } else if (disk.exists(mark)) {
      auth.enforce();
    } else {
      auth.whenEnforced()
          .thenRunAsync(() -> disk.replace(mark, TEXT), writes)
          .exceptionally(
              failure -> {
                LOG.warn("Cannot write {}: {}", mark, failure.getMessage());
                return null;
              });
    }
    if (!auth.keys().isEmpty()) {
      metadata.listen(state -> notifyMembers(auth, self, state.peers()));
    }
  }

  private static void notifyMembers(PeerAuth auth, PeerId self, PeerRegistry peers) {
    if (peers.of(self).isPresent()) {
      auth.members(
          peers.known().values().stream()
              .filter(peer -> !peer.memberId().peer().equals(self))
              .map(peer -> PeerAddress.of(peer.uri()))
              .collect(Collectors.toSet()));
    }
  }
}
