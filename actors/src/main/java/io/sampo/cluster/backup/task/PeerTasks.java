package io.sampo.cluster.backup.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.backup.incremental.BackupRequest;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.membership.PeerBroadcastClient;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.replication.ClusterMembershipView;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends a {@link BackupRequest} to any peer, including this one, and passes its error on.
 * Thread-safe.
 */
public final class PeerTasks {
  private static final ObjectMapper JSON = CatalogCodec.newMapper();
  private static final PeerBroadcastClient.Type<JsonNode, JsonNode> TYPE =
      new PeerBroadcastClient.Type<>(PeerRpcService.BACKUP, JsonNode.class, JsonNode.class);

  /** A request may copy whole shards, so normally it fails because its peer is down. */
  private static final Duration WORK_TIMEOUT = Duration.ofDays(1);

  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration LIVENESS_POLL = Duration.ofSeconds(5);
  private static final int MAX_SILENT_POLLS = 3;

  private record Response(@Nullable JsonNode result, @Nullable Rejection error) {}

  private final PeerId self;
  private final PeerBroadcastClient network;
  private final ClusterMembershipView members;
  private final Function<BackupRequest<?>, CompletionStage<?>> handler;

  /** Creates the client; {@code handler} runs requests on this peer without blocking. */
  PeerTasks(
      PeerId self,
      PeerBroadcastClient network,
      ClusterMembershipView members,
      Function<BackupRequest<?>, CompletionStage<?>> handler) {
    this.self = self;
    this.network = network;
    this.members = members;
    this.handler = handler;
  }

  /** Starts handling the requests of other peers. */
  void serve() {
    network.serve(
        TYPE,
        json ->
            handler
                .apply(JSON.convertValue(json, BackupRequest.class))
                .thenApply(result -> new Response(JSON.valueToTree(result), null))
                .exceptionally(failure -> new Response(null, rejection(Futures.cause(failure))))
                .thenApply(JSON::<JsonNode>valueToTree));
  }

  private Rejection rejection(Throwable failure) {
    return failure instanceof RejectedException rejected
        ? rejected.rejection()
        : new Rejection.Internal(
            "peer %s: %s"
                .formatted(
                    self, Objects.requireNonNullElseGet(failure.getMessage(), failure::toString)));
  }

  PeerId self() {
    return self;
  }

  /** Returns true if the peer is alive and its release knows these requests. */
  public boolean canAsk(PeerId peer) {
    return peer.equals(self) || network.canAsk(peer);
  }

  /** Returns the peers that can be asked and may receive replicas. */
  List<PeerId> candidates() {
    return members.placementCandidates().stream().filter(this::canAsk).toList();
  }

  public <R> CompletableFuture<R> ask(PeerId peer, BackupRequest<R> request) {
    if (peer.equals(self)) {
      return handler.apply(request).thenApply(request.responseType()::cast).toCompletableFuture();
    }
    var response =
        network.ask(peer, TYPE, JSON.valueToTree(request), WORK_TIMEOUT).toCompletableFuture();
    var done = new CompletableFuture<Void>();
    var silence = new CompletableFuture<JsonNode>();
    watch(peer, done, silence, 0);
    return response
        .applyToEither(silence, Function.identity())
        .handle(
            (json, failure) -> {
              done.complete(null);
              if (failure != null) {
                throw new RejectedException(
                    new Rejection.ShardUnavailable(
                        "peer %s does not respond: %s"
                            .formatted(peer, Futures.cause(failure).getMessage())));
              }
              return result(request, json);
            });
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
      SystemScheduler.INSTANCE.later(
          LIVENESS_POLL,
          () -> watch(peer, done, silence, members.isAlive(peer) ? 0 : silentPolls + 1));
    }
  }

  /**
   * Asks all other peers. Those that fail or do not respond in time are reported as missing.
   * Blocks.
   */
  public <R> PeerBroadcastClient.Responses<R> askOthers(BackupRequest<R> request) {
    var responses =
        network
            .askOthers(TYPE, JSON.valueToTree(request), LOOKUP_TIMEOUT)
            .toCompletableFuture()
            .join();
    var results = new HashMap<PeerId, R>();
    var missing = new ArrayList<>(responses.missing());
    responses
        .byPeer()
        .forEach(
            (peer, json) -> {
              try {
                results.put(peer, result(request, json));
              } catch (RejectedException _) {
                missing.add(peer);
              }
            });
    return new PeerBroadcastClient.Responses<>(results, missing);
  }

  private static <R> R result(BackupRequest<R> request, JsonNode json) {
    var response = JSON.convertValue(json, Response.class);
    if (response.error() != null) {
      throw new RejectedException(response.error());
    }
    return JSON.convertValue(response.result(), request.responseType());
  }

  /** Waits until all requests have ended, and throws if one has failed. */
  static void awaitAll(Collection<? extends CompletableFuture<?>> requests) {
    CompletableFuture.allOf(requests.toArray(CompletableFuture[]::new)).join();
  }
}
