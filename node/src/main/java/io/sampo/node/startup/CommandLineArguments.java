package io.sampo.node.startup;

import java.util.List;
import java.util.Optional;

/**
 * The parsed command line.
 *
 * @param uri this peer's own address; ignored without a cluster
 * @param bootstrap a peer to join; ignored without a cluster
 * @param configPath an additional configuration file
 * @param snapshots collections to recover at startup, as {@code PATH:NAME}
 * @param storageSnapshot a full snapshot to recover at startup
 * @param forceSnapshot whether those snapshots may replace existing collections
 * @param reinit whether the consensus state is discarded
 * @param discardMetadata whether the peer may give up newer metadata for older
 */
public record CommandLineArguments(
    Optional<String> uri,
    Optional<String> bootstrap,
    Optional<String> configPath,
    List<String> snapshots,
    Optional<String> storageSnapshot,
    boolean forceSnapshot,
    boolean reinit,
    boolean discardMetadata) {
  public CommandLineArguments {
    snapshots = List.copyOf(snapshots);
  }
}
