package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogChange;
import io.sampo.cluster.control.catalog.CatalogCommandDecision;
import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CatalogStateMachine;
import io.sampo.cluster.control.catalog.CommandOutcome;
import io.sampo.cluster.control.catalog.LastReplicaRule;
import io.sampo.cluster.control.catalog.ListenerRules;
import io.sampo.cluster.control.catalog.RecentCommandOutcomes;
import io.sampo.cluster.control.catalog.ReshardingReplicaStateRules;
import io.sampo.cluster.control.catalog.ShardKeyPlacementRules;
import io.sampo.cluster.control.catalog.VectorVersionRules;
import io.sampo.cluster.control.catalog.VolumeRules;
import io.sampo.cluster.control.journal.RaftJournalExtension;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.JournalPersistFailed;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.slf4j.event.Level;

/// The single writer of the catalog: an event-sourced actor whose journal is the Raft log. In a
/// cluster it is a singleton, which also spawns a child actor per shard transfer, and wakes the
/// {@link CollectionSupervisor} of every collection that has work.
///
/// ## Terms
///
/// - A *request* is a command with a deadline, and with an id that all its retries share.
/// - Its *outcome* is a result or a rejection. A *change* is one entry of the journal: the outcome,
///   and the *events* that the command causes. Each event raises the catalog index by one.
/// - A coordinator is *deposed* once a successor has become the journal's writer. It may not know.
///
/// ## States
///
/// | from | to | when |
/// |---|---|---|
/// | | Recovering | The actor starts. |
/// | Recovering | Serving | It has become the writer, and has loaded the current catalog. |
/// | Serving | Recovering | A change cannot be committed, or a rule throws. The sender retries. |
///
/// ## Steps of a request
///
/// 1. If the {@link CommandHistory} has its outcome, that is the response. A retry that is older
///    than the history gets an error, because it may have run.
/// 2. If its deadline has passed, it is dropped without a response.
/// 3. {@link CatalogStateMachine} decides it on the latest catalog. Rules that apply to all
///    commands may then reject it, as {@link LastReplicaRule} does, or add events.
/// 4. The change is committed through Raft, even for a rejection. No other request runs meanwhile.
/// 5. The coordinator responds, and starts or stops the actors that the new catalog calls for.
///
/// ## Invariants
///
/// - Every new outcome is committed before it is sent, and the journal accepts changes only from
///   its writer. So a deposed coordinator cannot even reject a command on its outdated catalog.
/// - A request is decided at most once: its outcome is in the history before the next one runs, and
///   a successor finds the latest outcomes in the catalog.
/// - The events of a change continue the catalog index without a gap or a repetition. A peer would
///   skip an event whose index it has already applied.
/// - Only step 3 uses what is not in the catalog, such as the peers' health. So all peers derive
///   the same catalog from the events.
///
/// See `docs/contributing/protocols.md#replica-recovery` for the transfers that it runs.
public final class Coordinator
    extends EventSourcedBehavior<Coordinator.Command, CatalogChange, CatalogState> {

  public sealed interface Command {
    /** Executes a request, unless it was already executed or its deadline has passed. */
    record Execute(CoordinatorRequest request, ActorRef<Response> replyTo) implements Command {}
  }

  /** The outcome of a command and the catalog index that includes its effect. */
  public record Response(CommandOutcome outcome, long index) {}

  /** Checks whether a deadline set by another peer has passed, allowing for clock skew. */
  @FunctionalInterface
  public interface Clocks {
    /** Returns true if the instant has passed on the given peer's clock. */
    boolean hasPassed(Instant moment, PeerId onClockOf);
  }

  /**
   * The collaborators that run transfers and wake collection supervisors in a cluster.
   *
   * @param reachable tests whether a peer is up and opens its shards
   */
  public record Helpers(
      ShardTransferClusterClient transfers,
      TransferMetrics metrics,
      CollectionSupervisorShardRegion supervisors,
      Predicate<PeerId> reachable) {}

  private enum Tend implements Command {
    /**
     * A periodic timer message. It makes the coordinator restart stopped transfer actors and wake
     * the supervisors of collections with pending work.
     */
    TEND
  }

  private static final Duration RECONCILE_INTERVAL = Duration.ofMillis(300);

  private static final BackoffSupervisorStrategy RESTART =
      SupervisorStrategy.restartWithBackoff(Duration.ofMillis(100), Duration.ofSeconds(1), 0.2);

  /** The persistence id of the coordinator's journal. */
  public static final String PERSISTENCE_ID = "coordinator";

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final Clocks clocks;
  private final Optional<TransferActorManager<Command>> transfers;
  private final Optional<CollectionSupervisorKeepAlive> supervisors;
  private final Optional<Helpers> helpers;
  private final long maxCollections;
  private CommandHistory history = new CommandHistory(RecentCommandOutcomes.NONE);

  /**
   * Creates the coordinator actor. On startup it becomes the journal's only writer, which fences
   * any previous coordinator.
   *
   * @param helpers empty on a standalone node, whose coordinator only commits changes
   */
  public static Behavior<Command> create(
      Clocks clocks, Optional<Helpers> helpers, long maxCollections) {
    Behavior<Command> behavior =
        Behaviors.setup(context -> {
          RaftJournalExtension.of(context.getSystem()).forget();
          return Behaviors.withTimers(timers ->
              Behaviors.setup(
                  inner -> new Coordinator(inner, timers, clocks, helpers, maxCollections)));
        });
    // Pekko does not restart a singleton that has stopped.
    return Behaviors.supervise(behavior).onFailure(RuntimeException.class, RESTART);
  }

  private Coordinator(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Clocks clocks,
      Optional<Helpers> helpers,
      long maxCollections) {
    // Any change of leader may fail a write to the journal. Its sender retries, so it is no error.
    super(PersistenceId.ofUniqueId(PERSISTENCE_ID), RESTART.withLogLevel(Level.WARN));
    this.context = context;
    this.timers = timers;
    this.clocks = clocks;
    this.transfers = helpers.map(found -> new TransferActorManager<>(context, found.transfers()));
    this.supervisors =
        helpers.map(found -> new CollectionSupervisorKeepAlive(context, found.supervisors()));
    this.helpers = helpers;
    this.maxCollections = maxCollections;
  }

  @Override
  public CatalogState emptyState() {
    return CatalogState.EMPTY;
  }

  @Override
  public String journalPluginId() {
    return "sampo.raft-journal";
  }

  @Override
  public String snapshotPluginId() {
    return "sampo.raft-snapshot-store";
  }

  @Override
  public EventHandler<CatalogState, CatalogChange> eventHandler() {
    return CatalogStateMachine::evolve;
  }

  @Override
  public SignalHandler<CatalogState> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::begin)
        .onSignal(
            JournalPersistFailed.class,
            (_, failed) ->
                context
                    .getLog()
                    .warn(
                        "The coordinator cannot commit a change: {}",
                        failed.failure().getMessage()))
        .build();
  }

  /**
   * Loads the history and starts the timers. This runs after every recovery from the journal,
   * because the timers are cancelled when a persist failure restarts the actor.
   */
  private void begin(CatalogState state) {
    context.getLog().info("Coordinator started on this peer at catalog index {}", state.index());
    history = new CommandHistory(state.outcomes());
    if (supervisors.isPresent()) {
      timers.startTimerWithFixedDelay(Tend.TEND, RECONCILE_INTERVAL);
    }
  }

  @Override
  public CommandHandler<Command, CatalogChange, CatalogState> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Command.Execute.class, this::execute)
        .onCommand(Tend.class, (state, _) -> reconcile(state))
        .build();
  }

  private Effect<CatalogChange, CatalogState> execute(CatalogState state, Command.Execute execute) {
    var request = execute.request();
    var known = history.outcomeOf(request);
    if (known.isPresent()) {
      return Effect()
          .none()
          .thenRun(
              (CatalogState now) -> execute.replyTo().tell(new Response(known.get(), now.index())));
    }
    if (clocks.hasPassed(request.deadline(), request.origin())) {
      context.getLog().debug("Dropping request {}, whose deadline has passed", request.id());
      return Effect().none();
    }
    var change = decide(state, request);
    assert change.events().isEmpty()
            || change.events().getLast().index() == state.index() + change.events().size()
        : "the events do not follow catalog index " + state.index() + ": " + change;
    return Effect()
        .persist(change)
        .thenRun((CatalogState next) -> {
          context
              .getLog()
              .debug(
                  "Committed {} events up to catalog index {}",
                  change.events().size(),
                  next.index());
          history.add(next.outcomes().latest().getLast());
          assert history.outcomeOf(request).equals(Optional.of(change.outcome()))
              : "a retry of " + request.id() + " would get another outcome";
          execute.replyTo().tell(new Response(change.outcome(), next.index()));
          helpers.ifPresent(found -> found.metrics().count(state, change.events()));
          follow(next);
        });
  }

  /** Starts and stops the transfer actors and the supervisors, to match the catalog. */
  private void follow(CatalogState state) {
    transfers.ifPresent(children -> children.follow(state));
    supervisors.ifPresent(entities -> entities.follow(state));
  }

  private Effect<CatalogChange, CatalogState> reconcile(CatalogState state) {
    follow(state);
    return Effect().none();
  }

  private CatalogChange decide(CatalogState state, CoordinatorRequest request) {
    var command = request.command();
    var decision = CatalogStateMachine.decide(state, command, maxCollections);
    var reachable = helpers.map(Helpers::reachable).orElse(_ -> true);
    decision = LastReplicaRule.guard(state, command, decision, reachable);
    if (helpers.isPresent()) {
      var cluster = RaftJournalExtension.of(context.getSystem()).state();
      decision = PeerRemovalRules.guard(state, cluster.peers(), decision);
      decision = ListenerRules.addReplicas(state, command, decision, cluster.peers()::stays);
    }
    decision = ShardKeyPlacementRules.record(state, command, decision);
    decision = VolumeRules.record(state, decision);
    decision = ReshardingReplicaStateRules.align(state, decision);
    var change = VectorVersionRules.record(state, decision.change(request.id()));
    return MetadataChangeLimits.rejection(state, command, change)
        .map(rejection -> CatalogCommandDecision.reject(rejection).change(request.id()))
        .orElse(change);
  }
}
