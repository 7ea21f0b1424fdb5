package io.sampo.shard.hosting;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.actor.LocalReplica;
import io.sampo.shard.actor.LocalReplicaAssignment;
import io.sampo.shard.actor.ReadPolicy;
import io.sampo.shard.actor.ReplicaCommandHandler;
import io.sampo.shard.actor.ReplicaHost;
import io.sampo.shard.actor.ReplicaSettings;
import io.sampo.shard.actor.ShardReplica;
import io.sampo.shard.actor.SimulatedMailbox;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.wal.WalApplyWorker;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Replaces {@link LocalReplicaManager} in simulations: opens, updates and removes the replicas of
 * one process. They run the real {@link ReplicaCommandHandler} on a fake engine.
 */
public final class SimulatedReplicas {
  private final ReplicaRegistry registry;
  private final ModelledDisk disk;
  private final ReplicaSettings settings;
  private final LocalReplica.Dependencies dependencies;
  private final Scheduler process;
  private final LongSupplier diskNanos;
  private final ToLongFunction<ReplicaId> incarnations;
  private final Map<ReplicaId, LocalReplicaAssignment> desired = new HashMap<>();
  private final Map<ReplicaId, SimulatedMailbox> running = new HashMap<>();

  /**
   * Creates a host without replicas.
   *
   * @param readable the condition that a replica must meet to serve a read
   * @param diskNanos supplies the duration of each disk write
   * @param incarnations supplies a shard's incarnation in this peer's catalog
   */
  public SimulatedReplicas(
      ReplicaRegistry registry,
      ModelledDisk disk,
      ReplicaSettings settings,
      Predicate<ReplicaId> readable,
      Scheduler process,
      LongSupplier diskNanos,
      ToLongFunction<ReplicaId> incarnations) {
    this.incarnations = incarnations;
    this.registry = registry;
    this.disk = disk;
    this.settings = settings;
    this.process = process;
    this.diskNanos = diskNanos;
    var policy = new ReadPolicy(readable, _ -> Optional.empty(), (_, view) -> view);
    this.dependencies = registry.dependencies(new NoHost(), policy, disk, process);
  }

  /** Opens the desired replicas and removes those that are no longer assigned. */
  public void want(LocalReplicaManager.Command.SetDesired want) {
    for (var gone : List.copyOf(desired.keySet())) {
      if (want.removed().contains(gone)) {
        desired.remove(gone);
        end(gone);
        registry.remove(gone, new Rejection.ShardUnavailable("the shard was removed"));
        disk.remove(gone);
      }
    }
    for (var replica : want.replicas()) {
      boolean fresh = desired.put(replica.id(), replica) == null;
      if (fresh) {
        openLater(replica.id());
      } else if (registry.isSuperseded(replica.id())) {
        setAside(replica);
      } else if (running.containsKey(replica.id())) {
        follow(replica);
      }
    }
  }

  private void openLater(ReplicaId id) {
    process.later(Duration.ofNanos(20 * diskNanos.getAsLong()), () -> open(id));
  }

  /** Takes a replica of an earlier incarnation out of service, and empties it for its recovery. */
  private void setAside(LocalReplicaAssignment replica) {
    var id = replica.id();
    end(id);
    if (replica.state() == ReplicaState.RECOVERY || replica.state() == ReplicaState.PARTIAL) {
      registry.remove(id, new Rejection.ShardUnavailable("the shard was removed"));
      disk.remove(id);
      openLater(id);
    } else {
      registry.setAside(
          id, new DamagedReplicaPlaceholder(replica.state(), ReplicaOpenFailure.SUPERSEDED, false));
    }
  }

  private void open(ReplicaId id) {
    var wanted = desired.get(id);
    if (wanted == null || running.containsKey(id)) {
      return;
    }
    if (disk.logged(id).isEmpty()) {
      disk.log(id).incarnation = incarnations.applyAsLong(id);
    }
    var log = disk.log(id);
    registry.setIncarnation(id, log.incarnation);
    if (registry.isSuperseded(id)) {
      setAside(wanted);
      return;
    }
    var replica =
        registry.serve(
            id,
            new ModelledEngine(log),
            new WalApplyWorker.Setup(wanted.folder(), process, process, process, _ -> {}),
            dependencies);
    if (wanted.alone()) {
      replica.freshness().markCaughtUp();
    }
    running.put(id, new SimulatedMailbox(replica, log, settings, process, diskNanos));
    follow(wanted);
  }

  private void follow(LocalReplicaAssignment wanted) {
    var actor = running.get(wanted.id());
    if (actor != null) {
      if (wanted.alone()) {
        actor.replica.freshness().markCaughtUp();
      }
      actor.tell(new ShardReplica.Command.Become(wanted.state(), new CompletableFuture<>()));
    }
  }

  private void end(ReplicaId id) {
    var actor = running.remove(id);
    if (actor != null) {
      actor.stop();
    }
  }

  /** Takes a snapshot of the replica for transfer to another peer. */
  public CompletionStage<ModelledDisk.ReplicaImage> freeze(ReplicaId id) {
    return Optional.ofNullable(running.get(id))
        .map(SimulatedReplicas::freeze)
        .orElseGet(() -> CompletableFuture.failedFuture(closed()));
  }

  private static CompletionStage<ModelledDisk.ReplicaImage> freeze(SimulatedMailbox actor) {
    var engine = (ModelledEngine) actor.replica.engine();
    return actor.replica.files().freeze(engine.newFolder()).thenApply(engine::take);
  }

  /** Installs another replica's snapshot into a local replica. */
  public void adopt(LocalReplicaManager.Command.Adopt adopt, ModelledDisk.ReplicaImage frozen) {
    var id = adopt.id();
    var actor = running.get(id);
    if (actor == null) {
      adopt.done().completeExceptionally(closed());
      return;
    }
    actor.replica.pause();
    actor.tell(new ShardReplica.Command.Stop(new CompletableFuture<>()));
    var _ =
        actor.stopped.thenRunAsync(
            () -> {
              if (running.remove(id, actor) && adopt.wanted().getAsBoolean()) {
                disk.log(id).adopt(frozen);
                if (!registry.isSuperseded(id)) {
                  disk.log(id).incarnation = incarnations.applyAsLong(id);
                }
              } else {
                adopt.done().completeExceptionally(closed());
              }
              process.later(
                  Duration.ofNanos(20 * diskNanos.getAsLong()),
                  () -> {
                    open(id);
                    adopt.done().complete(null);
                  });
            },
            process);
  }

  private static RejectedException closed() {
    return new RejectedException(new Rejection.ShardUnavailable("the shard is not open"));
  }

  /** Returns the replica's points if it is serving reads. */
  public Optional<ModelledPoints> readable(ReplicaId id) {
    return registry
        .find(id)
        .filter(replica -> replica.reads().view().isPresent())
        .map(replica -> ((ModelledEngine) ((LocalReplica) replica).engine()).points());
  }

  /** The host of replicas that never close. */
  private static final class NoHost implements ReplicaHost {
    @Override
    public void open(ReplicaId id) {}

    @Override
    public void started(ReplicaId id) {}

    @Override
    public CompletionStage<Optional<Path>> freezeClosed(ReplicaId id, Path into) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
  }
}
