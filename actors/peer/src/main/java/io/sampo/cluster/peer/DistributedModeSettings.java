package io.sampo.cluster.peer;

import io.sampo.cluster.control.start.StartFlags;
import io.sampo.cluster.control.start.StoredVolume;
import io.sampo.cluster.wire.ControlPortGuard;
import io.sampo.cluster.wire.NetworkSettings;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * How a peer joins its cluster, and how the others reach it.
 *
 * @param flags these must have a URI
 * @param volume what the storage folder holds before this start
 * @param version the version reported to clients
 * @param network the listener settings for peer traffic
 * @param controlSystems creates a control plane actor system, whose port has that guard
 */
public record DistributedModeSettings(
    StartFlags flags,
    StoredVolume volume,
    String version,
    NetworkSettings network,
    Function<ControlPortGuard, ActorSystem<Void>> controlSystems) {

  /** Returns this peer's address for other peers, without a trailing slash. */
  public String uri() {
    return flags.uri().orElseThrow();
  }
}
