package io.sampo.cluster.backup.task;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.model.PeerUse;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Has any peer run its part of a backup, restore, fork or archive. Such a task may take hours, so
 * its caller waits for as long as the peer is alive. Thread-safe.
 */
public record PeerTasks(PeerClient client, ClusterMembershipView members, Scheduler scheduler) {
  private static final ObjectMapper JSON = CatalogCodec.newMapper();

  /** A request may copy whole shards, so normally it fails because its peer is down. */
  private static final Duration WORK_TIMEOUT = Duration.ofDays(1);

  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LIVENESS_POLL = Duration.ofSeconds(5);
  private static final int MAX_SILENT_POLLS = 3;

  /** Declares a task. All of them share one service, so its name must be unique among them. */
  public static <Q, R> PeerCall<Q, R> call(String name, Class<Q> request, Class<R> response) {
    return PeerCall.named(PeerRpcService.BACKUP, name, JSON, request, response);
  }

  /** Serves a call with work that may block. */
  public <Q, R> void serve(PeerCall<Q, R> call, Executor executor, Function<Q, R> work) {
    client.serve(
        call, request -> CompletableFuture.supplyAsync(() -> work.apply(request), executor));
  }

  /** Serves a call whose response only confirms that the work is done. */
  public <Q> void serveAction(PeerCall<Q, Boolean> call, Executor executor, Consumer<Q> work) {
    serve(
        call,
        executor,
        request -> {
          work.accept(request);
          return true;
        });
  }

  public PeerId self() {
    return client.self();
  }

  public boolean canAsk(PeerId peer) {
    return client.canAsk(peer);
  }

  /** Returns the peers that can be asked and are not leaving. */
  public List<PeerId> candidates() {
    return members.candidates(PeerUse.WORK).stream().filter(this::canAsk).toList();
  }

  /** Fails with the task's own error, or with {@code ShardUnavailable} if there is no response. */
  public <Q, R> CompletableFuture<R> ask(PeerId peer, PeerCall<Q, R> call, Q request) {
    var response = client.ask(peer, call, request, WORK_TIMEOUT).toCompletableFuture();
    if (peer.equals(self())) {
      return response; // no response can be lost
    }
    var done = new CompletableFuture<Void>();
    var silence = new CompletableFuture<R>();
    watch(peer, done, silence, 0);
    return response
        .applyToEither(silence, Function.identity())
        .handle((result, failure) -> {
          done.complete(null);
          if (failure == null) {
            return result;
          }
          var cause = Futures.cause(failure);
          throw cause instanceof RejectedException rejected
              ? rejected
              : RejectedException.shardUnavailable(
                  "peer %s does not respond: %s".formatted(peer, cause.getMessage()));
        });
  }

  /** Asks a peer, and {@linkplain #await waits} for its response. */
  public <Q, R> R await(PeerId peer, PeerCall<Q, R> call, Q request) {
    return await(ask(peer, call, request));
  }

  /**
   * Joins a task, unless the thread is interrupted. A peer that stops discards its queued tasks,
   * which then never complete, and waits for the threads that it has interrupted.
   */
  public static <T> T await(CompletionStage<T> task) {
    try {
      return task.toCompletableFuture().get();
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CompletionException(RejectedException.shardUnavailable("this peer is stopping"));
    }
  }

  /**
   * Fails {@code silence} if the peer stays down. The timer must not retain the response, which can
   * be large.
   */
  private void watch(
      PeerId peer, CompletableFuture<Void> done, CompletableFuture<?> silence, int silentPolls) {
    if (silentPolls == MAX_SILENT_POLLS) {
      silence.completeExceptionally(new TimeoutException("it is down"));
    } else if (!done.isDone()) {
      scheduler.later(
          LIVENESS_POLL,
          () ->
              watch(peer, done, silence, members.allows(PeerUse.WORK, peer) ? 0 : silentPolls + 1));
    }
  }

  /**
   * Asks all other peers. Those that fail or do not respond in time are reported as missing.
   * Blocks.
   */
  public <Q, R> PeerClient.Responses<R> askOthers(PeerCall<Q, R> call, Q request) {
    return Futures.join(client.askOthers(call, request, LOOKUP_TIMEOUT));
  }

  /** Returns the warning of a list to which a peer has not contributed its {@code items}. */
  public static String describeMissing(PeerId peer, String items) {
    return "Peer %s does not respond. Unless it shares its store, the list lacks its %s"
        .formatted(peer, items);
  }
}
