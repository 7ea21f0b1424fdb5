package io.sampo.cluster.control.start;

import io.sampo.cluster.control.membership.AdmissionService;
import io.sampo.cluster.control.start.StartEvidence.Answer;
import java.util.Optional;

/** Tells the operator what a {@link StartRule} has found, and which command resolves it. */
public final class StartAdvice {
  private StartAdvice() {}

  /** Returns the reason of a refusal, or a warning. An ordinary start has neither. */
  public static Optional<String> of(StartRule rule, StartEvidence evidence) {
    var bootstrap = evidence.flags().bootstrap().orElse("");
    return Optional.ofNullable(
        switch (rule) {
          case FOUND, RESUME, JOIN, REFILL, WAIT, NO_METADATA -> null;
          case NEEDLESS_REINIT ->
              "Ignoring --reinit, because this peer's cluster has a majority with it. Remove the"
                  + " flag. To go on without the other peers, stop them first";
          case IGNORED_BOOTSTRAP ->
              ("Ignoring --bootstrap, because no member of this peer's cluster runs at %s. To leave"
                      + " this cluster for that one, add --reinit --discard-metadata")
                  .formatted(bootstrap);
          case STAY_DETACHED ->
              "This copy of a member has a new URI, and goes on as a cluster of its own";
          case STAY_REMOVED ->
              "This peer was removed from its cluster, and rejects requests. Restart it with"
                  + " --bootstrap to rejoin";
          case DETACH ->
              "This peer belonged to a cluster but was started standalone; continuing with its"
                  + " local metadata. To go back, set cluster.enabled to true";
          case REINIT ->
              "Reinitializing as a single-peer cluster with the local metadata, at position %d"
                  .formatted(evidence.self().index());
          case FOLLOW ->
              "The cluster at %s has replaced this peer's; joining it"
                  .formatted(uri(evidence.rivalAnswer()));
          case FORKED ->
              ("The cluster at %s has another history of the metadata, as after a restore of older"
                      + " volumes. Taking its metadata, and keeping the shards that it does not know")
                  .formatted(uri(evidence.forkAnswer()));
          case CLUSTER_DISABLED ->
              ("this peer is a member of the cluster at %s, and would split it by starting"
                      + " standalone. Set cluster.enabled to true")
                  .formatted(uri(evidence.newestMember()));
          case TWIN -> twin(evidence);
          case AMBIGUOUS_REINIT ->
              ("this peer's cluster at %s has a majority with it, and --reinit would split it."
                      + " Start it without --reinit. To make a separate cluster of a copy, first"
                      + " start the original peer")
                  .formatted(uri(evidence.newestMember()));
          case NEWER_SURVIVOR ->
              ("another survivor has newer metadata, at position %d against %d here. Run --reinit"
                      + " on the peer at %s instead. To lose its changes, add --discard-metadata")
                  .formatted(
                      evidence.newestMember().orElseThrow().standing().index(),
                      evidence.self().index(),
                      uri(evidence.newestMember()));
          case NEWER_THAN_BOOTSTRAP -> newer(evidence, evidence.bootstrapAnswer().orElseThrow());
          case NEWER_THAN_RIVAL -> newer(evidence, evidence.rivalAnswer().orElseThrow());
          case DATA_AND_BOOTSTRAP ->
              ("this node has data of its own, and is no member of the cluster at %s. Start it"
                      + " without --bootstrap, or add --reinit to join and set its shards aside")
                  .formatted(bootstrap);
          case NO_CLUSTER ->
              "no cluster with a leader answers at %s. Check --bootstrap. %s"
                  .formatted(bootstrap, AdmissionService.NO_LEADER_ADVICE);
        });
  }

  private static String twin(StartEvidence evidence) {
    return ("another process runs as peer %s%s, so this volume is a copy. Stop that process first."
            + " To add a peer, start it on an empty volume. To make a separate cluster of the"
            + " copy, start it with its own --uri and --reinit, and without --bootstrap")
        .formatted(
            evidence.self().member().peer(),
            evidence.twinAnswer().map(answer -> " at " + answer.uri()).orElse(""));
  }

  private static String newer(StartEvidence evidence, Answer other) {
    var cluster = evidence.self().cluster();
    var lineage = other.standing().lineage();
    if (lineage.ancestor(cluster).isPresent()) {
      return ("this peer has newer metadata than the cluster at %s began with, at position %d"
              + " against %d. Start this peer with --reinit and without --bootstrap, and then the"
              + " others with --reinit --bootstrap. To keep that cluster's metadata instead, add"
              + " --discard-metadata")
          .formatted(other.uri(), evidence.self().index(), lineage.indexIn(cluster, 0));
    }
    return ("this peer has changes of metadata that the cluster at %s lacks. To give them up and"
            + " join it, start with --reinit --bootstrap %1$s --discard-metadata. To keep them,"
            + " stop that cluster's peers, and start this one with --reinit and without --bootstrap,"
            + " and then those with --reinit --bootstrap --discard-metadata, which loses their"
            + " changes")
        .formatted(other.uri());
  }

  private static String uri(Optional<Answer> answer) {
    return answer.orElseThrow().uri();
  }
}
