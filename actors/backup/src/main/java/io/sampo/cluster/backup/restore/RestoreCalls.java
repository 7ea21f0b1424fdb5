package io.sampo.cluster.backup.restore;

import io.sampo.cluster.backup.task.PeerTasks;
import io.sampo.cluster.wire.PeerCall;
import java.util.UUID;

/** The calls that drive restores and forks. The component names are wire format. */
final class RestoreCalls {
  private RestoreCalls() {}

  /** Runs the step of a restore that began at catalog index {@code since}. */
  record RunStep(UUID collection, long since) {}

  static final PeerCall<RunStep, Boolean> RUN_STEP =
      PeerTasks.call("run_step", RunStep.class, Boolean.class);

  /** Fills the peer's replicas of some shards of a fork. */
  record Fork(ForkTask task) {}

  static final PeerCall<Fork, ForkTask.Result> FORK =
      PeerTasks.call("fork", Fork.class, ForkTask.Result.class);
}
