package io.sampo.shard.actor;

import io.sampo.runtime.Scheduler;
import io.sampo.shard.actor.ReplicaCommandHandler.Step;
import io.sampo.shard.actor.ShardReplica.Command;
import io.sampo.shard.hosting.ModelledDisk;
import io.sampo.shard.model.ReplicaFsmState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Replaces Pekko for one {@link ReplicaCommandHandler}: a mailbox, a timer and a journal on virtual
 * time. Commands wait while events are being persisted.
 */
public final class SimulatedMailbox implements ReplicaCommandHandler.Shell {
  public final LocalReplica replica;
  public final CompletableFuture<Void> stopped = new CompletableFuture<>();

  private final ReplicaCommandHandler logic;
  private final ModelledDisk.Log log;
  private final Scheduler process;
  private final LongSupplier diskNanos;
  private final ArrayDeque<Command> commands = new ArrayDeque<>();
  private ReplicaFsmState state;
  private boolean persisting;

  /**
   * Replays the WAL from the last flush, and starts the replica.
   *
   * @param diskNanos the duration of the next disk write
   */
  public SimulatedMailbox(
      LocalReplica replica,
      ModelledDisk.Log log,
      ReplicaSettings settings,
      Scheduler process,
      LongSupplier diskNanos) {
    this.replica = replica;
    this.log = log;
    this.process = process;
    this.diskNanos = diskNanos;
    logic = new ReplicaCommandHandler(replica, settings, this);
    state = logic.flushedState();
    log.after(state.lastOperation()).forEach(event -> state = logic.evolve(state, event));
    logic.begin(state);
  }

  @Override
  public void tell(Command command) {
    commands.add(command);
    process.execute(this::receive);
  }

  @Override
  public void repeat(Command command, Duration delay) {
    process.later(
        delay,
        () -> {
          if (!stopped.isDone()) {
            tell(command);
            repeat(command, delay);
          }
        });
  }

  private void receive() {
    while (!stopped.isDone() && !persisting && !commands.isEmpty()) {
      switch (logic.handle(state, commands.remove())) {
        case Step.None _ -> {}
        case Step.Persist step -> persist(step);
        case Step.Stop _ -> stop();
      }
    }
  }

  /** A crash between the two tasks leaves the events in the WAL, unacknowledged. */
  private void persist(Step.Persist step) {
    persisting = true;
    process.later(
        Duration.ofNanos(diskNanos.getAsLong()),
        () -> {
          if (!stopped.isDone()) {
            step.events().forEach(log::append);
            process.execute(() -> persisted(step));
          }
        });
  }

  private void persisted(Step.Persist step) {
    if (!stopped.isDone()) {
      step.events().forEach(event -> state = logic.evolve(state, event));
      persisting = false;
      step.then().accept(state);
      receive();
    }
  }

  /** Stops at once, also during a write. */
  public void stop() {
    stopped.complete(null);
    logic.failPending();
    replica.ended();
  }
}
