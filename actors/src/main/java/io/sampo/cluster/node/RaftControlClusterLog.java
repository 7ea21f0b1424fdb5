package io.sampo.cluster.node;

import io.sampo.cluster.control.consensus.MemberId;
import io.sampo.cluster.control.consensus.RaftGroup;
import io.sampo.cluster.control.formation.ControlClusterLog;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.ControlClusterGeneration;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.control.metadata.RaftLogResult;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Commits through Raft that the coordinator's Pekko cluster is re-formed or has lost a member. */
record RaftControlClusterLog(RaftGroup group, ClusterStateHolder metadata, RaftProposalClient log)
    implements ControlClusterLog {
  @Override
  public long latest() {
    return metadata.state().formation().number();
  }

  @Override
  public CompletionStage<Boolean> form(long number, Duration limit) {
    var formation = new ControlClusterGeneration(number, group.view().self().value());
    return log.submit(new RaftLogOperation.Form(formation), limit)
        .thenApply(logged -> logged.response() instanceof RaftLogResult.Done);
  }

  @Override
  public CompletionStage<Void> lost(MemberId member, Duration limit) {
    return log.submit(new RaftLogOperation.Lost(member.value()), limit).thenApply(_ -> null);
  }
}
