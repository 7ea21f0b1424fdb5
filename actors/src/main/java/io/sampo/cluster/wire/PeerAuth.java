package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this peer's two ports demand the API key. Thread-safe.
 *
 * <p>Peers of earlier builds cannot authenticate, so enforcement waits until all other members have
 * authenticated, or one that enforces has. It then lasts as long as the process.
 */
public final class PeerAuth {
  private static final Logger LOG = LoggerFactory.getLogger(PeerAuth.class);

  /** A rejected peer reconnects ten times a second. Each warning is logged once in this time. */
  private static final Duration WARNING_PERIOD = Duration.ofSeconds(30);

  private static final int MAX_WARNINGS_PER_PERIOD = 32;

  /** For a peer without keys, which accepts every connection. */
  public static final PeerAuth NONE = new PeerAuth(PeerKeys.NONE, false, System::nanoTime);

  /** How the last handshake on a connection to a peer ended. */
  enum Outcome {
    UNAUTHENTICATED,
    AUTHENTICATED,
    /** Authenticated, and that peer demands the key. */
    ENFORCING
  }

  private final PeerKeys keys;
  private final boolean enabled;
  private final LongSupplier nanoTime;
  private final CompletableFuture<Void> enforced = new CompletableFuture<>();
  private final Map<PeerAddress, Outcome> outcomes = new HashMap<>();
  private final Set<String> warnings = new HashSet<>();
  private long warningsSinceNanos;

  /** Null until the address book lists this peer. */
  private @Nullable Set<PeerAddress> others;

  /**
   * Starts without enforcement.
   *
   * @param enabled {@code service.enforce_internal_auth}; if false, this peer still authenticates
   */
  public PeerAuth(PeerKeys keys, boolean enabled, LongSupplier nanoTime) {
    this.keys = keys;
    this.enabled = enabled && !keys.isEmpty();
    this.nanoTime = nanoTime;
    this.warningsSinceNanos = nanoTime.getAsLong();
  }

  public PeerKeys keys() {
    return keys;
  }

  /** Whether this peer is configured to demand the key once it can. */
  public boolean isEnabled() {
    return enabled;
  }

  /** Whether connections that have not authenticated are rejected now. */
  public boolean isEnforced() {
    return enforced.isDone();
  }

  /** Completes when enforcement begins. */
  public CompletionStage<Void> whenEnforced() {
    return enforced.minimalCompletionStage();
  }

  /** Begins enforcement, if it is enabled. */
  public void enforce() {
    if (enabled && enforced.complete(null)) {
      LOG.info("The peer ports demand the API key");
    }
  }

  /** Whether every member is known to understand a challenge. */
  public synchronized boolean clusterAuthenticates() {
    if (isEnforced()) {
      return true;
    }
    if (others == null) {
      return false;
    }
    var all =
        others.stream().map(at -> outcomes.getOrDefault(at, Outcome.UNAUTHENTICATED)).toList();
    return all.contains(Outcome.ENFORCING) || !all.contains(Outcome.UNAUTHENTICATED);
  }

  /** Sets the addresses of all other members. */
  public synchronized void members(Set<PeerAddress> addresses) {
    others = Set.copyOf(addresses);
    review();
  }

  /** Counts only connections made by this peer: an incoming one can claim any address. */
  synchronized void connected(PeerAddress to, Outcome outcome) {
    outcomes.put(to, outcome);
    review();
  }

  private void review() {
    if (clusterAuthenticates()) {
      enforce();
    }
  }

  /** Logs a failed authentication, at a bounded rate. */
  public synchronized void warn(String message) {
    long now = nanoTime.getAsLong();
    if (now - warningsSinceNanos > WARNING_PERIOD.toNanos()) {
      warnings.clear();
      warningsSinceNanos = now;
    }
    if (warnings.size() < MAX_WARNINGS_PER_PERIOD && warnings.add(message)) {
      LOG.warn("{}", message);
    }
  }
}
