package io.sampo.shard.hosting;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.actor.LocalReplica;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.ReadPolicy;
import io.sampo.shard.actor.ReplicaHost;
import io.sampo.shard.actor.ReplicaListener;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.RetainedWalReader;
import io.sampo.shard.port.SchemaSource;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.shard.wal.WalDeltaReader;
import io.sampo.shard.wal.WriteBackpressure;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.segment.ShardHeapOverhead;
import io.sampo.storage.shard.ShardEngine;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Thread-safe lookup of this peer's replicas by id. Only {@link LocalReplicaManager} modifies it.
 */
public final class ReplicaRegistry {
  /** The reason of a rolled-back replica. Other peers recognize it, so it must not change. */
  public static final String ROLLED_BACK =
      "this peer's volume is a copy from before the shard's points arrived here";

  /** The reason of a diverged replica. */
  public static final String DIVERGED =
      "this peer's volume is newer than the cluster's metadata, which lack a change of the shard's points";

  private final Map<ReplicaId, LocalReplica> replicas = new ConcurrentHashMap<>();
  private final Map<ReplicaId, DamagedReplicaPlaceholder> leftOut = new ConcurrentHashMap<>();
  private final List<Consumer<ReplicaId>> openListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ReplicaId>> closeListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ReplicaId>> logListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ReplicaId>> missedWriteListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ReplicaId>> needListeners = new CopyOnWriteArrayList<>();
  private final List<Function<ReplicaId, CompletionStage<Void>>> emptyingListeners =
      new CopyOnWriteArrayList<>();

  /** The shard incarnation of each replica's files, once it is known. */
  private final Map<ReplicaId, Long> incarnations = new ConcurrentHashMap<>();

  private volatile Map<ReplicaId, Long> minIncarnations = Map.of();

  /** The replicas whose files are outdated although their incarnation is current. */
  private final Set<ReplicaId> outdated = ConcurrentHashMap.newKeySet();

  /** The replicas whose volume is from another moment than the catalog, with the reason. */
  private final Map<ReplicaId, String> rolledBack = new ConcurrentHashMap<>();

  private final LongAdder activity = new LongAdder();

  private final WriteBackpressure backlog;
  private final Scheduler scheduler;
  private final SchemaSource schemas;

  /** The replicas that have an engine. */
  private final Set<ReplicaId> resident = ConcurrentHashMap.newKeySet();

  private final Reservation overhead;
  private final LongAdder closings = new LongAdder();

  /** Creates a registry whose replicas and unapplied writes count against the memory budget. */
  public ReplicaRegistry(Scheduler scheduler, MemoryBudget memory, SchemaSource schemas) {
    this.scheduler = scheduler;
    this.schemas = schemas;
    this.backlog = new WriteBackpressure(memory, scheduler);
    this.overhead = memory.open(MemoryBudget.Use.INDEX);
  }

  /** Returns the services of the replicas that a host adds to this registry. */
  LocalReplica.Dependencies dependencies(
      ReplicaHost host, ReadPolicy policy, RetainedWalReader history, Executor executor) {
    return new LocalReplica.Dependencies(
        new Events(),
        host,
        policy,
        schemas,
        backlog,
        new WalDeltaReader(history),
        executor,
        scheduler);
  }

  private final class Events implements ReplicaListener {
    @Override
    public void opened(ReplicaId id) {
      announceOpened(id);
    }

    @Override
    public void logged(ReplicaId id) {
      tell(logListeners, id);
    }

    @Override
    public void missedWrite(ReplicaId id) {
      tell(missedWriteListeners, id);
    }

    @Override
    public void needed(ReplicaId id) {
      tell(needListeners, id);
    }

    @Override
    public void used() {
      activity.increment();
    }
  }

  /** Allocates nothing, because it runs after each write. No listener is ever removed. */
  private static void tell(List<Consumer<ReplicaId>> listeners, ReplicaId id) {
    for (int i = 0; i < listeners.size(); i++) {
      listeners.get(i).accept(id);
    }
  }

  public SchemaSource schemas() {
    return schemas;
  }

  public WriteBackpressure backlog() {
    return backlog;
  }

  /** Returns a number that grows with each read and write of any local replica. */
  public long activity() {
    return activity.sum();
  }

  /** Returns the local replica, even one that is damaged and rejects all requests. */
  public Optional<ReplicaHandle> find(ReplicaId id) {
    ReplicaHandle damaged = leftOut.get(id);
    if (damaged != null) {
      return Optional.of(damaged);
    }
    var open = replicas.get(id);
    return open != null && isSuperseded(id)
        ? Optional.of(new DamagedReplicaPlaceholder(open.state(), supersededReason(id), false))
        : Optional.ofNullable(open);
  }

  /** Returns the local replica if it is open. */
  public Optional<ReplicaHandle> findOpen(ReplicaId id) {
    return find(id).filter(ReplicaHandle::isOpen);
  }

  /**
   * Sets the earliest shard incarnation that each replica's files may belong to; 0 if not listed. A
   * replica with older files rejects all requests from now on.
   */
  public void requireIncarnations(Map<ReplicaId, Long> minimums) {
    minIncarnations = Map.copyOf(minimums);
  }

  /** Sets whether a replica's files are treated like those of an earlier incarnation. */
  public void setOutdated(ReplicaId id, boolean isOutdated) {
    if (isOutdated) {
      outdated.add(id);
    } else {
      outdated.remove(id);
    }
  }

  /** As {@link #setOutdated}, for files that lack points which the replica has received since. */
  public void markRolledBack(ReplicaId id) {
    rolledBack.putIfAbsent(id, ROLLED_BACK);
  }

  /** As {@link #markRolledBack}, for files with a change that the catalog has lost. */
  public void markDiverged(ReplicaId id) {
    rolledBack.put(id, DIVERGED);
  }

  public boolean isDiverged(ReplicaId id) {
    return DIVERGED.equals(rolledBack.get(id));
  }

  public void clearRolledBack(ReplicaId id) {
    rolledBack.remove(id);
  }

  public boolean isRolledBack(ReplicaId id) {
    return rolledBack.containsKey(id);
  }

  /** Returns the failure of a replica that {@linkplain #isSuperseded is superseded}. */
  RuntimeException superseded(ReplicaId id) {
    return RejectedException.shardUnavailable(supersededReason(id));
  }

  private String supersededReason(ReplicaId id) {
    return rolledBack.getOrDefault(id, ReplicaOpenFailure.SUPERSEDED);
  }

  /** Returns true if the replica's files are of an earlier incarnation, outdated or rolled back. */
  public boolean isSuperseded(ReplicaId id) {
    var minimum = minIncarnations.get(id);
    return (minimum != null && incarnations.getOrDefault(id, minimum) < minimum)
        || outdated.contains(id)
        || isRolledBack(id);
  }

  long incarnation(ReplicaId id) {
    return incarnations.getOrDefault(id, 0L);
  }

  /** Records the incarnation of a replica's files. Thread-safe. */
  void setIncarnation(ReplicaId id, long incarnation) {
    incarnations.put(id, incarnation);
  }

  /** Returns the replicas whose files are open. Periodic tasks use it instead of {@link #all}. */
  public Map<ReplicaId, ReplicaHandle> resident() {
    var open = new HashMap<ReplicaId, ReplicaHandle>();
    for (var id : resident) {
      var replica = replicas.get(id);
      if (replica != null && replica.isResident() && !isSuperseded(id)) {
        open.put(id, replica);
      }
    }
    return Collections.unmodifiableMap(open);
  }

  /** The numbers of open and closed replicas, and how often one has closed since startup. */
  public record Counts(int open, int closed, long closings) {}

  public Counts counts() {
    int open = resident.size();
    return new Counts(open, Math.max(0, replicas.size() - open), closings.sum());
  }

  /** Adds a listener that is called when a replica has closed, or is found closed at startup. */
  public void onClosed(Consumer<ReplicaId> listener) {
    closeListeners.add(listener);
  }

  /** Returns all replicas of this peer that are in service, open or closed. */
  public Map<ReplicaId, ReplicaHandle> all() {
    var open = new HashMap<ReplicaId, ReplicaHandle>(replicas);
    open.keySet().removeIf(this::isSuperseded);
    return Collections.unmodifiableMap(open);
  }

  /** Adds a listener that is called on a replica's thread after its WAL is replayed. */
  public void onOpened(Consumer<ReplicaId> listener) {
    openListeners.add(listener);
  }

  /**
   * Adds a listener that is called when a replica fails to append a write to its WAL, and so may be
   * behind other replicas. The listener runs on the replica's thread, before the write's sender
   * sees the failure.
   */
  public void onMissedWrite(Consumer<ReplicaId> listener) {
    missedWriteListeners.add(listener);
  }

  /** Adds a listener that is called when a request needs a stale replica. */
  public void onNeeded(Consumer<ReplicaId> listener) {
    needListeners.add(listener);
  }

  /** Adds a listener that is called on a replica's thread after each write to its WAL. */
  public void onLogged(Consumer<ReplicaId> listener) {
    logListeners.add(listener);
  }

  /** Adds a listener whose stage must succeed before a transfer deletes a replica's points. */
  public void beforeEmptying(Function<ReplicaId, CompletionStage<Void>> listener) {
    emptyingListeners.add(listener);
  }

  /** Completes when a transfer may delete the replica's points. */
  public CompletionStage<Void> prepareEmptying(ReplicaId id) {
    return Futures.all(emptyingListeners.stream().map(listener -> listener.apply(id)));
  }

  void setAside(ReplicaId id, DamagedReplicaPlaceholder damaged) {
    leftOut.put(id, damaged);
    resident.remove(id);
    var open = unregister(id);
    if (open != null) {
      open.close(new Rejection.ShardUnavailable(damaged.reason()));
    }
    tell(openListeners, id);
  }

  private @Nullable LocalReplica unregister(ReplicaId id) {
    var removed = replicas.remove(id);
    if (removed != null) {
      overhead.shrink(ShardHeapOverhead.REPLICA_BYTES);
      removed.resident().retire();
    }
    return removed;
  }

  /** Announces that the replica has replayed its WAL, and clears its mark as damaged. */
  private void announceOpened(ReplicaId id) {
    leftOut.remove(id);
    tell(openListeners, id);
  }

  LocalReplica serve(
      ReplicaId id,
      ShardEngine engine,
      WalApplyWorker.Setup applying,
      LocalReplica.Dependencies dependencies) {
    resident.add(id);
    return replicas.compute(
        id,
        (_, known) -> {
          if (known == null) {
            overhead.force(ShardHeapOverhead.REPLICA_BYTES);
            return LocalReplica.opened(id, engine, applying, dependencies);
          }
          known.resident().install(engine, applying);
          return known;
        });
  }

  @Nullable LocalReplica local(ReplicaId id) {
    return replicas.get(id);
  }

  /** Registers a replica that was closed when this peer stopped, without opening it. */
  void serveClosed(
      LocalReplicaAssignment assignment,
      ReplicaSummary summary,
      LocalReplica.Dependencies dependencies) {
    var id = assignment.id();
    var replica = LocalReplica.closed(id, summary, dependencies);
    replica.follow(assignment);
    overhead.force(ShardHeapOverhead.REPLICA_BYTES);
    replicas.put(id, replica);
    announceOpened(id);
    tell(closeListeners, id);
  }

  /** Announces that an idle replica has released its engine. */
  void unloaded(LocalReplica replica) {
    replica.unloaded();
    resident.remove(replica.id());
    closings.increment();
    tell(closeListeners, replica.id());
  }

  /** Passes the engine to {@code close} after all queued operations are applied. */
  CompletionStage<Void> closeEngine(ReplicaId id, Consumer<ShardEngine> close) {
    var closed = new CompletableFuture<Void>();
    var replica = replicas.get(id);
    if (replica == null) {
      closed.complete(null);
      return closed;
    }
    var engine = replica.engine();
    replica
        .worker()
        .runAfterPending(() -> {
          try {
            close.accept(engine);
          } finally {
            closed.complete(null);
          }
        });
    return closed;
  }

  void close(ReplicaId id, Rejection rejection) {
    var replica = replicas.get(id);
    if (replica != null) {
      replica.close(rejection);
    }
  }

  /** Closes and unregisters the replica. */
  void remove(ReplicaId id, Rejection rejection) {
    close(id, rejection);
    leftOut.remove(id);
    var _ = unregister(id);
    incarnations.remove(id);
    outdated.remove(id);
    rolledBack.remove(id);
    resident.remove(id);
  }
}
