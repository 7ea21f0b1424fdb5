package io.sampo.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerAuthenticationPolicy;
import io.sampo.storage.io.Disk;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Passes membership changes to {@link PeerAuthenticationPolicy}. Once peer authentication is
 * enforced, writes a marker file so that it stays enforced after a restart.
 */
final class PeerAuthActivator {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAuthActivator.class);
  private static final byte[] TEXT =
      "All peers have authenticated, so this peer's ports demand the API key.\n".getBytes(UTF_8);

  private PeerAuthActivator() {}

  /**
   * Enforces peer authentication if an earlier run has left the marker file. Call it before the
   * peer ports are opened.
   */
  static void restore(PeerAuthenticationPolicy auth, Disk disk, Path storage) {
    if (disk.exists(marker(storage))) {
      auth.enforce();
    }
  }

  private static Path marker(Path storage) {
    return storage.resolve("peer_auth");
  }

  /**
   * Updates the marker file, and tracks the cluster's members. Call it once the start is accepted.
   *
   * @param writes the executor for the blocking write of the marker file
   */
  static void start(
      PeerAuthenticationPolicy auth,
      PeerId self,
      ClusterStateHolder metadata,
      Disk disk,
      Path storage,
      Executor writes) {
    var mark = marker(storage);
    if (!auth.isEnabled()) {
      disk.delete(mark);
    } else if (!disk.exists(mark)) {
      auth.whenEnforced()
          .thenRunAsync(() -> disk.replace(mark, TEXT), writes)
          .exceptionally(failure -> {
            LOG.warn("Cannot write {}: {}", mark, failure.getMessage());
            return null;
          });
    }
    metadata.listen(state -> notifyMembers(auth, self, state.peers()));
    notifyMembers(auth, self, metadata.state().peers());
  }

  private static void notifyMembers(
      PeerAuthenticationPolicy auth, PeerId self, PeerRegistry peers) {
    if (peers.of(self).isPresent()) {
      auth.keyless()
          .setMembers(
              peers.known().values().stream()
                  .map(peer -> PeerAddress.of(peer.uri()).host())
                  .collect(Collectors.toSet()));
      auth.members(
          peers.others(self).stream().map(PeerRegistry.Peer::member).collect(Collectors.toSet()));
    }
  }
}
