package io.sampo.cluster.hosting;

import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.shard.actor.DesiredReplica;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.core.ShardTime;
import io.sampo.shard.model.Replica;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.Scheduler;
import io.sampo.shard.replication.PeerView;
import io.sampo.shard.replication.ReplicaClient;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas of this peer that have moved away or were dropped, maybe while its process was gone.
 * Each stays as a Dead one, which takes no more writes, until another has all that it took: it may
 * have been alone with a write while all others agreed that it goes. Any thread.
 */
public final class DepartingReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(DepartingReplicas.class);

  private static final Duration LONGEST_QUESTION = Duration.ofSeconds(10);
  private static final Duration LONGEST_JOIN = Duration.ofSeconds(60);
  private static final Duration POLL = Duration.ofMillis(50);
  private static final Duration RESHARDING_PAUSE = Duration.ofMillis(300);

  /**
   * Others forget deletions after ten minutes, and would take what they deleted since for new: a
   * replica whose peer was away for so long gives nothing.
   */
  private static final Duration LONGEST_ABSENCE = Duration.ofMinutes(8);

  private static final int COUNTER_BITS = 16;

  /** About a minute; a peer that is away for longer keeps nobody's disk full. */
  private static final int MOST_ATTEMPTS = 1200;

  private final ReplicaRegistry replicas;
  private final ReplicaClient line;
  private final PeerView peers;
  private final PeerId self;
  private final Scheduler scheduler;
  private final Executor executor;
  private final Map<ReplicaId, Leaving> leaving = new HashMap<>();

  /** {@code null} before the start. */
  private @Nullable Map<ReplicaId, DesiredReplica> wanted;

  private CatalogState state = CatalogState.EMPTY;

  /**
   * One that stays for moments.
   *
   * @param since the index of the catalog by which it goes
   * @param found whether it was found on the disk at the start
   */
  private record Leaving(DesiredReplica replica, long since, boolean found) {}

  /**
   * Of this peer.
   *
   * @param executor where they are looked after
   */
  public DepartingReplicas(
      ReplicaRegistry replicas,
      ReplicaClient line,
      PeerView peers,
      PeerId self,
      Scheduler scheduler,
      Executor executor) {
    this.replicas = replicas;
    this.line = line;
    this.peers = peers;
    this.self = self;
    this.scheduler = scheduler;
    this.executor = executor;
  }

  /**
   * Replicas that stay for moments beside those that all agreed on.
   *
   * @param onDisk asked once: replicas that lie here, and that nobody agreed on
   * @param over is called when one of them need not stay any more
   */
  synchronized List<DesiredReplica> beside(
      List<DesiredReplica> agreed,
      Supplier<List<DesiredReplica>> onDisk,
      CatalogState now,
      Runnable over) {
    var next = new HashMap<ReplicaId, DesiredReplica>();
    agreed.forEach(replica -> next.put(replica.id(), replica));
    state = now;
    leaving.keySet().removeIf(id -> next.containsKey(id) || complete(id).isEmpty());
    var before = wanted;
    for (var gone : before == null ? onDisk.get() : List.copyOf(before.values())) {
      var id = gone.id();
      if (!next.containsKey(id) && !complete(id).isEmpty() && !peers.isRemoved()) {
        var dead = new DesiredReplica(id, gone.folder(), gone.config(), ReplicaState.DEAD, false);
        leaving.put(id, new Leaving(dead, now.index(), before == null));
        later(id, 1, over);
      }
    }
    wanted = next;
    return leaving.values().stream().map(Leaving::replica).toList();
  }

  /** Other peers with a complete replica; none if the shard is gone. */
  private synchronized List<PeerId> complete(ReplicaId id) {
    return entry(id).stream()
        .map(CollectionEntry::shards)
        .flatMap(shards -> shards.getOrDefault(id.shard().value(), Map.of()).entrySet().stream())
        .filter(replica -> replica.getValue().isActive() && replica.getKey() != self.value())
        .map(replica -> new PeerId(replica.getKey()))
        .toList();
  }

  private synchronized @Nullable Leaving leaving(ReplicaId id) {
    return leaving.get(id);
  }

  private void later(ReplicaId id, int attempt, Runnable over) {
    scheduler.later(POLL, executor, () -> handOn(id, attempt, over));
  }

  private void handOn(ReplicaId id, int attempt, Runnable over) {
    var leaves = leaving(id);
    if (leaves == null) {
      return;
    }
    var here = replicas.find(id).filter(ReplicaHandle::isOpen);
    if (attempt == MOST_ATTEMPTS) {
      LOG.warn("nobody could be asked whether it has all that the replica of {} had", id);
      end(id, over);
      return;
    }
    if (here.isEmpty() || here.get().state() != ReplicaState.DEAD) {
      later(id, attempt + 1, over); // it still opens, or may take a write
      return;
    }
    here.get()
        .replica()
        .whenComplete(
            (now, failure) -> {
              if (failure != null) {
                later(id, attempt + 1, over);
              } else if (leaves.found() && isPast(now)) {
                end(id, over);
              } else {
                give(leaves, attempt, over);
              }
            });
  }

  private boolean isPast(Replica now) {
    var time = peers.bounded(peers.now());
    long shiftMillis = ShardTime.shiftMillis(now.latestHlt(), time.toEpochMilli());
    var last = Instant.ofEpochMilli((now.latestHlt() >> COUNTER_BITS) - shiftMillis);
    return last.plus(LONGEST_ABSENCE).isBefore(time);
  }

  private void give(Leaving leaves, int attempt, Runnable over) {
    var id = leaves.replica().id();
    var asked =
        complete(id).stream()
            .map(
                peer ->
                    give(leaves, peer)
                        .handle((all, failure) -> failure == null && all)
                        .toCompletableFuture())
            .toList();
    CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenRun(
            () -> {
              if (asked.stream().anyMatch(CompletableFuture::join)) {
                end(id, over);
              } else {
                later(id, attempt + 1, over);
              }
            });
  }

  /** From the log; where that has given up something, all points. */
  private CompletionStage<Boolean> give(Leaving leaves, PeerId to) {
    var id = leaves.replica().id();
    return line.bringUp(to, id, LONGEST_QUESTION)
        .thenCompose(
            all ->
                all
                    ? CompletableFuture.completedFuture(true)
                    : line.join(to, id, leaves.since(), LONGEST_JOIN))
        .thenCompose(all -> all ? clean(id, to) : CompletableFuture.completedFuture(false));
  }

  /**
   * Others leave out points that have moved to other shards, but not those that a resharding is
   * just moving, and not if their build is older. One that goes on is waited for.
   */
  private CompletionStage<Boolean> clean(ReplicaId id, PeerId at) {
    var entry = entry(id).orElse(null);
    if (entry != null && entry.resharding() != null) {
      return scheduler.pause(RESHARDING_PAUSE).thenApply(_ -> false);
    }
    return entry == null || entry.ring() == 0
        ? CompletableFuture.completedFuture(true)
        : line.clean(at, id, LONGEST_JOIN);
  }

  private synchronized Optional<CollectionEntry> entry(ReplicaId id) {
    return state.collection(id.collection());
  }

  private void end(ReplicaId id, Runnable over) {
    synchronized (this) {
      leaving.remove(id);
    }
    over.run();
  }
}
