package io.sampo.cluster.replication;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.core.TransferMachine;
import io.sampo.transfer.driver.TransferDriver;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferCommand;
import io.sampo.transfer.model.TransferEffect;
import io.sampo.transfer.model.TransferState;
import io.sampo.transfer.port.TransferPort;
import java.time.Duration;
import java.util.function.Consumer;

/** In the place of the actor of a transfer: goes through its stages by the same rules. */
final class TransferRun {
  private final Transfer transfer;
  private final TransferPort port;
  private final TransferDriver driver;
  private final VirtualProcess process;
  private final Consumer<TransferState.Live> stages;
  private TransferState state;
  private boolean stopped;

  TransferRun(
      Transfer transfer,
      ReplicaState target,
      TransferPort port,
      VirtualProcess process,
      Consumer<TransferState.Live> stages) {
    this.stages = stages;
    this.transfer = transfer;
    this.port = port;
    this.driver = TransferDriver.of(transfer);
    this.process = process;
    var first = TransferMachine.begin(transfer, target);
    this.state = first;
    work(first);
  }

  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  private void work(TransferState.Live stage) {
    stages.accept(stage);
    driver.attempt(transfer, stage, port).thenAccept(ended -> process.execute(() -> on(ended)));
  }

  private void on(TransferCommand ended) {
    if (stopped) {
      return;
    }
    var decision = TransferMachine.decide(state, ended);
    state = decision.next();
    switch (decision.effect()) {
      case TransferEffect.Work(var next) -> work(next);
      case TransferEffect.WorkLater(var next, var seconds) ->
          process.later(
              Duration.ofSeconds(seconds),
              () -> {
                if (!stopped && next.equals(state)) {
                  work(next);
                }
              });
      case TransferEffect.Replace(var method) ->
          port.replace(transfer, method).whenComplete((_, failure) -> stopped |= failure != null);
      case TransferEffect.Abort(var why) ->
          port.abort(transfer, why).whenComplete((_, failure) -> stopped |= failure != null);
      case TransferEffect.None() -> {}
    }
  }
}
