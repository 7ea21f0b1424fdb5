package io.sampo.shard.actor;

import io.sampo.runtime.Scheduler;
import io.sampo.runtime.SystemScheduler;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.port.SchemaSource;
import io.sampo.storage.memory.MemoryBudget;
import io.sampo.storage.model.ExpiryCutoff;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.Reservation;
import io.sampo.storage.segment.ShardHeapOverhead;
import io.sampo.storage.shard.LocalShardReader;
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
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Thread-safe lookup of this peer's replicas by id. Only {@link LocalReplicaManager} modifies it.
 */
public final class ReplicaRegistry {
  private final Map<ReplicaId, LocalReplica> replicas = new ConcurrentHashMap<>();
  private final Map<ReplicaId, DamagedReplicaPlaceholder> leftOut = new ConcurrentHashMap<>();
  private final List<Consumer<ReplicaId>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ReplicaId>> missedWriteListeners = new CopyOnWriteArrayList<>();

  /** The shard incarnation of each replica's files, once it is known. */
  private final Map<ReplicaId, Long> incarnations = new ConcurrentHashMap<>();

  private volatile Map<ReplicaId, Long> minIncarnations = Map.of();
  private final LongAdder activity = new LongAdder();

  private final WriteBackpressure backlog;
  private final LocalReplica.Dependencies dependencies;
  private final List<Consumer<ReplicaId>> closeListeners = new CopyOnWriteArrayList<>();

  /** The replicas that have an engine. */
  private final Set<ReplicaId> resident = ConcurrentHashMap.newKeySet();

  private final Reservation overhead;
  private final LongAdder closings = new LongAdder();
  private volatile ReplicaHost host = ReplicaHost.NONE;
  private volatile Consumer<ReplicaId> loggedListener = _ -> {};
  private volatile Predicate<ReplicaId> readable = _ -> true;
  private volatile BiFunction<ReplicaId, LocalShardReader, LocalShardReader> clientViews =
      (_, view) -> view;
  private volatile Function<ReplicaId, Optional<ExpiryCutoff>> expiry = _ -> Optional.empty();

  public ReplicaRegistry() {
    this(SystemScheduler.INSTANCE);
  }

  public ReplicaRegistry(Scheduler scheduler) {
    this(scheduler, MemoryBudget.unlimited(), SchemaSource.NONE);
  }

  /** Creates a registry whose replicas and unapplied writes count against the memory budget. */
  public ReplicaRegistry(Scheduler scheduler, MemoryBudget memory, SchemaSource schemas) {

    this.backlog = new WriteBackpressure(memory, scheduler);
    this.overhead = memory.open(MemoryBudget.Use.INDEX);
    this.dependencies =
        new LocalReplica.Dependencies(
            this::opened,
            this::reportMissedWrite,
            this::logged,
            activity::increment,
            this::isReadable,
            this::expiryOf,
            schemas,
            scheduler,
            backlog,
            () -> host,
            this::clientView);
  }

  public SchemaSource schemas() {
    return dependencies.schemas();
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
        ? Optional.of(new DamagedReplicaPlaceholder(open.state(), ReplicaOpenFailure.SUPERSEDED))
        : Optional.ofNullable(open);
  }

  /**
   * Sets the earliest shard incarnation that each replica's files may belong to; 0 if not listed. A
   * replica with older files rejects all requests from now on.
   */
  public void requireIncarnations(Map<ReplicaId, Long> minimums) {
    minIncarnations = Map.copyOf(minimums);
  }

  /** Returns true if the replica's files belong to an earlier incarnation of its shard. */
  public boolean isSuperseded(ReplicaId id) {
    var minimum = minIncarnations.get(id);
    return minimum != null && incarnations.getOrDefault(id, minimum) < minimum;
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
    listeners.add(listener);
  }

  /**
   * Adds a listener that is called when a replica fails to append a write to its WAL, and so may be
   * behind other replicas. The listener runs on the replica's thread, before the write's sender
   * sees the failure.
   */
  public void onMissedWrite(Consumer<ReplicaId> listener) {
    missedWriteListeners.add(listener);
  }

  /** Sets a condition that a replica must meet to serve a read. By default all replicas do. */
  public void readableIf(Predicate<ReplicaId> condition) {
    readable = condition;
  }

  /** Sets the listener that is called on a replica's thread after each write to its WAL. */
  public void onLogged(Consumer<ReplicaId> listener) {
    loggedListener = listener;
  }

  /** Sets the source of each replica's current expiry cutoff. By default no point expires. */
  public void expireBy(Function<ReplicaId, Optional<ExpiryCutoff>> cutoffs) {
    expiry = cutoffs;
  }

  /** Sets a wrapper for the views that serve clients' reads. */
  public void wrapClientViews(BiFunction<ReplicaId, LocalShardReader, LocalShardReader> wrapper) {
    clientViews = wrapper;
  }

  private LocalShardReader clientView(ReplicaId id, LocalShardReader view) {
    return clientViews.apply(id, view);
  }

  private Optional<ExpiryCutoff> expiryOf(ReplicaId id) {
    return expiry.apply(id);
  }

  boolean isReadable(ReplicaId id) {
    return readable.test(id);
  }

  private void logged(ReplicaId id) {
    loggedListener.accept(id);
  }

  private void reportMissedWrite(ReplicaId id) {
    missedWriteListeners.forEach(listener -> listener.accept(id));
  }

  void setAside(ReplicaId id, DamagedReplicaPlaceholder damaged) {
    leftOut.put(id, damaged);
    resident.remove(id);
    var open = unregister(id);
    if (open != null) {
      open.close(new Rejection.ShardUnavailable(damaged.why()));
    }
    notifyOpened(id);
  }

  private @Nullable LocalReplica unregister(ReplicaId id) {
    var removed = replicas.remove(id);
    if (removed != null) {
      overhead.shrink(ShardHeapOverhead.REPLICA_BYTES);
    }
    return removed;
  }

  boolean hasServed(ReplicaId id) {
    var open = replicas.get(id);
    return open != null && open.hasServed();
  }

  /** Announces that the replica has replayed its WAL, and clears its mark as damaged. */
  void opened(ReplicaId id) {
    leftOut.remove(id);
    notifyOpened(id);
  }

  private void notifyOpened(ReplicaId id) {
    listeners.forEach(listener -> listener.accept(id));
  }

  LocalReplica serve(
      ReplicaId id,
      ShardEngine engine,
      WalDeltaReader history,
      Executor reads,
      WalApplyWorker.Setup applying) {
    resident.add(id);
    return replicas.compute(
        id,
        (_, known) -> {
          if (known == null) {
            overhead.force(ShardHeapOverhead.REPLICA_BYTES);
            return new LocalReplica(id, engine, history, reads, applying, dependencies);
          }
          known.files().install(engine, applying);
          return known;
        });
  }

  void setHost(ReplicaHost host) {
    this.host = host;
  }

  @Nullable LocalReplica local(ReplicaId id) {
    return replicas.get(id);
  }

  /** Registers a replica that was closed when this peer stopped, without opening it. */
  void serveClosed(
      LocalReplicaAssignment assignment,
      ReplicaSummary summary,
      WalDeltaReader history,
      Executor reads) {
    var id = assignment.id();
    var replica = LocalReplica.closed(id, summary, history, reads, dependencies);
    replica.follow(assignment);
    overhead.force(ShardHeapOverhead.REPLICA_BYTES);
    replicas.put(id, replica);
    opened(id);
    closeListeners.forEach(listener -> listener.accept(id));
  }

  /** Announces that an idle replica has released its engine. */
  void unloaded(LocalReplica replica) {
    replica.unloaded();
    resident.remove(replica.id());
    closings.increment();
    closeListeners.forEach(listener -> listener.accept(replica.id()));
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
        .runAfterPending(
            () -> {
              try {
                close.accept(engine);
              } finally {
                closed.complete(null);
              }
            });
    return closed;
  }

  void close(ReplicaId id, Rejection why) {
    var replica = replicas.get(id);
    if (replica != null) {
      replica.close(why);
    }
  }

  /** Closes and unregisters the replica. */
  void remove(ReplicaId id, Rejection why) {
    close(id, why);
    leftOut.remove(id);
    var _ = unregister(id);
    incarnations.remove(id);
    resident.remove(id);
  }
}
