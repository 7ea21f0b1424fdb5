package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;

import io.sampo.cluster.api.points.ReadOptions.Consistency;
import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.api.points.UpdateOptions;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.data.routing.read.ReadQuorum;
import io.sampo.shard.core.ReplicaRoutingAndConsistencyRules;
import io.sampo.shard.model.PeerUse;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.model.UpdateRequest;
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
    cluster.anyRunning(random).ifPresent(entry -> by(entry, request));
  }

  private static void by(SimulatedPeer entry, Consumer<SimulatedPeer> request) {
    entry.process().run(() -> request.accept(entry));
  }

  void write() {
    cluster.anyRunning(random).ifPresent(this::write);
  }

  void write(SimulatedPeer entry) {
    var point = PointId.num(random.nextInt(POINTS));
    var request = random.nextInt(3) == 0 ? delete(point) : upsert(point);
    var _ = send(entry, point, request, cluster.writes().anyOptions(random.nextInt(4) > 0));
  }

  /** Sends a weakly ordered upsert with {@code wait=true}. Completes with its response. */
  CompletableFuture<Boolean> upsert(SimulatedPeer entry) {
    var point = PointId.num(0);
    return send(entry, point, upsert(point), UpdateFixtures.WAIT);
  }

  private static UpdateRequest upsert(PointId point) {
    return new UpdateRequest.Upsert(
        List.of(new Point(point, Map.of(), Payload.EMPTY)),
        UpdateRequest.UpdateMode.UPSERT,
        null,
        null);
  }

  private static UpdateRequest delete(PointId point) {
    return new UpdateRequest.Delete(new PointSelector.Ids(List.of(point)), null);
  }

  private CompletableFuture<Boolean> send(
      SimulatedPeer entry, PointId point, UpdateRequest request, UpdateOptions options) {
    var write = new ClientWrite(point, request, options, cluster.time().nowNanos());
    cluster.book().begin(write);
    return cluster.writes().send(entry, write);
  }

  void read() {
    var point = PointId.num(random.nextInt(POINTS));
    var consistency =
        random.nextBoolean()
            ? null
            : new Consistency.Level(any(Arrays.asList(Consistency.Name.values())));
    byAnyPeer(entry -> {
      var set = entry.life().sets.of(SHARD);
      int responses = ReadQuorum.of(consistency, set.states().size()).responses();
      var peers =
          ReplicaRoutingAndConsistencyRules.readers(
              set,
              new ArrayList<>(set.states().keySet()),
              peer -> entry.life().view.fitness(PeerUse.READ, peer),
              random.nextInt(4) > 0);
      peers.stream().limit(responses).forEach(peer -> read(entry, peer, point));
    });
  }

  private void read(SimulatedPeer entry, PeerId peer, PointId point) {
    long begunNanos = cluster.time().nowNanos();
    boolean isRejected = entry.life().view.isBehind();
    cluster
        .network()
        .<Void>ask(
            entry,
            cluster.peer(peer),
            1,
            other ->
                List.of(
                    isRejected
                        ? CompletableFuture.completedStage(null)
                        : respond(other, point, begunNanos)),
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
    byAnyPeer(entry -> entry.life().commands.execute(command, COMMAND_TIMEOUT));
  }
}
