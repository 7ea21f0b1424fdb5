package io.sampo.cluster.replication;

import io.sampo.shard.model.ReplicaState;
import io.sampo.transfer.actor.ReplicaTransferActor;
import io.sampo.transfer.actor.TransferActor;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.model.TransferStage;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.time.Duration;
import java.util.function.Consumer;

/** Runs a real transfer actor on a mailbox in virtual time. */
final class SimulatedTransferMailbox implements TransferActor.Mailbox {
  private final TransferActor actor;
  private final VirtualProcess process;
  private final Consumer<TransferStage> stages;
  private boolean stopped;

  SimulatedTransferMailbox(TransferActor actor, VirtualProcess process) {
    this.actor = actor;
    this.process = process;
    this.stages = _ -> {};
    actor.start(this);
  }

  SimulatedTransferMailbox(
      Transfer transfer,
      ReplicaState target,
      ShardTransferClusterClient port,
      VirtualProcess process,
      Consumer<TransferStage> stages) {
    this.actor = ReplicaTransferActor.of(transfer, target, port);
    this.process = process;
    this.stages = stages;
    actor.start(this);
  }

  void stop() {
    stopped = true;
  }

  boolean isStopped() {
    return stopped;
  }

  @Override
  public void tell(TransferActor.Command command) {
    process.execute(() -> deliver(command));
  }

  @Override
  public void tellLater(Duration delay, TransferActor.Command command) {
    process.later(delay, () -> deliver(command));
  }

  @Override
  public void beforeStep(TransferStage stage) {
    stages.accept(stage);
  }

  private void deliver(TransferActor.Command command) {
    stopped = stopped || !actor.receive(command, this);
  }
}
