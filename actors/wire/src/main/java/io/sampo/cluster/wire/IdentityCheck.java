package io.sampo.cluster.wire;

import io.sampo.cluster.wire.KnownMember.Connection;
import io.sampo.runtime.WarningLimiter;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.slf4j.LoggerFactory;

/// Makes a connection reach a member, not an address. Thread-safe.
///
/// A *member* is a Raft member of this peer's cluster, and a *run* one process that claims to be
/// it. A *stranger* names no member: it has not been identified yet, or it calls a plain address.
/// After authentication, and before any message:
///
/// 1. The initiator sends its {@link Hello} and the member that it wants.
/// 2. The acceptor checks that it is this member of the initiator's cluster, and judges the
///    initiator's run ({@link RunArbiter}). It replies with its Hello and its {@link Verdict}.
/// 3. The initiator checks cluster, member and run in the same way, and then starts sending.
///
/// After a refusal the connection closes, and the next one resolves the name again. Invariants:
///
/// - Only a member's accepted run counts as its activity, or sets its protocol version.
/// - While that run is alive, nothing changes the member's address.
/// - A stranger reaches only the services that are open to strangers.
/// - A caller that is not admitted does not learn the cluster's id, which members are known by.
/// - A run that learns of another run in its place is a stranger from then on.
final class IdentityCheck {

  /** The result of the check at the end that has opened a connection. */
  sealed interface Outcome {}

  record Opened(Standing standing) implements Outcome {}

  record Refused(ConnectError error) implements Outcome {
    Refused(String reason) {
      this(new ConnectError(ConnectError.Kind.NOT_ADMITTED, reason));
    }
  }

  /** The result of the check at the end that has accepted a connection. */
  record Reply(Hello hello, Verdict verdict, Standing standing) {}

  /** A contest counts for this long after a refusal; the next attempt follows much sooner. */
  private static final Duration CONTEST_EXPIRY = Duration.ofSeconds(1);

  private final Hello stranger;
  private final Duration silenceLimit;
  private final LongSupplier nanoTime;
  private final FailureDetector detector;
  private final BiConsumer<Long, PeerAddress> onFound;
  private final WarningLimiter warnings;
  private final Map<Long, KnownMember> members = new ConcurrentHashMap<>();
  private final CompletableFuture<String> superseded = new CompletableFuture<>();
  private volatile Hello own;
  private volatile long self = Hello.NOBODY;
  private volatile MemberDirectory directory = MemberDirectory.EMPTY;
  private volatile long contestedUntilNanos;

  /** {@code onFound} is told at which address a member is now expected, and must not block. */
  IdentityCheck(
      Hello stranger,
      Duration silenceLimit,
      LongSupplier nanoTime,
      FailureDetector detector,
      BiConsumer<Long, PeerAddress> onFound) {
    this.stranger = stranger;
    this.own = stranger;
    this.silenceLimit = silenceLimit;
    this.nanoTime = nanoTime;
    this.detector = detector;
    this.onFound = onFound;
    this.contestedUntilNanos = nanoTime.getAsLong();
    this.warnings = new WarningLimiter(LoggerFactory.getLogger(IdentityCheck.class), nanoTime);
  }

  synchronized void identify(UUID cluster, long member) {
    if (self != Hello.NOBODY) {
      throw new IllegalStateException("this peer is already " + Hello.name(self));
    }
    self = member;
    own = new Hello(cluster, member, stranger.run(), stranger.address());
  }

  /** Returns this peer's member id, or {@link Hello#NOBODY} before it is identified. */
  long self() {
    return self;
  }

  Hello own() {
    return own;
  }

  void follow(MemberDirectory registry) {
    directory = registry;
  }

  CompletionStage<String> whenSuperseded() {
    return superseded.minimalCompletionStage();
  }

  boolean isContested() {
    return nanoTime.getAsLong() - contestedUntilNanos < 0;
  }

  KnownMember member(long id) {
    var known = members.get(id);
    return known != null
        ? known
        : members.computeIfAbsent(
            id,
            _ ->
                new KnownMember(
                    id,
                    silenceLimit,
                    () ->
                        id == self
                            ? Optional.of(stranger.address())
                            : directory.addressOf().apply(id),
                    address -> onFound.accept(id, address)));
  }

  Optional<UUID> liveRunOf(long id) {
    return id == self
        ? Optional.of(stranger.run())
        : Optional.ofNullable(members.get(id)).flatMap(it -> it.liveRun(nanoTime.getAsLong()));
  }

  void suggest(long id, PeerAddress address) {
    if (id != self) {
      member(id).suggest(address, nanoTime.getAsLong());
    }
  }

  /** Step 1: returns the Hello for a connection to a member, or to {@link Hello#NOBODY}. */
  Hello introduce(long wanted) {
    return wanted == Hello.NOBODY ? stranger : own;
  }

  /** Returns true if the sender knows the id of this peer's cluster, as only members do. */
  boolean isOfOwnCluster(Hello other) {
    var hello = own;
    return !hello.isStranger() && !other.isStranger() && other.cluster().equals(hello.cluster());
  }

  /** Step 2 for a caller that is not admitted. */
  Reply refuseUnlisted() {
    return new Reply(stranger, Verdict.UNLISTED, Standing.STRANGER);
  }

  /** Step 2: judges the Hello of an incoming connection. */
  Reply onHello(Hello other, long wanted, int protocol, Connection connection) {
    var hello = own;
    if (other.isStranger()) {
      return new Reply(hello, Verdict.ACCEPTED, Standing.STRANGER);
    }
    if (hello.isStranger()) {
      return new Reply(hello, Verdict.MISMATCH, Standing.STRANGER);
    }
    if (!other.cluster().equals(hello.cluster())) {
      warnings.warn(
          "Refused a connection from %s at %s, which belongs to another cluster"
              .formatted(Hello.name(other.member()), other.address()));
      return new Reply(hello, Verdict.MISMATCH, Standing.STRANGER);
    }
    if (wanted != hello.member() || isTwin(other)) {
      suggest(other.member(), other.address());
      return new Reply(hello, Verdict.MISMATCH, Standing.STRANGER);
    }
    var claim = claim(other, other.address(), protocol, connection);
    return new Reply(hello, claim.verdict(), standing(other.member(), claim, connection));
  }

  /** Step 3: judges the reply on a connection that was opened to {@code at}. */
  Outcome onReply(
      long wanted, PeerAddress at, Hello other, Verdict verdict, int protocol, Connection via) {
    if (verdict == Verdict.UNLISTED && wanted == Hello.NOBODY) {
      return new Refused(
          ("%s does not admit this address without a key. Give all peers a service.api_key, or list the"
                  + " address in its service.keyless_clients")
              .formatted(at));
    }
    if (wanted == Hello.NOBODY) {
      return new Opened(Standing.STRANGER);
    }
    var hello = own;
    if (hello.isStranger()) {
      return new Refused("this process does not act as a member");
    }
    if (other.isStranger()) {
      return new Refused("the process at %s has not started as a member".formatted(at));
    }
    if (!other.cluster().equals(hello.cluster())) {
      return mismatch(wanted, at, Hello.name(other.member()) + " of another cluster");
    }
    if (other.member() != wanted) {
      followMove(wanted, other);
      return mismatch(wanted, at, Hello.name(other.member()));
    }
    if (isTwin(other)) {
      return mismatch(wanted, at, "another process with its identity");
    }
    var claim = claim(other, at, protocol, via);
    if (claim.verdict() != Verdict.ACCEPTED) {
      return new Refused("a second process of %s answers at %s".formatted(Hello.name(wanted), at));
    }
    // Only now is the verdict known to come from the member, and not from a copy of it.
    if (verdict != Verdict.ACCEPTED) {
      claim.holder().connections.remove(via);
      return onRefusal(wanted, verdict);
    }
    member(wanted).onReached(nanoTime.getAsLong());
    return new Opened(standing(wanted, claim, via));
  }

  /** Returns true if this peer's connections to the member at an address fail. */
  boolean failsToReach(PeerAddress address) {
    return directory
        .memberAt()
        .apply(address)
        .flatMap(id -> member(id).failure(nanoTime.getAsLong()))
        .isPresent();
  }

  void warn(String message) {
    warnings.warn(message);
  }

  private boolean isTwin(Hello other) {
    return other.member() == self && !other.run().equals(stranger.run());
  }

  private KnownMember.Claim claim(Hello other, PeerAddress at, int protocol, Connection via) {
    var member = member(other.member());
    var claim = member.claim(other.run(), at, via, nanoTime.getAsLong());
    switch (claim.verdict()) {
      case ACCEPTED -> {
        member.onProtocol(protocol);
        detector.recordActivity(other.member(), nanoTime.getAsLong());
      }
      case DUPLICATE, REPLACED ->
          warnings.warn(
              "Refused a second process of %s at %s. One of them runs on a copy of its storage"
                  .formatted(Hello.name(other.member()), other.address()));
      case CONTESTED, MISMATCH, UNLISTED -> {}
    }
    return claim;
  }

  private Standing standing(long id, KnownMember.Claim claim, Connection connection) {
    if (claim.verdict() != Verdict.ACCEPTED) {
      return Standing.STRANGER;
    }
    var member = member(id);
    var run = claim.holder();
    return new Standing() {
      @Override
      public boolean onFrame() {
        if (!member.isHeldBy(run)) {
          return false;
        }
        long now = nanoTime.getAsLong();
        run.heardNanos = now;
        detector.recordActivity(id, now);
        return true;
      }

      @Override
      public void onClosed() {
        run.connections.remove(connection);
      }
    };
  }

  /**
   * Learns from a member that answers in the place of another. If it has moved there, the wanted
   * one may have its old address. Following these hints finds every member after any permutation.
   */
  private void followMove(long wanted, Hello other) {
    suggest(other.member(), other.address());
    directory
        .addressOf()
        .apply(other.member())
        .filter(registered -> !registered.equals(other.address()))
        .ifPresent(registered -> suggest(wanted, registered));
  }

  private static Refused mismatch(long wanted, PeerAddress at, String who) {
    var reason = "%s answers at %s instead of %s".formatted(who, at, Hello.name(wanted));
    return new Refused(new ConnectError(ConnectError.Kind.STRANGER, reason));
  }

  private Refused onRefusal(long by, Verdict verdict) {
    var name = Hello.name(by);
    return switch (verdict) {
      case ACCEPTED, MISMATCH, UNLISTED -> new Refused(name + " has refused the connection");
      case CONTESTED -> {
        contestedUntilNanos = nanoTime.getAsLong() + CONTEST_EXPIRY.toNanos();
        yield new Refused(name + " still waits for this peer's previous process");
      }
      case DUPLICATE -> supersede(name + " is in contact with another process of this peer");
      case REPLACED -> supersede(name + " has accepted another process in the place of this one");
    };
  }

  private Refused supersede(String reason) {
    own = stranger;
    superseded.complete(reason);
    members.values().forEach(KnownMember::disconnect);
    return new Refused(reason);
  }
}
