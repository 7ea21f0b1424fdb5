package io.sampo.cluster.node;

import io.sampo.cluster.consensus.MemberId;
import io.sampo.cluster.consensus.RaftGroup;
import io.sampo.cluster.formation.FormationLog;
import io.sampo.cluster.journal.LogClient;
import io.sampo.cluster.metadata.Formation;
import io.sampo.cluster.metadata.LogAnswer;
import io.sampo.cluster.metadata.LogOperation;
import io.sampo.cluster.metadata.Metadata;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Commits control cluster generations and lost members through the Raft log. */
record LoggedFormations(RaftGroup group, Metadata metadata, LogClient log) implements FormationLog {
  @Override
  public long latest() {
    return metadata.state().formation().number();
  }

  @Override
  public CompletionStage<Boolean> form(long number, Duration limit) {
    var formation = new Formation(number, group.view().self().value());
    return log.submit(new LogOperation.Form(formation), limit)
        .thenApply(logged -> logged.answer() instanceof LogAnswer.Done);
  }

  @Override
  public CompletionStage<Void> lost(MemberId member, Duration limit) {
    return log.submit(new LogOperation.Lost(member.value()), limit).thenApply(_ -> null);
  }
}
