package io.sampo.cluster.wire;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What this peer knows about one member: its accepted run, its addresses and its protocol version.
 * Thread-safe. It calls connections only outside its lock, because they call it inside theirs.
 */
final class KnownMember {
  private static final Logger LOG = LoggerFactory.getLogger(KnownMember.class);

  /** An open connection with the member. */
  interface Connection {
    void ping();

    void close();
  }

  /** An accepted run, with its open connections. */
  static final class Run {
    final UUID id;
    final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    volatile long heardNanos;

    Run(UUID id) {
      this.id = id;
    }
  }

  /** The verdict on a run's claim, and the run that is accepted after it. */
  record Claim(Verdict verdict, Run holder) {}

  private final long id;
  private final Duration silenceLimit;
  private final RunArbiter arbiter;
  private final AddressRotation addresses;
  private final Consumer<PeerAddress> redirect;

  private volatile @Nullable Run run;
  private volatile @Nullable ConnectFailure failure;

  /** When the member last answered or restarted. Attempts that began earlier are outdated. */
  private OptionalLong reachedNanos = OptionalLong.empty();

  /** The announced protocol version; 0 until the first connection. */
  private volatile int protocol;

  /**
   * Creates the entry of a member that has not been reached.
   *
   * @param redirect is told when the member is found at an address
   */
  KnownMember(
      long id,
      Duration silenceLimit,
      Supplier<Optional<PeerAddress>> registered,
      Consumer<PeerAddress> redirect) {
    this.id = id;
    this.silenceLimit = silenceLimit;
    this.arbiter = new RunArbiter(silenceLimit);
    this.addresses = new AddressRotation(registered);
    this.redirect = redirect;
  }

  long id() {
    return id;
  }

  /**
   * Judges the run at the other end of a connection. A new run takes over the member's address, and
   * ends the connections of its predecessor.
   *
   * @param at where that run listens
   */
  Claim claim(UUID claimant, PeerAddress at, Connection connection, long nowNanos) {
    Run before;
    Claim claim;
    synchronized (this) {
      before = run;
      var holder = before == null ? new Run(claimant) : before;
      var verdict =
          arbiter.judge(claimant, !holder.connections.isEmpty(), holder.heardNanos, nowNanos);
      if (verdict == Verdict.ACCEPTED) {
        holder = holder.id.equals(claimant) ? holder : new Run(claimant);
        holder.heardNanos = nowNanos;
        holder.connections.add(connection);
        if (holder != before) {
          addresses.settle(at);
          run = holder;
          onReached(nowNanos);
        }
      }
      claim = new Claim(verdict, holder);
    }
    if (claim.holder() != before) {
      close(before);
      redirect.accept(at);
    } else if (claim.verdict() == Verdict.CONTESTED) {
      claim.holder().connections.forEach(Connection::ping);
    }
    return claim;
  }

  boolean isHeldBy(Run holder) {
    return run == holder;
  }

  /** Returns the accepted run if it has an open connection and was heard within the limit. */
  Optional<UUID> liveRun(long nowNanos) {
    var holder = run;
    return holder != null
            && !holder.connections.isEmpty()
            && nowNanos - holder.heardNanos < silenceLimit.toNanos()
        ? Optional.of(holder.id)
        : Optional.empty();
  }

  synchronized Optional<PeerAddress> address() {
    return addresses.current();
  }

  /** Tries this address next, unless the member's run is alive. */
  void suggest(PeerAddress address, long nowNanos) {
    synchronized (this) {
      if (liveRun(nowNanos).isPresent() || !addresses.prefer(address)) {
        return;
      }
    }
    redirect.accept(address);
  }

  /** Makes the next attempt use another of the member's addresses, if it has one. */
  synchronized void skip(PeerAddress address) {
    addresses.skip(address);
  }

  /** Records an attempt to connect that has not reached the member. */
  synchronized void onFailure(ConnectFailure attempt) {
    if (reachedNanos.isEmpty() || attempt.sinceNanos() - reachedNanos.getAsLong() >= 0) {
      var last = failure;
      failure = last == null ? attempt : last.then(attempt);
    }
  }

  /** Records that an outgoing connection has reached the member. */
  synchronized void onReached(long nowNanos) {
    failure = null;
    reachedNanos = OptionalLong.of(nowNanos);
  }

  Optional<ConnectFailure> failure(long nowNanos) {
    var last = failure;
    return last != null && last.isRecent(nowNanos) ? Optional.of(last) : Optional.empty();
  }

  Optional<Integer> protocol() {
    int announced = protocol;
    return announced == 0 ? Optional.empty() : Optional.of(announced);
  }

  void onProtocol(int announced) {
    if (protocol != announced) {
      protocol = announced;
      LOG.info(
          "Protocol version of {}: {}; this peer uses {}",
          Hello.name(id),
          announced,
          PeerProtocolVersions.CURRENT);
    }
  }

  void disconnect() {
    close(run);
  }

  private void close(@Nullable Run ended) {
    if (ended != null) {
      List.copyOf(ended.connections).forEach(Connection::close);
    }
  }
}
