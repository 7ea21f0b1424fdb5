package io.sampo.node.config;

import io.sampo.cluster.placement.balance.BalanceSettings;
import io.sampo.cluster.wire.PeerApiKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The cluster settings of this peer. Without a cluster only {@code peerId} is used.
 *
 * @param peerId the id that the node takes on its first start; empty for a random one
 * @param host the interface on which it listens for other peers
 * @param port the data plane's port
 * @param controlPort the control plane's port; 0 selects a free one
 * @param transferBytesPerSecond rate limit for incoming replica files and outgoing points; 0 for
 *     none
 * @param balance settings of re-replication and rebalancing
 * @param tls certificates for mutual TLS; empty for plain text
 * @param keys the API keys with which peers authenticate
 * @param enforceKeys whether the peer ports require one of the keys
 * @param tick the Raft tick period
 * @param compactEntries applied entries after which the Raft log is compacted; 0 for never
 * @param bootstrapTimeout how long to wait for the bootstrap peer
 * @param maxMessageQueue maximum number of Raft messages queued for one peer
 * @param silenceLimit time without a heartbeat after which a peer is considered lost
 * @param maxVoters maximum number of Raft voters
 * @param requestTimeout timeout of a request between peers
 * @param connectTimeout timeout for connecting to a peer
 * @param resharding whether clients may change the number of shards
 */
public record ClusterSettings(
    boolean enabled,
    OptionalLong peerId,
    String host,
    int port,
    int controlPort,
    long transferBytesPerSecond,
    BalanceSettings balance,
    Optional<Tls> tls,
    PeerApiKeys keys,
    boolean enforceKeys,
    Duration tick,
    long compactEntries,
    Duration bootstrapTimeout,
    int maxMessageQueue,
    Duration silenceLimit,
    int maxVoters,
    Duration requestTimeout,
    Duration connectTimeout,
    boolean resharding) {

  /**
   * The PEM files for TLS between peers.
   *
   * @param certificate this peer's certificate
   * @param key its unencrypted private key
   * @param authority the trusted CA
   * @param reload interval after which the files are read again; empty for never
   */
  public record Tls(Path certificate, Path key, Path authority, Optional<Duration> reload) {}
}
