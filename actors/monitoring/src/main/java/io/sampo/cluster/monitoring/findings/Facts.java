package io.sampo.cluster.monitoring.findings;

import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All that a {@link Diagnosis} rests on.
 *
 * @param members all members, including this peer
 * @param observations this peer's own, and the recent ones of others
 * @param clockSkews how far each peer's clock is ahead of this one's, if that is too far
 * @param silenceLimit the time without a heartbeat after which a peer is silent
 */
record Facts(
    PeerId self,
    List<Member> members,
    List<Observation> observations,
    Map<PeerId, Duration> clockSkews,
    Duration silenceLimit) {

  Optional<Member> member(long id) {
    return members.stream().filter(member -> member.id().value() == id).findFirst();
  }

  Optional<Observation> observationOf(PeerId peer) {
    return observations.stream().filter(one -> one.peer() == peer.value()).findFirst();
  }
}
