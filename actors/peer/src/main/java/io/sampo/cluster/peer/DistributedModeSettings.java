package io.sampo.cluster.peer;

import io.sampo.cluster.wire.ControlPortGuard;
import io.sampo.cluster.wire.NetworkSettings;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * How a peer joins its cluster, and how the others reach it.
 *
 * @param uri this peer's address for other peers, without a trailing slash
 * @param bootstrap the URI of a peer to join if this one is not a member; if empty, the peer starts
 *     a cluster or resumes its own
 * @param reinit true to discard the Raft state, and then rejoin through the bootstrap peer or,
 *     without one, continue as the only member
 * @param version the version reported to clients
 * @param network the listener settings for peer traffic
 * @param controlSystems creates a control plane actor system, whose port has that guard
 */
public record DistributedModeSettings(
    String uri,
    Optional<String> bootstrap,
    boolean reinit,
    String version,
    NetworkSettings network,
    Function<ControlPortGuard, ActorSystem<Void>> controlSystems) {}
