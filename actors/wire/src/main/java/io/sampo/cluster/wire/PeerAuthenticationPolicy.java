package io.sampo.cluster.wire;

import io.sampo.runtime.WarningLimiter;
import io.sampo.runtime.keyless.KeylessClients;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this peer's two cluster ports require the API key. Thread-safe.
 *
 * <p>A rolling restart can give a cluster its first key, so enforcement starts only when all other
 * members have authenticated, or when an authenticated member already requires the key. Enforcement
 * then lasts until the process ends. Until then, a caller without the key must be a member, or one
 * of the {@link KeylessClients}.
 */
public final class PeerAuthenticationPolicy {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAuthenticationPolicy.class);

  /** The instance for a peer without keys, which accepts every connection. */
  public static final PeerAuthenticationPolicy NONE =
      new PeerAuthenticationPolicy(PeerApiKeys.NONE, false, KeylessClients.ANY, System::nanoTime);

  /** The result of the last handshake on an outgoing connection to a peer. */
  enum Outcome {
    UNAUTHENTICATED,
    AUTHENTICATED,
    /** The handshake succeeded, and the other peer rejects connections without the API key. */
    ENFORCING
  }

  private final PeerApiKeys keys;
  private final boolean enabled;
  private final KeylessClients keyless;
  private final WarningLimiter warnings;
  private final CompletableFuture<Void> enforced = new CompletableFuture<>();
  private final Map<Long, Outcome> outcomes = new HashMap<>();

  /** The ids of the other members; {@code null} until the membership lists this peer. */
  private @Nullable Set<Long> others;

  /**
   * Creates the policy, which at first accepts unauthenticated peers.
   *
   * @param enabled {@code service.enforce_internal_auth}; if false, this peer never requires the
   *     key, but still proves its own key to other peers
   */
  public PeerAuthenticationPolicy(
      PeerApiKeys keys, boolean enabled, KeylessClients keyless, LongSupplier nanoTime) {
    this.keyless = keyless;
    this.keys = keys;
    this.enabled = enabled && !keys.isEmpty();
    this.warnings = new WarningLimiter(LOG, nanoTime);
  }

  public PeerApiKeys keys() {
    return keys;
  }

  public KeylessClients keyless() {
    return keyless;
  }

  /** Returns true if this peer has a key, and its ports stay open because a member lacks it. */
  public synchronized boolean waitsFor(long member) {
    return !isEnforced() && outcomes.get(member) == Outcome.UNAUTHENTICATED;
  }

  /** Returns whether this peer is configured to require the key once all members support it. */
  public boolean isEnabled() {
    return enabled;
  }

  /** Returns whether unauthenticated connections are rejected now. */
  public boolean isEnforced() {
    return enforced.isDone();
  }

  /** Completes when this peer starts rejecting unauthenticated peer connections. */
  public CompletionStage<Void> whenEnforced() {
    return enforced.minimalCompletionStage();
  }

  /** Starts rejecting unauthenticated peer connections, if the configuration enables that. */
  public void enforce() {
    if (enabled && enforced.complete(null)) {
      LOG.info("The peer ports demand the API key");
    }
  }

  /** Returns whether every member is known to support authentication. */
  public synchronized boolean clusterAuthenticates() {
    if (isEnforced()) {
      return true;
    }
    if (others == null) {
      return false;
    }
    var all =
        others.stream().map(id -> outcomes.getOrDefault(id, Outcome.UNAUTHENTICATED)).toList();
    return all.contains(Outcome.ENFORCING) || !all.contains(Outcome.UNAUTHENTICATED);
  }

  /**
   * Updates the ids of the other cluster members. This peer starts requiring the API key once all
   * of them have authenticated.
   */
  public synchronized void members(Set<Long> ids) {
    others = Set.copyOf(ids);
    review();
  }

  /**
   * Records the handshake result of an outgoing connection that has reached its member. Incoming
   * connections are not recorded, because their sender can claim to be anybody.
   */
  synchronized void connected(long member, Outcome outcome) {
    outcomes.put(member, outcome);
    review();
  }

  private void review() {
    if (clusterAuthenticates()) {
      enforce();
    }
  }

  /** Logs a failed handshake, at a bounded rate. */
  public void warn(String message) {
    warnings.warn(message);
  }
}
