package io.sampo.shard.actor;

import io.sampo.shard.core.ReplicaMachine;
import io.sampo.shard.model.Decision;
import io.sampo.shard.model.Replica;
import io.sampo.shard.model.ReplicaCommand;
import io.sampo.shard.model.ReplicaEvent;
import io.sampo.shard.port.Scheduler;
import io.sampo.storage.model.Refusal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * In the place of {@link ShardReplica}: the same decisions and the same ways of updates, with a
 * disk that is a model. One command after the other; what comes while something is persisted waits.
 */
final class SimulatedActor {
  private final LocalReplica replica;
  private final ModelledDisk.Log log;
  private final ReplicaSettings settings;
  private final Scheduler process;
  private final LongSupplier diskNanos;
  private final UpdateDrain updates;
  private final ReplicaClock clock;
  private final ArrayDeque<Runnable> mailbox = new ArrayDeque<>();
  private final ArrayDeque<Runnable> stash = new ArrayDeque<>();
  private Replica state;
  private boolean persisting;
  private @Nullable UpdateGroup group;
  private boolean ended;

  /**
   * Begins to live when its log is replayed.
   *
   * @param diskNanos how long the disk takes this time
   */
  SimulatedActor(
      LocalReplica replica,
      ModelledDisk.Log log,
      ReplicaSettings settings,
      Scheduler process,
      LongSupplier diskNanos) {
    this.replica = replica;
    this.log = log;
    this.settings = settings;
    this.process = process;
    this.diskNanos = diskNanos;
    this.state = log.state();
    this.updates =
        new UpdateDrain(
            replica,
            settings.space(),
            () -> tell(new ShardReplica.Command.Drain()),
            resolution -> mail(() -> log(updates().resolved(resolution))));
    this.clock = new ReplicaClock(settings.self(), settings.time(), replica::nextClock);
    updates.begin();
    clock.begin(state);
    replica.started(state, this::tell);
    tell(new ShardReplica.Command.Drain());
  }

  private UpdateDrain updates() {
    return updates;
  }

  LocalReplica replica() {
    return replica;
  }

  void tell(ShardReplica.Command command) {
    mail(() -> on(command));
  }

  /** Tasks of a process overtake each other; the messages of a mailbox do not. */
  private void mail(Runnable work) {
    mailbox.add(work);
    process.execute(() -> receive(mailbox.remove()));
  }

  private void receive(Runnable work) {
    if (ended) {
      return;
    }
    if (persisting) {
      stash.add(work);
    } else {
      work.run();
    }
  }

  /** Takes no more commands, from now on; who waits for what is being logged hears so. */
  void abandon() {
    ended = true;
    var why = new Refusal.Internal("the log could not be written");
    if (group != null) {
      replica.lacks();
      group.fail(why);
    }
    updates.giveUp(why);
  }

  /** The same after all that came before, and then does this. */
  void stop(Runnable then) {
    mail(
        () -> {
          ended = true;
          then.run();
        });
  }

  private void on(ShardReplica.Command command) {
    if (command instanceof ShardReplica.Command.Drain) {
      log(updates.next());
    } else if (command instanceof ShardReplica.Command.Become(var to, var done)) {
      if (ReplicaMachine.decide(state, new ReplicaCommand.Become(to))
          instanceof Decision.Accepted(var event)) {
        persist(
            List.of(event),
            () -> {
              replica.logged(event.operation());
              replica.become(to);
              done.complete(to);
            });
      } else {
        replica.become(to);
        done.complete(to);
      }
    } else if (command instanceof ShardReplica.Command.Tell(var answer)) {
      answer.complete(state);
    } else if (command
        instanceof ShardReplica.Command.Adopt(var versionVector, var hlt, var done)) {
      if (ReplicaMachine.decide(state, new ReplicaCommand.Adopt(versionVector, hlt))
          instanceof Decision.Accepted(var event)) {
        persist(
            List.of(event),
            () -> {
              replica.logged(event.operation());
              done.complete(null);
            });
      }
    } else {
      throw new IllegalArgumentException("not simulated: " + command);
    }
  }

  private void log(List<PendingUpdate> waiting) {
    if (waiting.isEmpty()) {
      return;
    }
    var next = UpdateGroup.decide(state, waiting, clock);
    next.send(replica.id(), settings.copying());
    Runnable logged =
        () -> {
          group = null;
          replica.logged(next.lastOperation());
          next.logged(replica.worker());
          updates.goOn();
        };
    if (next.events().isEmpty()) {
      logged.run();
    } else {
      group = next;
      persist(next.events(), logged);
    }
  }

  /** After a crash in between the events are there, and nobody was told. */
  private void persist(List<ReplicaEvent> events, Runnable then) {
    persisting = true;
    process.later(
        Duration.ofNanos(diskNanos.getAsLong()),
        () -> {
          if (ended) {
            return;
          }
          events.forEach(log::append);
          process.execute(
              () -> {
                events.forEach(event -> state = ReplicaMachine.evolve(state, event));
                persisting = false;
                then.run();
                while (!persisting && !stash.isEmpty()) {
                  receive(stash.remove());
                }
              });
        });
  }

  /** What is forgotten at each flush. */
  void flush() {
    long below = settings.deletions().forgettable(replica.id(), settings.time().millis());
    replica.engine().forgetDeletions(below);
    log.points().forgetDeletions(below);
  }

  /** The replica as it is when all that came before is applied. */
  CompletableFuture<ModelledDisk.Frozen> freeze() {
    var frozen = new CompletableFuture<ModelledDisk.Frozen>();
    mail(
        () -> {
          var now = state;
          replica
              .worker()
              .afterwards(
                  () ->
                      frozen.complete(
                          new ModelledDisk.Frozen(
                              now, ((ModelledEngine) replica.engine()).points().copy())));
        });
    return frozen;
  }
}
