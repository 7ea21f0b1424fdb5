package io.sampo.node.startup;

import io.sampo.node.config.PeerUri;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The validated cluster options of the command line.
 *
 * @param uri the address at which other peers reach this one
 * @param bootstrap a peer to join; never this one
 * @param reinit whether the consensus state is discarded
 * @param discardMetadata whether the peer may give up newer metadata for older
 * @param warnings messages to log for the operator
 */
public record ClusterArguments(
    Optional<PeerUri> uri,
    Optional<PeerUri> bootstrap,
    boolean reinit,
    boolean discardMetadata,
    List<String> warnings) {

  public ClusterArguments {
    warnings = List.copyOf(warnings);
  }

  /** Returns these options with other addresses. */
  public ClusterArguments at(PeerUri self, Optional<PeerUri> peer) {
    return new ClusterArguments(Optional.of(self), peer, reinit, discardMetadata, warnings);
  }

  /** Validates the options. If cluster mode is disabled, they are ignored with a warning. */
  public static ClusterArguments of(CommandLineArguments given, boolean clusterEnabled)
      throws StartFailure {
    if (!clusterEnabled) {
      return ignored(given);
    }
    var uri = parse("--uri", given.uri());
    var bootstrap = parse("--bootstrap", given.bootstrap());
    if (bootstrap.isPresent() && bootstrap.equals(uri)) {
      return new ClusterArguments(
          uri,
          Optional.empty(),
          given.reinit(),
          given.discardMetadata(),
          List.of(
              "Bootstrap URI is the same as this peer URI. Consider this peer as a first in a new"
                  + " deployment."));
    }
    return new ClusterArguments(uri, bootstrap, given.reinit(), given.discardMetadata(), List.of());
  }

  private static ClusterArguments ignored(CommandLineArguments given) {
    var passedOver = new ArrayList<String>();
    given.uri().ifPresent(_ -> passedOver.add("--uri"));
    given.bootstrap().ifPresent(_ -> passedOver.add("--bootstrap"));
    if (given.reinit()) {
      passedOver.add("--reinit");
    }
    if (given.discardMetadata()) {
      passedOver.add("--discard-metadata");
    }
    var warning = "Without cluster.enabled this has no effect: " + String.join(", ", passedOver);
    List<String> warnings = passedOver.isEmpty() ? List.of() : List.of(warning);
    return new ClusterArguments(Optional.empty(), Optional.empty(), false, false, warnings);
  }

  private static Optional<PeerUri> parse(String flag, Optional<String> text) throws StartFailure {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(PeerUri.parse(text.get()));
    } catch (IllegalArgumentException e) {
      throw StartFailure.consensus(
          "%s is \"%s\", but %s".formatted(flag, text.get(), e.getMessage()), e);
    }
  }
}
