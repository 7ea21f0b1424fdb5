package io.sampo.cluster.data.routing.read;

import io.sampo.cluster.data.routing.replica.NoResponseException;
import io.sampo.cluster.data.routing.replica.ReplicaNotServingException;
import io.sampo.cluster.data.routing.replica.SilentPeerException;
import io.sampo.runtime.Futures;
import io.sampo.shard.replication.ReadFanOutSettings;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardReader;
import io.sampo.storage.shard.ViewLostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a shard through several replicas, enforcing read consistency and failing over on errors.
 *
 * @param replicas in order of preference; at least as many as the consistency level requires
 * @param pin keeps all reads on the replicas that respond first; {@code null} if each may use any
 */
public record QuorumShardReader(
    List<ShardReader> replicas,
    ReadQuorum need,
    ReadFanOutSettings spread,
    @Nullable ReplicaPin pin)
    implements ShardReader {
  private record Answer<T>(ShardReader replica, T response) {}

  public QuorumShardReader {
    replicas = List.copyOf(replicas);
  }

  @Override
  public <A> CompletionStage<A> read(ShardReadRequest<A> request, Deadline deadline) {
    var points = need.responses() > 1 ? PointListRead.of(request).orElse(null) : null;
    if (points != null) {
      return new ReconcilingRead(this, pin == null ? new VersionChoice() : pin.versions(), deadline)
          .run(points)
          .thenApply(hits -> request.respond(points.toResponse(hits)));
    }
    return ask(replica -> replica.read(request, deadline), deadline)
        .thenApply(responses ->
            request instanceof ShardReadRequest.Count
                ? request.respond(
                    ReadConsistencyResolver.count(
                        responses.stream().map(Long.class::cast).toList(), need))
                : responses.getFirst());
  }

  /** Runs a call on as many replicas as the consistency level requires. */
  <T> CompletionStage<List<T>> ask(
      Function<ShardReader, CompletionStage<T>> call, Deadline deadline) {
    if (pin == null) {
      return ask(replicas, need.responses(), call, deadline);
    }
    if (!pin.pinned().isEmpty()) {
      return askPinned(pin, call, deadline);
    }
    return ask(
            replicas,
            need.responses(),
            replica -> call.apply(replica).thenApply(response -> new Answer<>(replica, response)),
            deadline)
        .thenCompose(answers -> {
          var responded = answers.stream().map(Answer::replica).toList();
          var pinned = pin.pin(responded);
          return pinned.size() == responded.size() && pinned.containsAll(responded)
              ? CompletableFuture.completedFuture(answers.stream().map(Answer::response).toList())
              : askPinned(pin, call, deadline);
        });
  }

  private <T> CompletionStage<List<T>> askPinned(
      ReplicaPin pin, Function<ShardReader, CompletionStage<T>> call, Deadline deadline) {
    var pinned = pin.pinned();
    return ask(
        pinned,
        pinned.size(),
        replica ->
            RejectedException.catching(() -> call.apply(replica))
                .exceptionallyCompose(failure ->
                    CompletableFuture.failedStage(
                        mayBeReplaced(pinned, Futures.cause(failure)) && pin.recordFailure(replica)
                            ? new ViewLostException()
                            : failure)),
        deadline);
  }

  /**
   * Returns true if another replica may serve the read that a pinned one has failed. The shards of
   * a peer that has gone may have moved since {@link #replicas} were chosen.
   */
  private boolean mayBeReplaced(List<ShardReader> pinned, Throwable cause) {
    boolean hasGone =
        cause instanceof NoResponseException && !(cause instanceof SilentPeerException);
    return hasGone || (HedgedRead.mayFailOver(cause) && !pinned.containsAll(replicas));
  }

  private <T> CompletionStage<List<T>> ask(
      List<ShardReader> candidates,
      int needed,
      Function<ShardReader, CompletionStage<T>> call,
      Deadline deadline) {
    return HedgedRead.ask(
            candidates.stream()
                .<Supplier<CompletionStage<T>>>map(view -> () -> call.apply(view))
                .toList(),
            needed,
            spread)
        .exceptionallyCompose(failure -> failed(failure, deadline));
  }

  /** Reports a timeout instead of a replica failure if the deadline has passed. */
  private static <T> CompletionStage<T> failed(Throwable failure, Deadline deadline) {
    if (!ReplicaNotServingException.matches(Futures.cause(failure))) {
      deadline.check();
    }
    return CompletableFuture.failedStage(failure);
  }

  @Override
  public boolean isRemote() {
    return true;
  }
}
