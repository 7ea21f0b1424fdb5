package io.sampo.cluster.peer;

import io.sampo.cluster.control.formation.PekkoMembershipDecisionStore;
import io.sampo.cluster.control.journal.RaftProposalClient;
import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.PekkoClusterGeneration;
import io.sampo.cluster.control.metadata.RaftApplyResult;
import io.sampo.cluster.control.metadata.RaftLogOperation;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/**
 * Records two kinds of event in the Raft log: that the Pekko cluster hosting the coordinator was
 * formed anew, and that one of its members failed.
 */
record RaftBackedPekkoMembershipStore(
    RaftGroup group, ClusterStateHolder metadata, RaftProposalClient log)
    implements PekkoMembershipDecisionStore {
  @Override
  public long latest() {
    return metadata.state().formation().number();
  }

  @Override
  public CompletionStage<Boolean> form(long number, Duration limit) {
    var formation = new PekkoClusterGeneration(number, group.view().self().value());
    return log.submit(new RaftLogOperation.Form(formation), limit)
        .thenApply(logged -> logged.response() instanceof RaftApplyResult.Done);
  }

  @Override
  public CompletionStage<Void> lost(MemberId member, Duration limit) {
    return log.submit(new RaftLogOperation.Lost(member.value()), limit).thenApply(_ -> null);
  }
}
