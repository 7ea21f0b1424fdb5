package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.data.collection.routing.ReadQuorum;
import io.sampo.cluster.data.collection.routing.ShardWriteRequest;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReadOptions.Consistency;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.WriteOptions;
import io.sampo.transfer.model.TransferMethod;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Simulated clients that write, read and move replicas through any running peer. */
final class SimulatedShardClients {
  private static final int POINTS = 6;
  private static final long READ_TIMEOUT_NANOS = 5_000_000_000L;
  private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(5);

  private final SimulatedCluster cluster;
  private final SplittableRandom random;

  SimulatedShardClients(SimulatedCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  private <T> T any(List<T> from) {
    return from.get(random.nextInt(from.size()));
  }

  void byAnyPeer(Consumer<SimulatedPeer> request) {
    var running = cluster.peers().stream().filter(SimulatedPeer::runs).toList();
    if (!running.isEmpty()) {
      by(any(running), request);
    }
  }

  private static void by(SimulatedPeer entry, Consumer<SimulatedPeer> request) {
    entry.process().run(() -> request.accept(entry));
  }

  void write() {
    write(this::byAnyPeer);
  }

  void write(SimulatedPeer entry) {
    write(request -> by(entry, request));
  }

  /** Sends a weakly ordered upsert with {@code wait=true}. Completes with its response. */
  CompletableFuture<Void> upsert(SimulatedPeer entry) {
    var point = PointId.num(0);
    var response = new CompletableFuture<Void>();
    by(
        entry,
        _ ->
            send(entry, point, upsert(point), WriteOptions.WAIT)
                .thenAccept(response::complete)
                .exceptionally(
                    failure -> {
                      response.completeExceptionally(failure);
                      return null;
                    }));
    return response;
  }

  private static UpdateOperation upsert(PointId point) {
    return new UpdateOperation.Upsert(List.of(new Point(point, Map.of(), Payload.EMPTY)));
  }

  private void write(Consumer<Consumer<SimulatedPeer>> way) {
    var point = PointId.num(random.nextInt(POINTS));
    UpdateOperation update =
        random.nextInt(3) == 0 ? new UpdateOperation.DeletePoints(List.of(point)) : upsert(point);
    var ordering = any(List.of(WriteOptions.Ordering.values()));
    var options = new WriteOptions(random.nextInt(4) > 0, ordering, null);
    way.accept(entry -> send(entry, point, update, options));
  }

  private CompletableFuture<Void> send(
      SimulatedPeer entry, PointId point, UpdateOperation update, WriteOptions options) {
    var write = cluster.book().begin(point, update);
    return entry
        .life()
        .routes
        .router(SHARD)
        .write(new ShardWriteRequest.Schema(update), options)
        .thenAccept(_ -> cluster.book().acknowledge(write, options.await()));
  }

  void read() {
    var point = PointId.num(random.nextInt(POINTS));
    var consistency =
        random.nextBoolean()
            ? null
            : new Consistency.Level(any(Arrays.asList(Consistency.Name.values())));
    byAnyPeer(
        entry -> {
          var set = entry.life().sets.of(SHARD);
          int responses = ReadQuorum.of(consistency, set.states().size()).responses();
          var peers =
              ReplicaRoutingAndConsistencyRules.readers(
                  set,
                  new ArrayList<>(set.states().keySet()),
                  entry.life().view::isAlive,
                  random.nextInt(4) > 0);
          peers.stream().limit(responses).forEach(peer -> read(entry, peer, point));
        });
  }

  private void read(SimulatedPeer entry, PeerId peer, PointId point) {
    long begunNanos = cluster.time().nowNanos();
    cluster
        .network()
        .<Void>ask(
            entry,
            cluster.peer(peer),
            1,
            other -> List.of(respond(other, point, begunNanos)),
            READ_TIMEOUT_NANOS);
  }

  /**
   * Reads the point from the peer's replica. Skips a replica that is not serving, since a real read
   * would fail over.
   */
  private CompletionStage<Void> respond(SimulatedPeer peer, PointId point, long begunNanos) {
    peer.life()
        .replicas
        .readable(SHARD)
        .ifPresent(points -> cluster.book().read(peer.id(), point, begunNanos, points));
    return CompletableFuture.completedStage(null);
  }

  /** Requests a random move, copy or drop of a replica of the shard. */
  void moveReplica(ShardId shard) {
    var states = cluster.consensus().states(cluster.consensus().latest(), shard);
    var complete = states.keySet().stream().filter(peer -> states.get(peer).isActive()).toList();
    if (complete.isEmpty()) {
      return;
    }
    var from = any(complete);
    var to = any(cluster.peers()).id();
    var method =
        any(
            List.of(
                TransferMethod.SNAPSHOT, TransferMethod.STREAM_RECORDS, TransferMethod.WAL_DELTA));
    var command =
        random.nextInt(5) == 0 && states.size() > 2
            ? new CatalogCommand.DropReplica(SHARD.collection(), shard, from)
            : new CatalogCommand.StartTransfer(
                SHARD.collection(), shard, from, to, random.nextBoolean(), method);
    ask(command);
  }

  void ask(CatalogCommand command) {
    cluster.trace("wanted is", command);
    byAnyPeer(entry -> entry.life().gateway.execute(command, COMMAND_TIMEOUT));
  }
}
