package io.sampo.cluster.peer;

import io.sampo.cluster.control.coordinator.ProtocolVersionCheck;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.storage.io.CheckedFile;
import io.sampo.storage.io.LocalDisk;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.PeerId;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows the protocol versions that the peers announced when they last connected. The versions are
 * also kept in a file, so that a peer that is down does not count as an old release after this peer
 * restarts. Thread-safe.
 */
final class ClusterProtocolVersionCheck implements ProtocolVersionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterProtocolVersionCheck.class);

  /** A line of the file: a Raft member id and its protocol version. Other lines are ignored. */
  private static final Pattern LINE = Pattern.compile("(?m)^(\\d+) (\\d{1,9})$");

  private final PeerId self;
  private final ClusterStateHolder metadata;
  private final PeerNetwork network;
  private final CheckedFile file;
  private volatile Map<String, Integer> stored = Map.of();

  ClusterProtocolVersionCheck(
      PeerId self, ClusterStateHolder metadata, PeerNetwork network, Path storage) {
    this.self = self;
    this.metadata = metadata;
    this.network = network;
    this.file = new CheckedFile(LocalDisk.INSTANCE, storage.resolve("peer_protocols"));
    try {
      stored =
          LINE.matcher(file.read(text -> text.matches("[\\d \n]*")).orElse(""))
              .results()
              .collect(
                  Collectors.toMap(
                      line -> line.group(1), line -> Integer.valueOf(line.group(2)), Math::min));
    } catch (StorageException e) {
      LOG.warn("Ignoring the stored protocol versions of the peers: {}", e.getMessage());
    }
  }

  @Override
  public boolean allPeersSupport(int protocol) {
    return others().allMatch(peer -> protocolOf(peer) >= protocol);
  }

  boolean supports(PeerId peer, int protocol) {
    return others()
        .filter(other -> other.memberId().peer().equals(peer))
        .allMatch(other -> protocolOf(other) >= protocol);
  }

  /** Writes the file if a version has changed. Blocks, and only warns of a failure. */
  synchronized void store() {
    var versions =
        others().collect(Collectors.toMap(peer -> Long.toString(peer.member()), this::protocolOf));
    if (versions.equals(stored)) {
      return;
    }
    stored = versions;
    var text = new StringBuilder();
    versions.forEach(
        (member, version) -> text.append(member).append(' ').append(version).append('\n'));
    try {
      file.write(text.toString());
    } catch (StorageException e) {
      LOG.warn("Cannot store the protocol versions of the peers: {}", e.getMessage());
    }
  }

  private Stream<PeerRegistry.Peer> others() {
    return metadata.state().peers().others(self).stream();
  }

  /** The file may be from a release that supported older peers than this one does. */
  private int protocolOf(PeerRegistry.Peer peer) {
    int known = stored.getOrDefault(Long.toString(peer.member()), 0);
    return network
        .announcedProtocol(peer.member())
        .orElse(Math.max(known, PeerProtocolVersions.MIN_SUPPORTED));
  }
}
