package io.sampo.shard.actor;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaFiles;
import io.sampo.shard.handle.ReplicaFreshness;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.handle.ReplicaLog;
import io.sampo.shard.handle.ReplicaReads;
import io.sampo.shard.handle.ReplicaStats;
import io.sampo.shard.handle.ReplicaWrites;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.SchemaSource;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.residency.ResidencyGate;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.shard.residency.SettingsHash;
import io.sampo.shard.wal.UpdateQueue;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.shard.wal.WalDeltaReader;
import io.sampo.shard.wal.WriteBackpressure;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardSchema;
import io.sampo.storage.schema.CollectionConfig;
import io.sampo.storage.shard.ShardEngine;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A replica of this peer, which outlives restarts of its actor and engine. It assembles the parts
 * that hold its state, and takes them through a start or a closing in the right order.
 *
 * <p>The actor's thread calls {@link #started}, {@link #logged} and {@link #become}. The host's
 * thread calls the other methods that change the replica.
 */
public final class LocalReplica implements ReplicaHandle {
  /**
   * The services that all replicas of a peer share.
   *
   * @param executor runs the tasks that read files
   */
  public record Dependencies(
      ReplicaListener listener,
      ReplicaHost host,
      ReadPolicy policy,
      SchemaSource schemas,
      WriteBackpressure backlog,
      WalDeltaReader history,
      Executor executor,
      Scheduler scheduler) {}

  private final ReplicaId id;
  private final Dependencies dependencies;
  private final UpdateQueue queue = new UpdateQueue();
  private final ReplicaClock clock = new ReplicaClock();
  private final ResidentEngine resident;
  private final LocalReplicaStatus status;
  private final ReplicaMailbox mailbox;
  private final LocalReplicaLog log;
  private final LocalReplicaStats stats;
  private final ReplicaReads reads;
  private final ReplicaWrites writes;
  private final ReplicaFiles files;

  private LocalReplica(ReplicaId id, @Nullable ReplicaSummary summary, Dependencies dependencies) {
    this.id = id;
    this.dependencies = dependencies;
    var host = dependencies.host();
    var listener = dependencies.listener();
    var scheduler = dependencies.scheduler();
    var executor = dependencies.executor();
    resident = new ResidentEngine(new ResidencyGate(summary, () -> host.open(id)), scheduler);
    status = new LocalReplicaStatus(resident, () -> listener.needed(id));
    mailbox = new ReplicaMailbox(status, scheduler);
    log = new LocalReplicaLog(id, status, resident, mailbox, dependencies.history(), executor);
    stats = new LocalReplicaStats(id, resident, queue, dependencies.schemas());
    reads = new LocalReplicaReads(id, status, resident, dependencies.policy(), listener);
    writes =
        new LocalReplicaWrites(
            id, queue, status, resident, mailbox, log, dependencies.backlog(), listener, scheduler);
    files = new LocalReplicaFiles(id, status, resident, mailbox, log, host, executor);
  }

  /** Creates a replica whose engine is open, and has not replayed the WAL yet. */
  public static LocalReplica opened(
      ReplicaId id, ShardEngine engine, WalApplyWorker.Setup applying, Dependencies dependencies) {
    var replica = new LocalReplica(id, null, dependencies);
    replica.resident.install(engine, applying);
    replica.resident.publish();
    return replica;
  }

  /** Creates a replica that was closed when this peer stopped. */
  public static LocalReplica closed(
      ReplicaId id, ReplicaSummary summary, Dependencies dependencies) {
    var replica = new LocalReplica(id, summary, dependencies);
    replica.status.serve();
    replica.status.skipArrival();
    replica.log.rememberOnly(summary);
    return replica;
  }

  /**
   * Opens the replica for requests after WAL replay.
   *
   * @param actor sends a command to the replica's actor
   */
  void started(ReplicaFsmState replica, Consumer<ShardReplica.Command> actor) {
    // A closed replica's state is newer than its WAL's, and its listeners know it already.
    boolean isWaking = !isResident();
    if (!isWaking && replica.state() != ReplicaState.INITIALIZING) {
      status.skipArrival();
    }
    resident.publish();
    mailbox.attach(actor);
    status.serve();
    logged(replica);
    if (!isWaking) {
      become(replica.state());
    }
    queue.setSuspended(false);
    resident.gate().open();
    dependencies.host().started(id);
    if (!isWaking) {
      dependencies.listener().opened(id);
    }
  }

  /** Publishes the replica's state after events were appended to the WAL. */
  void logged(ReplicaFsmState state) {
    log.publish(state);
    dependencies.listener().logged(id);
  }

  void become(ReplicaState state) {
    status.become(state);
  }

  /**
   * Reports that a write could not be appended to this replica's WAL. Other replicas may have
   * accepted the write, so this replica may be behind.
   */
  void reportMissedWrite() {
    dependencies.listener().missedWrite(id);
  }

  /** Starts a flush without waiting for the flush interval, if the actor is running. */
  public void flushSoon() {
    var _ = mailbox.<ReplicaFsmState>ask(ShardReplica.Command.Flush::new);
  }

  /** Flushes the replica and summarizes it, with the configuration that its engine has. */
  public CompletionStage<ResidentEngine.Closable> prepareToClose(CollectionConfig config) {
    long used = resident.usedNanos();
    long settings = SettingsHash.of(config);
    stats.requireSettings(settings);
    var expiry = dependencies.policy().expiry();
    return mailbox
        .<ReplicaFsmState>ask(ShardReplica.Command.Flush::new)
        .thenApplyAsync(
            flushed -> resident.summarize(flushed, expiry.apply(id), settings, used),
            dependencies.executor());
  }

  /**
   * Closes the replica for requests, unless it has been used since it was prepared. If this returns
   * true, the caller must stop the actor, unload the engine and call {@link #unloaded}.
   */
  public boolean tryClose(ResidentEngine.Closable prepared) {
    return resident.tryClose(
        prepared,
        () -> {
          if (log.lastOperation() != prepared.summary().lastOperation()) {
            return false;
          }
          queue.setSuspended(true);
          mailbox.detach();
          clock.keepId();
          return true;
        });
  }

  /** Drops all that the open replica held. */
  public void unloaded() {
    resident.drop();
    log.rememberOnly(Objects.requireNonNull(resident.gate().summary()));
  }

  /** Publishes a closed replica's assignment. Its state reaches the WAL when it opens. */
  public void follow(LocalReplicaAssignment assignment) {
    stats.requireSettings(SettingsHash.of(assignment.config()));
    if (assignment.alone()) {
      status.markCaughtUp();
    }
    if (assignment.state() != state()) {
      become(assignment.state());
    }
  }

  /** Makes the actor compare its schema with the catalog's, if they may differ. */
  public void reconcile() {
    if (stats.isOutdated()) {
      mailbox.drain();
    }
  }

  /** Holds back updates while the replica's files are replaced and its actor restarts. */
  public void pause() {
    status.pause();
  }

  /** Called when the actor has stopped. Fails the requests left in its mailbox. */
  public void ended() {
    mailbox.ended();
  }

  /** Fails the queued updates, but takes later ones. */
  public void failWaiting(Rejection cause) {
    queue.failAll(cause);
  }

  /** Rejects further updates and fails the queued ones. */
  public void close(Rejection cause) {
    status.close();
    queue.failAll(cause);
    resident.gate().fail(cause);
    status.endWaits(cause);
  }

  /** Returns true if the WAL has been replayed at least once, so that there is data to read. */
  public boolean hasServed() {
    return mailbox.isAttached();
  }

  /** Completes when the replica is Active for the first time. */
  public CompletionStage<Void> active() {
    return status.active();
  }

  public ReplicaId id() {
    return id;
  }

  public ResidentEngine resident() {
    return resident;
  }

  public ShardEngine engine() {
    return resident.engine();
  }

  public WalApplyWorker worker() {
    return resident.worker();
  }

  UpdateQueue queue() {
    return queue;
  }

  ReplicaClock clock() {
    return clock;
  }

  WriteBackpressure backlog() {
    return dependencies.backlog();
  }

  Optional<ShardSchema> wantedSchema() {
    return stats.wantedSchema();
  }

  @Override
  public ReplicaReads reads() {
    return reads;
  }

  @Override
  public ReplicaWrites writes() {
    return writes;
  }

  @Override
  public ReplicaLog log() {
    return log;
  }

  @Override
  public ReplicaFiles files() {
    return files;
  }

  @Override
  public ReplicaStats stats() {
    return stats;
  }

  @Override
  public ReplicaFreshness freshness() {
    return status;
  }

  @Override
  public ReplicaState state() {
    return status.state();
  }

  @Override
  public boolean isOpen() {
    return status.isOpen();
  }

  @Override
  public boolean isCaughtUp() {
    return status.isCaughtUp();
  }

  @Override
  public boolean leads() {
    return status.leads() && !isDamaged();
  }

  @Override
  public int demotions() {
    return status.demotions();
  }

  @Override
  public boolean isResident() {
    return resident.isResident();
  }

  @Override
  public boolean isDamaged() {
    return resident.isDamaged();
  }

  @Override
  public Optional<String> damage() {
    return Optional.empty();
  }
}
