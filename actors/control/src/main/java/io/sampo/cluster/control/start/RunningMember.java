package io.sampo.cluster.control.start;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.raft.RaftMemberStatus;
import io.sampo.runtime.Scheduler;

/** This peer as a member of its cluster, with the means to ask the others about it. */
public record RunningMember(
    RaftGroup group,
    ClusterStateHolder metadata,
    Lineage lineage,
    StartFlags flags,
    PeerSurvey survey,
    Scheduler scheduler) {

  boolean hasStopped() {
    return group.view().condition() instanceof RaftMemberStatus.Condition.Stopped;
  }

  String uri() {
    return flags.uri().orElseThrow();
  }

  /** Returns the evidence for a start with these flags now, before any peer is asked. */
  StartEvidence evidence(StartFlags assumed) {
    var self =
        new StoredMembership(group.view().self(), lineage, metadata.state(), group.history());
    return StartEvidence.of(StoredVolume.of(self).classify(), self, assumed, survey.run());
  }
}
