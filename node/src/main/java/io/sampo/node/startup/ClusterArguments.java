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
 * @param warnings messages to log for the operator
 */
public record ClusterArguments(
    Optional<PeerUri> uri, Optional<PeerUri> bootstrap, boolean reinit, List<String> warnings) {
  private static final ClusterArguments NONE =
      new ClusterArguments(Optional.empty(), Optional.empty(), false, List.of());

  public ClusterArguments {
    warnings = List.copyOf(warnings);
  }

  /** How a peer enters its cluster at startup. */
  sealed interface StartMode {
    /** The peer forms a new cluster as its first member. */
    record First(PeerUri uri) implements StartMode {}

    /**
     * The peer joins an existing cluster, with no consensus state or after discarding it.
     *
     * @param uri if empty, the local address of its connection to the bootstrap peer
     */
    record Joining(PeerUri bootstrap, Optional<PeerUri> uri) implements StartMode {}

    /**
     * The peer restarts with its stored consensus state. If it was removed from the cluster and a
     * bootstrap peer is configured, it joins again.
     *
     * @param uri if empty, the stored address
     */
    record Restarting(Optional<PeerUri> uri) implements StartMode {}

    /**
     * The peer restarts as the only member of its cluster. If {@code uri} is empty, it uses its
     * stored address.
     */
    record SoleSurvivor(Optional<PeerUri> uri) implements StartMode {}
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
          List.of(
              "Bootstrap URI is the same as this peer URI. Consider this peer as a first in a new"
                  + " deployment."));
    }
    return new ClusterArguments(uri, bootstrap, given.reinit(), List.of());
  }

  private static ClusterArguments ignored(CommandLineArguments given) {
    var passedOver = new ArrayList<String>();
    given.uri().ifPresent(_ -> passedOver.add("--uri"));
    given.bootstrap().ifPresent(_ -> passedOver.add("--bootstrap"));
    if (given.reinit()) {
      passedOver.add("--reinit");
    }
    return passedOver.isEmpty()
        ? NONE
        : new ClusterArguments(
            Optional.empty(),
            Optional.empty(),
            false,
            List.of(
                "Without cluster.enabled this has no effect: " + String.join(", ", passedOver)));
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

  /** Selects the startup mode; {@code hasState} means that consensus state exists on disk. */
  StartMode startMode(boolean hasState) throws StartFailure {
    if (bootstrap.isPresent() && (reinit || !hasState)) {
      return new StartMode.Joining(bootstrap.get(), uri);
    }
    if (hasState) {
      return reinit ? new StartMode.SoleSurvivor(uri) : new StartMode.Restarting(uri);
    }
    return new StartMode.First(
        uri.orElseThrow(() -> StartFailure.consensus("First peer should specify its uri.")));
  }
}
