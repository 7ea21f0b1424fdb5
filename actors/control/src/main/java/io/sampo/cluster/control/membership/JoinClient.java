package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.membership.MembershipMessages.JoinReply;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.membership.MembershipMessages.StatusRequest;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a starting peer's join request to the cluster's members. Methods block. */
public final class JoinClient {
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
  private static final Duration PAUSE = Duration.ofMillis(100);

  /**
   * How long to wait for a reply before sending another join request. The wait is short because a
   * request to a peer that is still starting is lost. Retries are idempotent.
   */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

  /**
   * The timeout of one join request. Earlier requests stay open while retries are sent, because a
   * busy leader may answer every request late.
   */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

  /**
   * The timeout of the startup query in which a peer asks the others whether it has been removed
   * from the cluster.
   */
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

  private final PeerClient peers;
  private final LongSupplier nanoTime;

  /**
   * The result of a successful join.
   *
   * @param hasReplicas true if the catalog lists a replica on this peer; empty if the leader does
   *     not report that
   */
  public record Admitted(
      MemberId member,
      MemberId leader,
      UUID cluster,
      PeerRegistry peers,
      Optional<Boolean> hasReplicas) {}

  /** Signals that a join was rejected or timed out. */
  public static final class JoinFailedException extends Exception {
    private static final long serialVersionUID = 1;

    JoinFailedException(String why) {
      super(why);
    }
  }

  public JoinClient(PeerClient peers, LongSupplier nanoTime) {
    this.peers = peers;
    this.nanoTime = nanoTime;
  }

  /**
   * Sends a join request to each address in {@code at} until a peer accepts or rejects the request,
   * or the timeout expires.
   *
   * @param member this peer's previous Raft member id, or null if it has no log
   * @param token an idempotency key
   */
  public Admitted join(
      PeerId self,
      String uri,
      String version,
      @Nullable MemberId member,
      UUID token,
      Collection<PeerAddress> at,
      Duration limit)
      throws JoinFailedException {
    var request =
        new JoinRequest(
            self.value(),
            uri,
            version,
            member == null ? null : member.value(),
            token,
            PeerProtocolVersions.CURRENT);
    long deadlineNanos = nanoTime.getAsLong() + limit.toNanos();
    var last = at.isEmpty() ? "nobody is known" : "no response from " + at;
    var firstReply = new CompletableFuture<JoinReply>();
    while (nanoTime.getAsLong() - deadlineNanos < 0) {
      for (var address : at) {
        var left = Duration.ofNanos(deadlineNanos - nanoTime.getAsLong());
        if (!left.isPositive()) {
          break;
        }
        try {
          var attempt =
              peers
                  .ask(address, MembershipMessages.JOIN, request, REQUEST_TIMEOUT)
                  .thenAccept(firstReply::complete)
                  .toCompletableFuture();
          CompletableFuture.anyOf(firstReply, attempt)
              .get(Math.min(left.toNanos(), RETRY_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
          var reply = firstReply.join();
          if (reply.refusal() != null) {
            throw new JoinFailedException(reply.refusal());
          }
          return new Admitted(
              new MemberId(reply.member()),
              new MemberId(reply.leader()),
              reply.cluster(),
              reply.peers(),
              Optional.ofNullable(reply.hasReplicas()));
        } catch (ExecutionException | TimeoutException e) {
          var reason = e.getCause() == null ? null : e.getCause().getMessage();
          if (reason != null) {
            last = address + ": " + reason;
          }
          LOG.debug("Join request to {} failed: {}", address, e.toString());
        } catch (InterruptedException e) {
          Thread.currentThread().interrupt();
          throw new JoinFailedException("interrupted");
        }
      }
      pause();
    }
    throw new JoinFailedException(
        "no peer let this one in within " + limit.toSeconds() + " s: " + last);
  }

  /**
   * Asks the peers at these addresses whether the member was removed while it was down. Returns
   * false as soon as a peer that has a Raft leader still lists the member. Also returns false if no
   * peer responds.
   */
  public boolean wasRemoved(MemberId member, Collection<PeerAddress> at) {
    var request = new StatusRequest(member.value(), 0);
    var removed = new CompletableFuture<Boolean>();
    var asked =
        at.stream()
            .map(address -> peers.ask(address, MembershipMessages.STATUS, request, STATUS_TIMEOUT))
            .map(response ->
                response.thenAccept(report -> {
                  if (report.showsRemovalOf(member)) {
                    removed.complete(true);
                  } else if (report.knowsAsker() && report.leader() != null) {
                    removed.complete(false);
                  }
                }))
            .toList();
    Futures.all(asked).whenComplete((_, _) -> removed.complete(false));
    return removed.join();
  }

  private static void pause() throws JoinFailedException {
    try {
      Thread.sleep(PAUSE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new JoinFailedException("interrupted");
    }
  }
}
