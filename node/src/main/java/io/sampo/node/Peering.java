package io.sampo.node;

import io.sampo.cluster.node.LocalNode;
import io.sampo.node.ClusterArguments.Beginning;
import io.sampo.node.config.ClusterSettings;
import io.sampo.node.config.PeerUri;
import java.nio.file.Path;
import java.util.Optional;

/**
 * This peer's address and how it joins its cluster.
 *
 * @param bootstrap the peer to join if this one is not a member or was removed
 * @param reinit whether the consensus state is discarded
 */
record Peering(PeerUri self, Optional<PeerUri> bootstrap, boolean reinit) {

  /** Derives the settings from the command line and the stored state of an earlier run. */
  static Peering of(ClusterArguments arguments, ClusterSettings settings, Path storage)
      throws StartFailure {
    var held = LocalNode.held(storage);
    return switch (arguments.beginning(held.isPresent())) {
      case Beginning.First(var uri) -> new Peering(uri, Optional.empty(), false);
      case Beginning.Joining(var bootstrap, var uri) ->
          new Peering(
              uri.isPresent() ? uri.get() : OwnAddress.towards(bootstrap, settings),
              Optional.of(bootstrap),
              arguments.reinit());
      case Beginning.Returning(var uri) ->
          new Peering(known(uri, held), arguments.bootstrap(), false);
      case Beginning.Alone(var uri) -> new Peering(known(uri, held), Optional.empty(), true);
    };
  }

  private static PeerUri known(Optional<PeerUri> given, Optional<LocalNode.Held> held)
      throws StartFailure {
    return given
        .or(() -> held.flatMap(LocalNode.Held::uri).map(PeerUri::parse))
        .orElseThrow(() -> StartFailure.consensus("First peer should specify its uri."));
  }
}
