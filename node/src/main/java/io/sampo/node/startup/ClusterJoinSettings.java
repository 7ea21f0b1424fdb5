package io.sampo.node.startup;

import io.sampo.cluster.api.settings.StorageKeys;
import io.sampo.cluster.peer.LocalNode;
import io.sampo.node.config.PeerUri;
import io.sampo.node.startup.ClusterArguments.StartMode;
import io.sampo.runtime.settings.NodeConfig;
import java.util.Optional;

/**
 * This peer's address and how it joins its cluster.
 *
 * @param bootstrap the peer to join if this one is not a member or was removed
 * @param reinit whether the consensus state is discarded
 */
public record ClusterJoinSettings(PeerUri self, Optional<PeerUri> bootstrap, boolean reinit) {

  /** Derives the settings from the command line and the stored state of an earlier run. */
  public static ClusterJoinSettings of(ClusterArguments arguments, NodeConfig config)
      throws StartFailure {
    var held = LocalNode.held(config.path(StorageKeys.STORAGE_PATH));
    return switch (arguments.startMode(held.isPresent())) {
      case StartMode.First(var uri) -> new ClusterJoinSettings(uri, Optional.empty(), false);
      case StartMode.Joining(var bootstrap, var uri) ->
          new ClusterJoinSettings(
              uri.isPresent() ? uri.get() : AdvertisedAddressDetector.towards(bootstrap, config),
              Optional.of(bootstrap),
              arguments.reinit());
      case StartMode.Restarting(var uri) ->
          new ClusterJoinSettings(known(uri, held), arguments.bootstrap(), false);
      case StartMode.SoleSurvivor(var uri) ->
          new ClusterJoinSettings(known(uri, held), Optional.empty(), true);
    };
  }

  private static PeerUri known(Optional<PeerUri> given, Optional<LocalNode.StoredRaftState> held)
      throws StartFailure {
    return given
        .or(() -> held.flatMap(LocalNode.StoredRaftState::uri).map(PeerUri::parse))
        .orElseThrow(() -> StartFailure.consensus("First peer should specify its uri."));
  }
}
