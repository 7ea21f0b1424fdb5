package io.sampo.node.startup;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.control.start.StoredVolume;
import io.sampo.cluster.peer.LocalNode;
import io.sampo.node.config.PeerUri;
import io.sampo.runtime.settings.NodeConfig;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** This peer's address and storage folder, and the options that tell how it enters its cluster. */
public record ClusterJoinSettings(PeerUri self, ClusterArguments arguments, StoredVolume volume) {

  /**
   * Finds this peer's address: that of {@code --uri}, the one that it had, or the one from which it
   * reaches the bootstrap peer. A peer that joins anew with {@code --reinit} forgets the second.
   */
  public static ClusterJoinSettings of(ClusterArguments arguments, NodeConfig config)
      throws StartFailure {
    var volume = LocalNode.readVolume(config.path(StorageKeys.STORAGE_PATH));
    var bootstrap = arguments.bootstrap();
    var known =
        arguments
            .uri()
            .or(() ->
                arguments.reinit() && bootstrap.isPresent()
                    ? Optional.empty()
                    : volume.uri().map(PeerUri::parse));
    if (known.isEmpty() && bootstrap.isEmpty()) {
      throw StartFailure.consensus("First peer should specify its uri.");
    }
    return new ClusterJoinSettings(
        known.isPresent()
            ? known.get()
            : AdvertisedAddressDetector.towards(bootstrap.orElseThrow(), config),
        arguments,
        volume);
  }

  /** Returns the hosts of this peer, of the one that it joins, and of those that it has stored. */
  public Set<String> hosts() {
    var stored =
        volume.current().or(volume::remembered).stream()
            .flatMap(self -> self.others().stream())
            .map(peer -> PeerUri.parse(peer.uri()));
    return Stream.of(Stream.of(self), arguments.bootstrap().stream(), stored)
        .flatMap(uris -> uris)
        .map(PeerUri::host)
        .collect(Collectors.toSet());
  }
}
