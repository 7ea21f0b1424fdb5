package io.sampo.shard.hosting;

import io.sampo.shard.actor.LocalReplica;
import io.sampo.shard.actor.ReplicaHost;
import io.sampo.shard.hosting.ReplicaLifecycleState.Stage;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.Residency;
import io.sampo.shard.residency.ReplicaSummary;
import io.sampo.shard.residency.ResidencyScheduler;
import io.sampo.shard.residency.ResidentEngine;
import io.sampo.storage.shard.ShardEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The part of the {@link LocalReplicaManager} that closes idle replicas, and queues closed ones for
 * opening. Only the manager's thread may use it.
 *
 * <p>A replica closes in three steps. It is flushed and summarized while it still serves. If no
 * request has come meanwhile, its gate closes. Then its actor stops, and its engine is unloaded.
 */
record ResidencyController(
    LocalReplicaManager.Setup setup,
    ReplicaLifecycleTracker hosted,
    ReplicaActorRegistry running,
    ResidencyScheduler scheduler,
    ReplicaOpener opener,
    ReplicaRemover remover,
    Mailbox mailbox) {
  /** The summaries that one task reads at startup. */
  private static final int SUMMARIES_PER_TASK = 512;

  /** The messages that the controller sends itself through the manager's mailbox. */
  sealed interface Message {
    /** Must be sent once per {@link ResidencyScheduler#period}. */
    record Tick() implements Message {}
  }

  private record Demanded(ReplicaId id, boolean isUrgent) implements Message {}

  private record Started(ReplicaId id) implements Message {}

  /** A replica has been flushed in order to close it; {@code closable} is null if that failed. */
  private record Prepared(LocalReplica local, ResidentEngine.@Nullable Closable closable)
      implements Message {}

  private record SummariesRead(
      List<ReplicaLifecycleState> replicas, Map<ReplicaId, ReplicaSummary.Stored> found)
      implements Message {}

  private record Freeze(ReplicaId id, Path into, CompletableFuture<Optional<Path>> files)
      implements Message {}

  /** Puts messages for the controller into the manager's mailbox. Thread-safe. */
  record Mailbox(ActorRef<LocalReplicaManager.Command> manager) implements ReplicaHost {
    void tell(Message message) {
      manager.tell(new LocalReplicaManager.Event.OfResidency(message));
    }

    @Override
    public void open(ReplicaId id) {
      tell(new Demanded(id, true));
    }

    @Override
    public void started(ReplicaId id) {
      tell(new Started(id));
    }

    @Override
    public CompletionStage<Optional<Path>> freezeClosed(ReplicaId id, Path into) {
      var files = new CompletableFuture<Optional<Path>>();
      tell(new Freeze(id, into, files));
      return files;
    }
  }

  void handle(Message message) {
    switch (message) {
      case Message.Tick _ -> scheduler.tick(setup.memoryPressure().getAsBoolean());
      case Demanded(var id, var isUrgent) -> onDemanded(id, isUrgent);
      case Started(var id) -> scheduler.started(id);
      case Prepared(var local, var closable) -> onPrepared(local, closable);
      case SummariesRead(var replicas, var found) ->
          replicas.forEach(replica -> resume(replica, found.get(replica.id())));
      case Freeze freeze -> onFreeze(freeze);
    }
  }

  /** Starts the closings and openings that are due. Call it after each message of the manager. */
  void advance() {
    for (var id : scheduler.evict()) {
      var local = local(id);
      local
          .prepareToClose(Objects.requireNonNull(hosted.get(id)).appliedConfig())
          .whenComplete((closable, _) -> mailbox.tell(new Prepared(local, closable)));
    }
    for (var next = scheduler.admit(); next.isPresent(); next = scheduler.admit()) {
      var replica = Objects.requireNonNull(hosted.get(next.get()));
      if (isAbandoned(replica)) {
        scheduler.remove(replica.id());
        replica.enter(Stage.CLOSED);
      } else {
        opener.open(replica);
      }
    }
  }

  /**
   * Returns true if the requests for a queued replica have timed out, and nothing else needs it.
   */
  private boolean isAbandoned(ReplicaLifecycleState replica) {
    var local = setup.registry().local(replica.id());
    return local != null
        && !local.stats().isOutdated()
        && !setup.registry().isSuperseded(replica.id())
        && local.resident().gate().withdraw();
  }

  /** Starts the replicas that this peer had when it stopped. Those that were closed stay closed. */
  void resume(List<ReplicaLifecycleState> replicas) {
    replicas.forEach(replica -> replica.enter(Stage.RESUMING));
    replicas.stream()
        .gather(Gatherers.windowFixed(SUMMARIES_PER_TASK))
        .forEach(batch -> {
          var assignments = batch.stream().map(ReplicaLifecycleState::desired).toList();
          CompletableFuture.supplyAsync(
                  () -> new SummaryStore(setup).read(assignments), setup.opens())
              .whenComplete((found, _) ->
                  mailbox.tell(
                      new SummariesRead(batch, Objects.requireNonNullElse(found, Map.of()))));
        });
  }

  private void resume(ReplicaLifecycleState replica, ReplicaSummary.@Nullable Stored stored) {
    if (replica.stage() != Stage.RESUMING) {
      return; // it has been removed meanwhile
    }
    if (stored == null) {
      opener.enqueue(replica, false);
      return;
    }
    setup.registry().setIncarnation(replica.id(), stored.incarnation());
    running.startClosed(replica, stored.summary());
    keepClosed(replica);
    replica.settle();
  }

  private void onDemanded(ReplicaId id, boolean isUrgent) {
    var replica = hosted.get(id);
    if (replica != null && (replica.stage() == Stage.CLOSED || replica.stage() == Stage.QUEUED)) {
      opener.enqueue(replica, isUrgent);
    }
  }

  private void onPrepared(LocalReplica local, ResidentEngine.@Nullable Closable closable) {
    var id = local.id();
    var replica = hosted.get(id);
    if (replica != null
        && closable != null
        && local.equals(setup.registry().local(id))
        && ReplicaUsage.isSteady(replica, local)
        && local.tryClose(closable)) {
      replica.enter(Stage.CLOSING);
      running.abandon(id);
    } else {
      scheduler.kept(id);
    }
  }

  /**
   * Returns the blocking action that ends the engine of a closing replica, whose actor has stopped.
   */
  Consumer<ShardEngine> unloader(ReplicaLifecycleState replica) {
    var desired = replica.desired();
    var summary = Objects.requireNonNull(local(replica.id()).resident().gate().summary());
    return engine -> {
      engine.unload();
      new SummaryStore(setup).write(desired, summary);
    };
  }

  /** Ends the closing of a replica whose engine has been unloaded. */
  void unloaded(ReplicaLifecycleState replica) {
    setup.registry().unloaded(local(replica.id()));
    keepClosed(replica);
  }

  private void keepClosed(ReplicaLifecycleState replica) {
    var id = replica.id();
    replica.enter(Stage.CLOSED);
    setup
        .engines()
        .keepClosed(replica.desired().folder(), () -> mailbox.tell(new Demanded(id, false)));
    update(replica);
  }

  /** Applies a changed assignment to a replica that is not running, and opens it if it has work. */
  void update(ReplicaLifecycleState replica) {
    var local = setup.registry().local(replica.id());
    if (local == null || local.isResident()) {
      return;
    }
    local.follow(replica.desired());
    if (replica.stage() != Stage.CLOSED) {
      return;
    }
    if (setup.registry().isSuperseded(replica.id())) {
      remover.cannotOpen(replica, setup.registry().superseded(replica.id()));
    } else if (local.resident().gate().residency().phase() == Residency.Phase.OPENING) {
      opener.enqueue(replica, local.resident().gate().residency().leases() > 0);
    } else if (local.stats().isOutdated()) {
      replica.enter(Stage.QUEUED);
      scheduler.enqueueOutdated(replica.id());
    }
  }

  private void onFreeze(Freeze freeze) {
    var replica = hosted.get(freeze.id());
    if (replica == null
        || replica.stage() != Stage.CLOSED
        || local(freeze.id()).stats().isOutdated()) {
      freeze.files().complete(Optional.empty());
      return;
    }
    var folder = replica.desired().folder();
    // It verifies index files, which must not keep other replicas from opening.
    freeze
        .files()
        .completeAsync(
            () -> setup.engines().freeze(folder, freeze.into()), Thread.ofVirtual()::start);
  }

  private LocalReplica local(ReplicaId id) {
    return Objects.requireNonNull(setup.registry().local(id));
  }
}
