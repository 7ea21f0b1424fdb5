package io.sampo.cluster.replication;

import static io.sampo.cluster.replication.ReplicationSimulation.SHARD;

import io.sampo.cluster.api.points.UpdateFixtures;
import io.sampo.cluster.control.catalog.IncarnationRules;
import io.sampo.cluster.data.incarnation.RestoreIncarnation;
import io.sampo.cluster.data.routing.ShardRouter;
import io.sampo.cluster.data.routing.replica.ShardWriteRequest;
import io.sampo.shard.hosting.ModelledPoints;
import io.sampo.shard.model.WriteOptions;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.shard.ShardReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Clients change some points, and an operator then restores those from a backup, in the steps of
 * {@link io.sampo.cluster.data.points.RestoredPointWriter}. RestoreStays: no write from before the
 * restore changes them afterwards, unless it was still spreading among reachable in-sync replicas.
 */
final class SimulatedRestore {
  private static final long SECOND = 1_000_000_000;
  private static final int FIRST_ID = 500;
  private static final int POINTS = 8;
  private static final int MAX_ATTEMPTS = 5;
  private static final Payload RESTORED = Payloads.encode(Map.of("restored", true));

  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final List<ClientWrite> writes = new ArrayList<>();

  /** The points that the last attempt may leave changed. */
  private final Set<PointId> unsettled = new HashSet<>();

  private int attempts;
  private long begunNanos;
  private boolean complete;

  SimulatedRestore(SimulatedCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  boolean isComplete() {
    return complete;
  }

  /** Schedules the clients' writes, and the restore after {@code nanos}. */
  void scheduleAfter(long nanos) {
    for (int i = 0; i < 3 * POINTS; i++) {
      cluster.time().after(random.nextLong(Math.max(0, nanos - 4 * SECOND), nanos), this::write);
    }
    cluster.time().after(nanos, this::attempt);
  }

  private void write() {
    var point = PointId.num(FIRST_ID + random.nextInt(POINTS));
    var request =
        random.nextBoolean() ? delete(List.of(point)) : upsert(List.of(point), Payload.EMPTY);
    var write = new ClientWrite(point, request, UpdateFixtures.WAIT, cluster.time().nowNanos());
    writes.add(write);
    cluster.writes().send(write);
  }

  private static UpdateRequest delete(List<PointId> ids) {
    return new UpdateRequest.Delete(new PointSelector.Ids(ids), null);
  }

  private static UpdateRequest upsert(List<PointId> ids, Payload payload) {
    return new UpdateRequest.Upsert(
        ids.stream().map(id -> new Point(id, Map.of(), payload)).toList(),
        UpdateRequest.UpdateMode.UPSERT,
        null,
        null);
  }

  /** Returns the ids that the backup has, or those that it lacks. */
  static List<PointId> ids(boolean inBackup) {
    return LongStream.range(FIRST_ID, FIRST_ID + POINTS)
        .filter(id -> (id % 2 == 0) == inBackup)
        .mapToObj(PointId::num)
        .toList();
  }

  private void attempt() {
    attempts++;
    cluster.anyRunning(random).ifPresent(entry -> entry.process().run(() -> attempt(entry)));
  }

  void attempt(SimulatedPeer entry) {
    cluster.trace("peer", entry.id(), "restores");
    begunNanos = cluster.time().nowNanos();
    var router = entry.life().routes.router(SHARD);
    var others =
        new ShardReadRequest.Retrieve(ids(false), PayloadSelector.NONE, VectorSelector.NONE);
    begin(entry)
        .thenRun(this::findUnsettled)
        .thenCompose(_ -> update(router, upsert(ids(true), RESTORED)))
        .thenCompose(_ -> router.view().read(others, SimulatedPeerProcess.noDeadline()))
        .thenCompose(found -> update(router, delete(found.stream().map(PointRecord::id).toList())))
        .whenComplete((_, failure) -> {
          cluster.trace("the restore ends with", failure == null ? "success" : failure);
          complete = failure == null && !entry.wasAloneSince(begunNanos);
          if (!complete && attempts < MAX_ATTEMPTS) {
            cluster.time().after(SECOND, this::attempt);
          }
        });
  }

  private CompletionStage<?> begin(SimulatedPeer entry) {
    var life = entry.life();
    return cluster.lacks(SafetyMechanism.INCARNATION)
        ? CompletableFuture.completedFuture(null)
        : new RestoreIncarnation(entry.id(), life.catalog, life.commands, life.routes)
            .begin(SHARD)
            .thenCompose(
                _ -> life.view.awaitCatalog(life.catalog.state().index(), Duration.ofSeconds(5)));
  }

  private static CompletionStage<UpdateResult> update(ShardRouter router, UpdateRequest part) {
    return router.write(new ShardWriteRequest.Points(part, null, null), WriteOptions.WAIT);
  }

  /** Finds the writes that some in-sync replicas lack, and that a reachable one has. */
  private void findUnsettled() {
    unsettled.clear();
    var entry = cluster.consensus().collection();
    var kept =
        IncarnationRules.carriedOver(entry, SHARD.shard()).stream().map(cluster::peer).toList();
    for (var write : writes) {
      for (var run : write.runs) {
        var holders = kept.stream().filter(peer -> peer.has(SHARD, run.stamp())).toList();
        if (holders.size() < kept.size()
            && holders.stream().anyMatch(peer -> peer.hadMajoritySince(begunNanos))) {
          unsettled.add(write.point);
        }
      }
    }
  }

  /** Checks the final points. */
  void check(ModelledPoints points) {
    if (!complete) {
      return;
    }
    writes.stream()
        .filter(write -> write.endedNanos > begunNanos)
        .filter(write -> write.runs.stream().anyMatch(run -> run.nanos() > begunNanos - SECOND))
        .forEach(write -> unsettled.add(write.point));
    var restored = new HashMap<PointId, Boolean>();
    points
        .matching(Filter.ALL)
        .forEach(point ->
            restored.put(point.id(), Arrays.equals(point.payload().cbor(), RESTORED.cbor())));
    Stream.concat(
            ids(true).stream().filter(id -> !restored.getOrDefault(id, false)),
            ids(false).stream().filter(restored::containsKey))
        .filter(id -> !unsettled.contains(id))
        .findFirst()
        .ifPresent(id -> {
          throw new AssertionError(
              "RestoreStays: point %s has changed since the restore at %d ms, by one of %s"
                  .formatted(
                      id,
                      begunNanos / 1_000_000,
                      writes.stream().filter(write -> write.point.equals(id)).toList()));
        });
  }
}
