package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.job.CollectionJob;
import io.sampo.cluster.control.job.JobHost;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The Cluster Sharding entity that runs the {@link CollectionJob}s of one collection. It reads its
 * peer's copy of the catalog and proposes changes like any client, so it has no durable state. It
 * passivates when the coordinator stops waking it.
 */
public final class CollectionSupervisor {
  /**
   * How often the supervisor checks for catalog changes and for replica recoveries that are due.
   */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  /** How long an idle supervisor lives; enough to outlast a coordinator failover. */
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(5);

  public sealed interface Command {
    /** Starts the collection's pending jobs once this peer's catalog reaches the index. */
    record Wake(long catalogIndex, ActorRef<Done> replyTo) implements Command {}
  }

  private record CaughtUp(ActorRef<Done> replyTo) implements Command {}

  /** The message with which Cluster Sharding stops an idle supervisor. */
  enum Stop implements Command {
    STOP
  }

  private enum Timer implements Command {
    POLL,
    IDLE
  }

  /**
   * The services of the peer that hosts a supervisor.
   *
   * @param jobs in the order in which a supervisor advances them
   * @param idleTimeout time without a wake-up after which the supervisor passivates
   */
  public record Dependencies(
      Catalog catalog, List<CollectionJob> jobs, LongSupplier nanoTime, Duration idleTimeout) {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private final UUID collection;
  private final Dependencies dependencies;
  private final Consumer<ActorRef<Command>> passivate;
  private final List<CollectionJob.Worker> workers;

  /**
   * Creates the supervisor actor. The actor stops if it fails, and the coordinator's next wake-up
   * message starts a new one.
   */
  static Behavior<Command> create(
      UUID collection, Dependencies dependencies, Consumer<ActorRef<Command>> passivate) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers ->
            Behaviors.receiveMessage(
                new CollectionSupervisor(context, timers, collection, dependencies, passivate)
                    ::handle)));
  }

  private CollectionSupervisor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      UUID collection,
      Dependencies dependencies,
      Consumer<ActorRef<Command>> passivate) {
    this.context = context;
    this.timers = timers;
    this.collection = collection;
    this.dependencies = dependencies;
    this.passivate = passivate;
    var host = new JobHost(context);
    this.workers = dependencies.jobs().stream().map(job -> job.newWorker(host)).toList();
    context.getLog().debug("Supervisor of collection {} started", collection);
    timers.startSingleTimer(Timer.IDLE, dependencies.idleTimeout());
  }

  private Behavior<Command> handle(Command command) {
    switch (command) {
      case Command.Wake(var index, var replyTo) -> {
        // Wait for the local catalog first, so that the supervisor never acts on stale metadata.
        var self = context.getSelf();
        dependencies
            .catalog()
            .await(index, dependencies.idleTimeout())
            .thenRun(() -> self.tell(new CaughtUp(replyTo)));
      }
      case CaughtUp(var replyTo) -> {
        timers.startSingleTimer(Timer.IDLE, dependencies.idleTimeout());
        advanceJobs();
        replyTo.tell(Done.getInstance());
      }
      case Timer.POLL -> advanceJobs();
      case Timer.IDLE -> passivate.accept(context.getSelf());
      case Stop.STOP -> {
        return Behaviors.stopped();
      }
    }
    return Behaviors.same();
  }

  private void advanceJobs() {
    var entry = dependencies.catalog().state().collection(collection);
    workers.forEach(worker -> worker.advance(entry));
    timers.startSingleTimer(Timer.POLL, POLL_INTERVAL);
  }
}
