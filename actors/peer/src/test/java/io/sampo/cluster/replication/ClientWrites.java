package io.sampo.cluster.replication;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.runtime.Futures;
import io.sampo.shard.core.ReplicaStateMachine;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.RequestId;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.PayloadKeyEdit;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends clients' updates through the real dispatcher, repeats those with an idempotency key, and
 * checks what every update is promised:
 *
 * <ul>
 *   <li>RunsOnce: it runs again only if faults keep its leader from all replicas with the first
 *       run, or to override a plain write that only a removed replica had. All responses to one key
 *       agree.
 *   <li>NoLateStart: it does not start after its client has a response.
 *   <li>MinInSync: it is acknowledged only when {@code sampo_min_in_sync} replicas have it, and has
 *       no effect if it is rejected for that setting.
 * </ul>
 */
final class ClientWrites {
  private static final long MILLI = 1_000_000;
  private static final long CLIENT_TIMEOUT = 1_500 * MILLI;
  private static final int MAX_REQUESTS = 3;

  /** Peers need this long after a fault to hear from each other and to elect a coordinator. */
  static final long SETTLING = 3_000 * MILLI;

  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final Map<PointId, List<Client>> clients = new HashMap<>();
  private int keys;
  private int repetitions;

  ClientWrites(SimulatedCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** Returns the number of requests that repeated an idempotency key. */
  int repetitions() {
    return repetitions;
  }

  /** Returns options with any ordering; some have an idempotency key. */
  UpdateOptions anyOptions(boolean await) {
    var orderings = WriteOptions.Ordering.values();
    return anyOptions(await, orderings[random.nextInt(orderings.length)]);
  }

  UpdateOptions anyOptions(boolean await, WriteOptions.Ordering ordering) {
    return UpdateFixtures.withKey(
        UpdateFixtures.options(await, ordering), random.nextInt(5) == 0 ? "key-" + ++keys : null);
  }

  /** Sends the write through any running peer. */
  void send(ClientWrite write) {
    cluster.anyRunning(random).ifPresent(entry -> send(entry, write));
  }

  /** Sends the write, and returns the response to its first request. */
  CompletableFuture<Boolean> send(SimulatedPeer entry, ClientWrite write) {
    var client = new Client(write);
    clients.computeIfAbsent(write.point, _ -> new ArrayList<>()).add(client);
    return client.request(entry);
  }

  void catalogChanged() {
    clients.values().stream()
        .flatMap(List::stream)
        .filter(client -> client.write.endedNanos == ClientWrite.NEVER)
        .forEach(Client::findStranded);
  }

  /** Checks an operation that a leader has just stamped. */
  void stamped(ReplicaId shard, OperationLogged taken) {
    var leader = cluster.peer(taken.stamp().peer());
    changedPoint(taken.update()).stream()
        .flatMap(point -> clients.getOrDefault(point, List.of()).stream())
        .filter(client -> client.write.isSourceOf(taken.update()))
        .forEach(client ->
            client.ran(
                taken.tag().receipts(),
                new ClientWrite.Run(
                    shard,
                    taken.stamp(),
                    leader.knows().index(),
                    !isLinearizable() && !cluster.consensus().hasMajority(leader),
                    cluster.time().nowNanos())));
  }

  private static Optional<PointId> changedPoint(UpdateOperation operation) {
    if (operation instanceof UpdateOperation.Upsert(var points)) {
      return points.stream().findFirst().map(Point::id);
    }
    if (operation instanceof UpdateOperation.PutPayloadKeys(var edits)) {
      return edits.stream()
          .filter(edit -> !edit.set().isEmpty())
          .findFirst()
          .map(PayloadKeyEdit::id);
    }
    if (operation instanceof UpdateOperation.SetPayload set) {
      return set.ids().stream().findFirst();
    }
    return operation instanceof UpdateOperation.DeletePoints(var ids)
        ? ids.stream().findFirst()
        : Optional.empty();
  }

  /** The requests of one write. */
  private final class Client {
    final ClientWrite write;

    /** The runs of a removed replica that no other one had, or that a fault may hide. */
    private final Set<ClientWrite.Run> stranded = new HashSet<>();

    private final Set<RequestId> ids = new HashSet<>();
    private int requests;
    private int responses;

    /** The latest clock of any peer at the last response. */
    private long endedMillis;

    Client(ClientWrite write) {
      this.write = write;
    }

    CompletableFuture<Boolean> request(SimulatedPeer entry) {
      int number = ++requests;
      write.endedNanos = ClientWrite.NEVER;
      cluster.trace("peer", entry.id(), "receives request", number, "of the", write);
      var response = new CompletableFuture<Boolean>();
      var life = entry.life();
      life.process.run(() ->
          life.write(write.request, write.options)
              .whenComplete((result, failure) ->
                  cluster.check(() -> responded(number, result, failure, response))));
      if (write.options.idempotencyKey() != null) {
        cluster.time().after(CLIENT_TIMEOUT, () -> repeatUnless(number, response.isDone()));
      }
      return response;
    }

    private void repeatUnless(int after, boolean needless) {
      if (!needless && requests == after && requests < MAX_REQUESTS) {
        repetitions++;
        cluster.anyRunning(random).ifPresent(this::request);
      }
    }

    private void responded(
        int number,
        @Nullable UpdateResult result,
        @Nullable Throwable failure,
        CompletableFuture<Boolean> response) {
      if (++responses == requests) {
        write.endedNanos = cluster.time().nowNanos();
        endedMillis =
            cluster.peers().stream()
                .mapToLong(peer -> peer.clock().toEpochMilli())
                .max()
                .orElseThrow();
      }
      var error = failure == null ? null : Futures.cause(failure);
      if (error == null || isMissingPoint(error)) {
        boolean applied = result != null && !Long.valueOf(0).equals(result.changed());
        acknowledge(applied);
        response.complete(applied);
      } else {
        failed(error);
        response.completeExceptionally(error);
      }
      // A client also repeats a request that has succeeded, if the response was lost.
      if (write.options.idempotencyKey() != null && (error != null || random.nextInt(3) == 0)) {
        cluster.time().after(random.nextLong(3_000 * MILLI), () -> repeatUnless(number, false));
      }
    }

    private boolean isMissingPoint(Throwable error) {
      return error instanceof RejectedException rejected
          && rejected.rejection().equals(Rejection.NotFound.point(write.point));
    }

    private void failed(Throwable error) {
      cluster.trace("failed:", write, error.getMessage());
      if (!(error instanceof RejectedException rejected)) {
        throw new AssertionError("the %s fails with %s".formatted(write, error), error);
      }
      if (requests == 1
          && !write.runs.isEmpty()
          && !write.request.hasCondition()
          && rejected.rejection().text().contains("has fewer than sampo_min_in_sync")) {
        throw new AssertionError("MinInSync: the %s is rejected after it has run".formatted(write));
      }
    }

    private void acknowledge(boolean applied) {
      cluster.trace("acknowledged", write, applied);
      if (write.isAcknowledged()) {
        if (write.outcome.join() != applied && (isLinearizable() || wasCalm())) {
          throw new AssertionError("RunsOnce: the responses to the %s differ".formatted(write));
        }
        return;
      }
      if (applied && write.runs.isEmpty() && !write.isDelete()) {
        throw new AssertionError("the %s is acknowledged, and nobody stamped it".formatted(write));
      }
      long copies =
          cluster.peers().stream()
              .filter(peer -> write.hasReached(peer) || hasMigratedTo(peer))
              .count();
      if (applied && !write.runs.isEmpty() && copies < minInSync()) {
        throw new AssertionError("MinInSync: the %s has %d copies".formatted(write, copies));
      }
      write.acknowledgedNanos = cluster.time().nowNanos();
      write.alone =
          !isLinearizable()
              && cluster.peers().stream()
                  .anyMatch(peer ->
                      peer.wasAloneSince(write.begunNanos)
                          && (write.runs.isEmpty() || write.hasReached(peer)));

      write.outcome.complete(applied);
      write.listener.run();
    }

    /**
     * Returns true if a resharding has brought the write's receipt to another shard on the peer.
     */
    private boolean hasMigratedTo(SimulatedPeer peer) {
      var entry = cluster.consensus().collection();
      return entry.shardIds().stream()
          .map(entry::replica)
          .filter(shard -> write.runs.stream().noneMatch(run -> run.shard().equals(shard)))
          .flatMap(shard -> peer.disk().logged(shard).stream())
          .anyMatch(state -> ids.stream().anyMatch(id -> !state.receipts().of(id).isEmpty()));
    }

    void ran(List<Receipt> receipts, ClientWrite.Run run) {
      receipts.forEach(receipt -> ids.add(receipt.id().request()));
      var earlier = List.copyOf(write.runs);
      write.runs.add(run);
      findStranded();
      if (write.endedNanos != ClientWrite.NEVER && !hasStartedInTime(receipts, run)) {
        throw new AssertionError(
            "NoLateStart: the %s had its response at %d ms"
                .formatted(write, write.endedNanos / MILLI));
      }
      var leader = cluster.peer(run.stamp().peer());
      for (var first : earlier) {
        for (var holder : cluster.peers()) {
          if (holder.has(first.shard(), first.stamp()) && mustKnow(leader, run, holder, first)) {
            throw new AssertionError(
                "RunsOnce: the %s runs again, although peer %s has it"
                    .formatted(write, holder.id()));
          }
        }
      }
    }

    /**
     * A write that reads points or receipts starts before it is stamped, and a pause may come
     * between. Its timestamp then shows when it started. It has seen no later write.
     */
    private boolean hasStartedInTime(List<Receipt> receipts, ClientWrite.Run run) {
      var leader = cluster.peer(run.stamp().peer());
      long millis = ReplicaStateMachine.millis(run.stamp().hlt());
      long seenMillis =
          ReplicaStateMachine.millis(leader.disk().logged(run.shard()).orElseThrow().latestHlt());
      return (write.request.hasCondition()
              || write.request instanceof UpdateRequest.SetPayload
              || write.options.idempotencyKey() != null
              || receipts.stream().anyMatch(receipt -> receipt.id().scope().size() > 1))
          && millis <= Math.max(endedMillis + 100, seenMillis);
    }

    /**
     * Returns true if the leader could have found the first run on the holder. It does not ask
     * replicas that are Dead or recovering. A linearizable shard discards the runs that its leader
     * cannot find, which {@link PointContests} checks.
     */
    private boolean mustKnow(
        SimulatedPeer leader, ClientWrite.Run run, SimulatedPeer holder, ClientWrite.Run first) {
      if (mustOverride(first)) {
        return false;
      }
      if (holder == leader && first.shard().equals(run.shard())) {
        return true;
      }
      long nanos = cluster.time().nowNanos() - write.begunNanos + SETTLING;

      return !isLinearizable()
          && !isOutOfSync(holder.id(), first)
          && !isOutOfSync(first.stamp().peer(), first)
          && cluster.network().isWholeFor(nanos)
          && leader.committedFor(nanos)
          && holder.committedFor(nanos);
    }

    /** A removed replica may have stamped a plain write below an acknowledged one. */
    private boolean mustOverride(ClientWrite.Run first) {
      return !write.request.hasCondition()
          && write.options.idempotencyKey() == null
          && stranded.contains(first);
    }

    void findStranded() {
      for (var run : write.runs) {
        var leader = run.stamp().peer();
        if (cluster.consensus().collection().stateAt(leader, run.shard().shard()).isEmpty()
            && (!wasCalm()
                || cluster.peers().stream()
                    .noneMatch(
                        peer -> !peer.id().equals(leader) && peer.has(run.shard(), run.stamp())))) {
          stranded.add(run);
        }
      }
    }

    private boolean isOutOfSync(PeerId peer, ClientWrite.Run run) {
      return cluster
          .consensus()
          .collection()
          .stateAt(peer, run.shard().shard())
          .filter(state -> !state.mayLeadWrites())
          .isPresent();
    }

    private boolean wasCalm() {
      return cluster.isCalmFor(cluster.time().nowNanos() - write.begunNanos + SETTLING);
    }
  }

  private boolean isLinearizable() {
    return cluster.consensus().collection().config().settings().isLinearizable();
  }

  private int minInSync() {
    return cluster.consensus().collection().config().settings().minInSync();
  }
}
