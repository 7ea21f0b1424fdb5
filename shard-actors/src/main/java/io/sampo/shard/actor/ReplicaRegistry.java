package io.sampo.shard.actor;

import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.shard.ShardEngine;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The replicas of this peer by id, for any thread; only {@link ReplicaHost} changes it. */
public final class ReplicaRegistry {
  private final Map<ReplicaId, LocalReplica> replicas = new ConcurrentHashMap<>();
  private final Map<ReplicaId, DamagedReplica> leftOut = new ConcurrentHashMap<>();
  private final List<Consumer<ReplicaId>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ReplicaId>> lacking = new CopyOnWriteArrayList<>();
  private final Scheduler scheduler;
  private final WriteBacklog backlog;
  private volatile Predicate<ReplicaId> readable = _ -> true;

  /** Without replicas. */
  public ReplicaRegistry() {
    this(SystemScheduler.INSTANCE);
  }

  /** The same in another time. */
  public ReplicaRegistry(Scheduler scheduler) {
    this(scheduler, MemoryBudget.unlimited());
  }

  /** The same with a budget for the writes that are not applied yet. */
  public ReplicaRegistry(Scheduler scheduler, MemoryBudget memory) {
    this.scheduler = scheduler;
    this.backlog = new WriteBacklog(memory, scheduler);
  }

  public WriteBacklog backlog() {
    return backlog;
  }

  /** The replica, if this peer has opened it or has left it out. */
  public Optional<ReplicaHandle> find(ReplicaId id) {
    ReplicaHandle damaged = leftOut.get(id);
    return Optional.ofNullable(damaged == null ? replicas.get(id) : damaged);
  }

  /** All open replicas of this peer, in an order of their ids. */
  public Map<ReplicaId, ReplicaHandle> all() {
    return Collections.unmodifiableMap(new HashMap<>(replicas));
  }

  /** Is told of each replica whose log is replayed, on the replica's thread. */
  public void onOpened(Consumer<ReplicaId> listener) {
    listeners.add(listener);
  }

  /**
   * Is told of each replica that could not log what others may have, on the replica's thread and
   * before whoever sent it hears so.
   */
  public void onLacking(Consumer<ReplicaId> listener) {
    lacking.add(listener);
  }

  /** Whether a replica may be read now, asked at each read; all may before this is set. */
  public void readableIf(Predicate<ReplicaId> condition) {
    readable = condition;
  }

  boolean isReadable(ReplicaId id) {
    return readable.test(id);
  }

  private void lacks(ReplicaId id) {
    lacking.forEach(listener -> listener.accept(id));
  }

  void leaveOut(ReplicaId id, DamagedReplica damaged) {
    leftOut.put(id, damaged);
    var open = replicas.remove(id);
    if (open != null) {
      open.close(new Refusal.ShardUnavailable(damaged.why()));
    }
    tellOpened(id);
  }

  boolean hasServed(ReplicaId id) {
    var open = replicas.get(id);
    return open != null && open.hasServed();
  }

  /** A replica that was set aside is found again only once its WAL is replayed. */
  void opened(ReplicaId id) {
    leftOut.remove(id);
    tellOpened(id);
  }

  private void tellOpened(ReplicaId id) {
    listeners.forEach(listener -> listener.accept(id));
  }

  LocalReplica serve(
      ReplicaId id,
      ShardEngine engine,
      HistoryReader history,
      Executor reads,
      ApplyWorker.Setup applying) {
    return replicas.compute(
        id,
        (_, known) -> {
          if (known == null) {
            return new LocalReplica(
                id,
                engine,
                history,
                reads,
                applying,
                new LocalReplica.Surroundings(
                    this::opened, this::lacks, this::isReadable, scheduler, backlog));
          }
          known.reopened(engine, applying);
          return known;
        });
  }

  /** Closes the engine behind all that is still to be applied; completes when it is closed. */
  CompletionStage<Void> closeEngine(ReplicaId id) {
    var closed = new CompletableFuture<Void>();
    var replica = replicas.get(id);
    if (replica == null) {
      closed.complete(null);
      return closed;
    }
    var engine = replica.engine();
    replica
        .worker()
        .afterwards(
            () -> {
              try {
                engine.close();
              } finally {
                closed.complete(null);
              }
            });
    return closed;
  }

  void close(ReplicaId id, Refusal why) {
    var replica = replicas.get(id);
    if (replica != null) {
      replica.close(why);
    }
  }

  /** Closes it and finds it no more. */
  void remove(ReplicaId id, Refusal why) {
    close(id, why);
    leftOut.remove(id);
    replicas.remove(id);
  }
}
