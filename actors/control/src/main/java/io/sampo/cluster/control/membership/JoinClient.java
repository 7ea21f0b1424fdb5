package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.membership.MembershipMessages.JoinReply;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.PeerRegistry;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRequestException;
import io.sampo.shard.model.ReplicaId;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a peer's join requests to a member of the cluster. */
public record JoinClient(PeerClient peers, LongSupplier nanoTime) {
  private static final Logger LOG = LoggerFactory.getLogger(JoinClient.class);
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final String UNREACHABLE_ADVICE = ". Check --bootstrap, and start that peer";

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

  /** The result of a successful join. {@link JoinDecision.Admit} has the last three components. */
  public record Admitted(
      MemberId member,
      MemberId leader,
      Lineage lineage,
      PeerRegistry peers,
      List<ReplicaId> lost,
      List<ReplicaId> altered,
      boolean keepsReplicas) {}

  /** Signals that a join was rejected or timed out. */
  public static final class JoinFailedException extends Exception {
    private static final long serialVersionUID = 1;

    JoinFailedException(String reason) {
      super(reason);
    }
  }

  /** Sends a request once, for a caller that sees the outcome in the metadata. */
  public CompletionStage<?> send(JoinRequest request, PeerAddress to) {
    return peers.ask(to, MembershipMessages.JOIN, request, RETRY_INTERVAL);
  }

  /** Repeats a request until it is accepted or rejected, or the timeout expires. Blocks. */
  public Admitted join(JoinRequest request, PeerAddress to, Duration limit)
      throws JoinFailedException {
    long deadlineNanos = nanoTime.getAsLong() + limit.toNanos();
    var last = "no response from " + to + UNREACHABLE_ADVICE;
    var firstReply = new CompletableFuture<JoinReply>();
    try {
      for (long left = limit.toNanos(); left > 0; left = deadlineNanos - nanoTime.getAsLong()) {
        try {
          var attempt =
              peers
                  .ask(to, MembershipMessages.JOIN, request, REQUEST_TIMEOUT)
                  .thenAccept(firstReply::complete)
                  .toCompletableFuture();
          CompletableFuture.anyOf(firstReply, attempt)
              .get(Math.min(left, RETRY_INTERVAL.toNanos()), TimeUnit.NANOSECONDS);
          return admitted(firstReply.join());
        } catch (ExecutionException | TimeoutException e) {
          var cause = e.getCause();
          if (cause != null && cause.getMessage() != null) {
            boolean isUnreachable =
                cause instanceof PeerRequestException failure && !failure.mayHaveArrived();
            last = to + ": " + cause.getMessage() + (isUnreachable ? UNREACHABLE_ADVICE : "");
          }
          LOG.debug("Join request to {} failed: {}", to, e.toString());
        }
        Thread.sleep(PAUSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new JoinFailedException("interrupted");
    }
    throw new JoinFailedException(
        "no peer let this one in within " + limit.toSeconds() + " s: " + last);
  }

  private static Admitted admitted(JoinReply reply) throws JoinFailedException {
    if (reply.refusal() != null) {
      throw new JoinFailedException(reply.refusal());
    }
    return new Admitted(
        new MemberId(reply.member()),
        new MemberId(reply.leader()),
        new Lineage(reply.cluster(), Objects.requireNonNullElse(reply.ancestors(), List.of())),
        reply.peers(),
        Objects.requireNonNullElse(reply.lost(), List.of()),
        Objects.requireNonNullElse(reply.altered(), List.of()),
        Objects.requireNonNullElse(reply.hasReplicas(), true));
  }
}
