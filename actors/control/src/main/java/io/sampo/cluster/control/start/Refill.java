package io.sampo.cluster.control.start;

import io.sampo.cluster.control.start.StartEvidence.Answer;
import java.util.stream.Stream;

/**
 * Decides where a member that has lost its Raft store gets a new one. Pure.
 *
 * <p>The member may have forgotten votes and entries, so it never runs again. Its peer joins as a
 * new member, which a majority must admit without it, and which votes once it has caught up.
 */
public sealed interface Refill {
  /** The peer joins through the sender of this answer. */
  record Join(Answer source) implements Refill {}

  /** The peer asks again, and gives this advice if it runs out of time. */
  record Wait(String advice) implements Refill {}

  record Refuse(String advice) implements Refill {}

  /**
   * Decides on the answers of the members that the peer remembers.
   *
   * @param isDamaged false if the store is missing, as when an operator has deleted it. Only then
   *     may {@code --bootstrap} lead into an unrelated cluster
   */
  static Refill decide(StartEvidence evidence, boolean isDamaged) {
    var cluster = evidence.self().cluster();
    // A peer that the registry still lists was not removed: a crash has interrupted its refill.
    boolean isRemoved =
        evidence
            .memberAnswers()
            .map(Answer::standing)
            .anyMatch(other -> other.askerRemoved() && other.asker() == null);
    if (isRemoved && evidence.flags().bootstrap().isEmpty()) {
      return new Refuse("This peer was removed from its cluster. Add --bootstrap to rejoin");
    }
    var successors =
        evidence.answers().stream()
            .filter(answer -> answer.standing().lineage().ancestor(cluster).isPresent());
    return Stream.of(
            evidence.bootstrapAnswer().filter(_ -> !isDamaged).stream(),
            evidence.memberAnswers(),
            successors)
        .flatMap(answers -> answers)
        .filter(answer -> answer.standing().hasLeader())
        .findFirst()
        .<Refill>map(Join::new)
        .orElseGet(() ->
            new Wait(
                ("Only its cluster can refill this peer, and no member with a leader answers at %s."
                        + " Start the other peers. If they are no majority without this one, start"
                        + " the one with the newest metadata once with --reinit")
                    .formatted(String.join(", ", evidence.urisToAsk()))));
  }
}
