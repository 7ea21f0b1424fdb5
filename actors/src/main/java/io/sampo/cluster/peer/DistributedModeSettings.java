package io.sampo.cluster.peer;

import io.sampo.cluster.placement.balance.BalanceSettings;
import io.sampo.cluster.wire.NetworkSettings;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A node's settings for distributed mode.
 *
 * @param uri this peer's address for other peers, without a trailing slash
 * @param bootstrap the URI of a peer to join if this one is not a member; if empty, the peer starts
 *     a cluster or resumes its own
 * @param reinit true to discard the Raft state, and then rejoin through the bootstrap peer or,
 *     without one, continue as the only member
 * @param failureTimeout the failure timeout, after which a silent peer counts as lost
 * @param maxVoters the limit on Raft voters that this peer applies as leader
 * @param compactEntries log entries between Raft snapshots; 0 means the maximum
 * @param bootstrapTimeout how long to keep trying the bootstrap peer
 * @param version the version reported to clients
 * @param network the listener settings for peer traffic
 * @param transferBytesPerSecond the rate limit for incoming replica files; 0 means unlimited
 * @param balance the balancer's settings
 * @param controlSystems creates a control plane actor system
 */
public record DistributedModeSettings(
    String uri,
    Optional<String> bootstrap,
    boolean reinit,
    Duration failureTimeout,
    int maxVoters,
    long compactEntries,
    Duration bootstrapTimeout,
    String version,
    NetworkSettings network,
    long transferBytesPerSecond,
    BalanceSettings balance,
    Supplier<ActorSystem<Void>> controlSystems) {}
