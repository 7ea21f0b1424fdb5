package io.sampo.transfer.actor;

import io.sampo.runtime.Futures;
import io.sampo.transfer.core.TransferStateMachine;
import io.sampo.transfer.model.StepResult;
import io.sampo.transfer.model.TransferDecision;
import io.sampo.transfer.model.TransferMethod;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.model.TransferState;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Base class of the actors that run one transfer each. A subclass defines the step of each stage;
 * this class runs one step at a time and carries out the decisions of {@link TransferStateMachine}.
 * An instance runs only once.
 */
public abstract sealed class TransferActor
    permits ReplicaTransferActor, ReshardingStreamRecordsActor {
  /** A message that the actor sends to itself. */
  public sealed interface Command {}

  private record RunStep(TransferState state) implements Command {}

  record StepEnded(TransferState state, StepResult result, Optional<Throwable> error)
      implements Command {
    /** Returns why the step did not succeed, for log messages. */
    String reason() {
      return error.map(TransferActor::message).orElse("the source's WAL is truncated");
    }
  }

  private record Stop() implements Command {}

  /**
   * The transfer actor's mailbox. Production uses Pekko's mailbox, and simulations use a queue with
   * virtual time.
   */
  public interface Mailbox {
    /** Enqueues a message. Thread-safe. */
    void tell(Command command);

    /** Enqueues a message after {@code delay}. */
    void tellLater(Duration delay, Command command);

    /** Called before each step. Simulations use it to inject faults. */
    default void beforeStep(TransferStage stage) {}
  }

  private record PekkoMailbox(ActorRef<Command> self, TimerScheduler<Command> timers)
      implements Mailbox {
    @Override
    public void tell(Command command) {
      self.tell(command);
    }

    @Override
    public void tellLater(Duration delay, Command command) {
      timers.startSingleTimer(command, delay);
    }
  }

  final Logger log = LoggerFactory.getLogger(getClass());
  private final TransferMethod method;
  private final String description;
  private final Map<TransferStage, Supplier<CompletionStage<StepResult>>> steps =
      new EnumMap<>(TransferStage.class);

  TransferActor(TransferMethod method, String description) {
    this.method = method;
    this.description = description;
  }

  /** Adds a stage to the transfer. {@code step} must be idempotent. */
  final void stage(TransferStage stage, Supplier<CompletionStage<StepResult>> step) {
    steps.put(stage, step);
  }

  static CompletionStage<StepResult> done(CompletionStage<Void> work) {
    return work.thenApply(_ -> StepResult.DONE);
  }

  /** Returns the stage at which the transfer starts or resumes. */
  TransferStage firstStage() {
    return stages().getFirst();
  }

  /**
   * Carries out the decision that ends the transfer.
   *
   * @param last the step that led to the decision
   * @return completes when the actor may stop
   */
  abstract CompletionStage<Void> end(TransferDecision decision, StepEnded last);

  /** Returns the stages of this transfer, in order. */
  public final List<TransferStage> stages() {
    return List.copyOf(steps.keySet());
  }

  /** Returns the Pekko behavior that runs this transfer and stops when it ends. */
  public final Behavior<Command> behavior() {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          var mailbox = new PekkoMailbox(context.getSelf(), timers);
          start(mailbox);
          return Behaviors.receiveMessage(
              command -> receive(command, mailbox) ? Behaviors.same() : Behaviors.stopped());
        }));
  }

  /** Starts the transfer at its first stage; step results are sent to {@code mailbox}. */
  public final void start(Mailbox mailbox) {
    run(TransferState.at(firstStage()), mailbox);
  }

  /** Handles one message, and returns false if the actor must stop. */
  public final boolean receive(Command command, Mailbox mailbox) {
    switch (command) {
      case RunStep(var state) -> run(state, mailbox);
      case StepEnded ended -> onStepEnded(ended, mailbox);
      case Stop() -> {
        return false;
      }
    }
    return true;
  }

  private void run(TransferState state, Mailbox mailbox) {
    mailbox.beforeStep(state.stage());
    CompletableFuture.completedFuture(Objects.requireNonNull(steps.get(state.stage())))
        .thenCompose(Supplier::get)
        .whenComplete((result, error) ->
            mailbox.tell(
                error == null
                    ? new StepEnded(state, result, Optional.empty())
                    : new StepEnded(state, StepResult.FAILED, Optional.of(Futures.cause(error)))));
  }

  private void onStepEnded(StepEnded ended, Mailbox mailbox) {
    var stage = ended.state().stage();
    var decision = new TransferStateMachine(method, stages()).decide(ended.state(), ended.result());
    switch (decision) {
      case TransferDecision.Run(var next) -> {
        if (next.stage() != stage) {
          log.info("Continuing {}: {}", description, next.stage().label());
        }
        run(next, mailbox);
      }
      case TransferDecision.Retry(var next) -> {
        log.warn(
            "Retrying {}, which failed while {}: {}", description, stage.label(), ended.reason());
        mailbox.tellLater(TransferStateMachine.RETRY_DELAY, new RunStep(next));
      }
      case TransferDecision.FallBack _, TransferDecision.Abort _, TransferDecision.Finish _ ->
          end(decision, ended).whenComplete((_, error) -> stop(error, mailbox));
    }
  }

  /**
   * Stops the actor. If the transfer is still listed in the catalog because of an error, the
   * coordinator starts a new actor for it.
   */
  private void stop(@Nullable Throwable error, Mailbox mailbox) {
    if (error != null) {
      log.warn("Cannot commit the end of {}: {}", description, message(Futures.cause(error)));
    }
    mailbox.tell(new Stop());
  }

  private static String message(Throwable error) {
    return Objects.requireNonNullElse(error.getMessage(), error.getClass().getSimpleName());
  }
}
