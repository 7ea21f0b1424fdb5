package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.replication.LeaderElector;
import io.sampo.storage.io.CpuQuota;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for metadata changes on this peer. It waits for a leader, retries the command
 * under one id until the deadline, and completes once the local catalog has the change.
 * Thread-safe.
 */
public record MetadataCommandClient(
    RaftGroup group,
    CoordinatorClient coordinator,
    ProtocolVersionCheck readers,
    Catalog catalog,
    PeerId self,
    InstantSource clock,
    Supplier<UUID> ids,
    Scheduler scheduler,
    Interceptor interceptor) {
  /** How long a metadata change may take to commit if the caller sets no timeout. */
  public static final Duration DEFAULT_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofSeconds(10));

  /**
   * The timeout of one request to the coordinator. It is short enough to allow several attempts
   * within the shortest client timeout.
   */
  private static final Duration ATTEMPT_TIMEOUT = CpuQuota.OWN.stretch(Duration.ofMillis(400));

  /** The pause between attempts, which prevents a busy loop while the coordinator is down. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  private static final Duration LEADER_POLL = Duration.ofMillis(25);

  private static final String UNKNOWN_OUTCOME =
      "The outcome is unknown: the change may still take effect";

  /** Adds work before or after certain commands. It has to limit its own time. */
  public interface Interceptor {
    CompletionStage<Boolean> around(
        CatalogCommand command, Supplier<CompletionStage<Boolean>> send);
  }

  public MetadataCommandClient(
      RaftGroup group,
      CoordinatorClient coordinator,
      ProtocolVersionCheck readers,
      Catalog catalog,
      PeerId self,
      InstantSource clock,
      Supplier<UUID> ids,
      Scheduler scheduler) {
    this(
        group, coordinator, readers, catalog, self, clock, ids, scheduler, (_, send) -> send.get());
  }

  /**
   * Executes a catalog command, or fails with a {@code RejectedException}. A timeout error says
   * whether the outcome is unknown, in which case the command may still commit within one Raft
   * round.
   *
   * @param timeout null means {@link #DEFAULT_TIMEOUT}
   */
  public CompletionStage<Boolean> execute(CatalogCommand command, @Nullable Duration timeout) {
    var tooLarge = MetadataChangeLimits.rejection(command);
    if (tooLarge.isPresent()) {
      return RejectedException.failed(tooLarge.get());
    }
    var allowed = Objects.requireNonNullElse(timeout, DEFAULT_TIMEOUT);
    return interceptor.around(command, () -> submit(command, allowed));
  }

  /** Returns a client that sends each command through {@code around}. */
  public MetadataCommandClient with(Interceptor around) {
    return new MetadataCommandClient(
        group, coordinator, readers, catalog, self, clock, ids, scheduler, around);
  }

  private CompletionStage<Boolean> submit(CatalogCommand command, Duration allowed) {
    var call = new Call(ids.get(), command, allowed);
    call.attempt();
    return call.result;
  }

  /**
   * Commits the replica on {@code peer} as Dead, if it is still in state {@code from}. Rejected if
   * {@code claimant}, the reporting peer, has an out-of-sync replica of the shard.
   */
  public CompletionStage<Boolean> declareDead(
      ReplicaId replica, PeerId peer, ReplicaState from, PeerId claimant, Duration limit) {
    return execute(
        new CatalogCommand.DeclareDead(replica.collection(), replica.shard(), peer, from, claimant),
        limit);
  }

  /** Makes a replica the leader of its shard, as {@link LeaderElector#claim} describes. */
  public CompletionStage<Boolean> claimLeadership(
      ReplicaId replica, PeerId peer, long epoch, Duration limit) {
    return execute(
        new CatalogCommand.ClaimLeadership(replica.collection(), replica.shard(), peer, epoch),
        limit);
  }

  /** Returns true if all peers are known to have this protocol version or a later one. */
  public boolean allPeersSupport(int protocol) {
    return readers.allPeersSupport(protocol);
  }

  /** One command in flight, with its retries. */
  private final class Call {
    private final UUID id;
    private final CatalogCommand command;
    private final Duration allowed;
    private final long deadlineNanos;
    private final Instant deadline;
    private final CompletableFuture<Boolean> result = new CompletableFuture<>();

    /** The local catalog index at the first attempt, once there has been one. */
    private @Nullable Long firstSentAt;

    Call(UUID id, CatalogCommand command, Duration allowed) {
      this.id = id;
      this.command = command;
      this.allowed = allowed;
      this.deadlineNanos = scheduler.nanoTime() + allowed.toNanos();
      this.deadline = clock.instant().plus(allowed);
    }

    void attempt() {
      // A slow coordinator may respond to every attempt too late, although it has done the change.
      var state = catalog.state();
      var outcome = state.outcomes().of(id);
      if (outcome.isPresent()) {
        responded(new Coordinator.Response(outcome.get(), state.index()));
        return;
      }
      var left = Duration.ofNanos(deadlineNanos - scheduler.nanoTime());
      if (!left.isPositive()) {
        result.completeExceptionally(new RejectedException(timedOut()));
        return;
      }
      if (group.view().leader().isEmpty()) {
        later(LEADER_POLL);
        return;
      }
      var request = new CoordinatorRequest(id, command, self, deadline, firstSentAt);
      if (firstSentAt == null) {
        firstSentAt = catalog.state().index();
      }
      var limit = left.compareTo(ATTEMPT_TIMEOUT) < 0 ? left : ATTEMPT_TIMEOUT;
      coordinator
          .ask(request, limit)
          .whenComplete((response, failure) -> {
            if (failure == null) {
              responded(response);
            } else {
              later(PAUSE);
            }
          });
    }

    private void later(Duration pause) {
      scheduler.later(pause, this::attempt);
    }

    private void responded(Coordinator.Response response) {
      var left = Duration.ofNanos(Math.max(1, deadlineNanos - scheduler.nanoTime()));
      catalog
          .await(response.index(), left)
          .whenComplete((_, failure) -> {
            var rejection = response.outcome().refusal();
            if (rejection != null) {
              result.completeExceptionally(new RejectedException(rejection));
            } else if (failure != null) {
              result.completeExceptionally(
                  new RejectedException(
                      commitFailed("It is done, and this peer has not seen it yet")));
            } else {
              result.complete(response.outcome().result());
            }
          });
    }

    private Rejection timedOut() {
      if (group.view().condition() instanceof RaftMemberStatus.Condition.Failed failed
          && failed.isDiskFull()) {
        return new Rejection.InsufficientStorage(
            "the disk of peer %s has no room for its metadata%s"
                .formatted(self, firstSentAt == null ? "" : ". " + UNKNOWN_OUTCOME));
      }
      return firstSentAt != null
          ? commitFailed(UNKNOWN_OUTCOME)
          : new Rejection.Internal(
              "Failed to propose operation: leader is not established within "
                  + allowed.toSeconds()
                  + "s. Start a majority of the peers. If they are lost for good, start a survivor"
                  + " with --reinit and without --bootstrap");
    }

    private Rejection commitFailed(String reason) {
      return new Rejection.Internal(
          "Waiting for consensus operation commit failed. Timeout set at: "
              + allowed.toSeconds()
              + " seconds. "
              + reason);
    }
  }
}
