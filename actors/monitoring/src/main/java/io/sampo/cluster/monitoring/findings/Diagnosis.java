package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.api.monitoring.ClusterOverview.Removal;
import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Turns {@link Facts} into {@link Finding}s. It is pure, and the only place that names a cause.
///
/// | source | causes |
/// |---|---|
/// | A peer's heartbeats | disk, Raft, metadata |
/// | Its {@link Observation} | its certificates |
/// | Any other peer's observation | a missing API key |
/// | All observations together ({@link LinkRules}) | down, links, names, strangers, keys, trust |
/// | The clocks in heartbeats ({@link ClockRules}) | clock skew |
///
/// A peer has at most one finding per cause. A symptom is left out if its cause is known: a peer
/// whose disk hangs or whose port is blocked is also behind, but only the former has a remedy.
final class Diagnosis {

  /** A symptom waits this long for its cause, which takes longer to establish. */
  private static final Duration SYMPTOM_DELAY = Duration.ofSeconds(6);

  private Diagnosis() {}

  /** Returns the findings, ordered by cause and peer. */
  static List<Finding> of(Facts facts) {
    var findings = new ArrayList<>(new LinkRules(facts).findings());
    for (var member : facts.members()) {
      var observation = facts.observationOf(member.id());
      disk(member, observation.map(Observation::diskError)).ifPresent(findings::add);
      observation.ifPresent(own -> addCertificates(member, own, findings));
      missingKey(member, facts).ifPresent(findings::add);
      if (findings.stream().noneMatch(finding -> explains(finding, member.id()))) {
        metadata(member).ifPresent(findings::add);
      }
    }
    findings.addAll(ClockRules.findings(facts));
    findings.sort(
        Comparator.comparing(Finding::cause).thenComparingLong(one -> one.peer().value()));
    return findings;
  }

  /** Returns the only finding of a removed peer, which knows nothing of the others any more. */
  static Finding ofRemoved(PeerId self, Removal removal) {
    return new Finding(
        Cause.PEER_REMOVED,
        self,
        List.of(),
        "Peer %s was removed from its cluster, and serves no points".formatted(self),
        "Use the remaining peers: %s. Stop this one, or restart it with --bootstrap to rejoin"
            .formatted(String.join(", ", removal.remainingPeers())));
  }

  private static boolean explains(Finding finding, PeerId peer) {
    return finding.links().stream()
            .anyMatch(link -> link.from().equals(peer) || link.to().equals(peer))
        || (finding.peer().equals(peer)
            && (finding.cause().stopsRaft() || finding.cause() == Cause.DISK_FULL));
  }

  private static Optional<Finding> disk(Member member, Optional<String> error) {
    var drain = member.uri() == null ? "" : ", or run 'sampo drain %s'".formatted(member.id());
    var space = "Enlarge its volume, or delete snapshots, backups or collections" + drain;
    return switch (member.health().disk()) {
      case OK -> Optional.empty();
      case LOW -> about(member, Cause.DISK_LOW, "is low on disk space", space);
      case FULL -> about(member, Cause.DISK_FULL, "has a full disk, and rejects upserts", space);
      case STALLED ->
          about(
              member,
              Cause.DISK_STALLED,
              "has a disk that hangs: writes to it do not return",
              "Check its volume and the kernel's log. It recovers by itself when writes return");
      case FAILED ->
          about(
              member,
              Cause.DISK_FAILED,
              "cannot write to its disk" + error.map(text -> ": " + text).orElse(""),
              "Raise any limit that the error names, or else check the kernel's log, and remount, repair or replace its volume");
    };
  }

  private static Optional<Finding> missingKey(Member member, Facts facts) {
    if (facts.observations().stream()
        .noneMatch(one -> one.keyless().contains(member.id().value()))) {
      return Optional.empty();
    }
    return about(
        member,
        Cause.API_KEY_MISSING,
        "(%s) lacks the API key that other peers have, so all data can be reached without it"
            .formatted(member.uri()),
        "Give it the same service.api_key, and restart it");
  }

  private static Optional<Finding> metadata(Member member) {
    if (member.health().age().compareTo(SYMPTOM_DELAY) < 0) {
      return Optional.empty();
    }
    return switch (member.health().metadata()) {
      case CURRENT, NO_LEADER -> Optional.empty(); // the missing voters have findings
      case FAILED ->
          about(
              member,
              Cause.RAFT_FAILED,
              "cannot apply metadata changes, because its Raft member has failed or is stuck",
              "Read the error in its log, remove the cause, and restart it if it does not recover");
      case BEHIND ->
          about(
              member,
              Cause.METADATA_BEHIND,
              "is behind the cluster's metadata, and rejects requests for points",
              "Check its load and its network to the Raft leader. It catches up by itself");
    };
  }

  /** The peer's own words replace what others infer from their connections to it. */
  private static void addCertificates(Member member, Observation own, List<Finding> findings) {
    if (own.expiries().isEmpty()) {
      return;
    }
    var cause =
        own.hasExpiredCertificate() ? Cause.CERTIFICATE_EXPIRED : Cause.CERTIFICATE_EXPIRING;
    var inferred =
        findings.stream()
            .filter(finding -> finding.cause() == cause && finding.peer().equals(member.id()))
            .toList();
    findings.removeAll(inferred);
    var dates =
        own.expiries().stream()
            .map(expiry ->
                "%s %s at %s"
                    .formatted(
                        expiry.certificate(),
                        expiry.past() ? "expired" : "expires",
                        Instant.ofEpochMilli(expiry.atMillis())))
            .distinct()
            .collect(Collectors.joining("; "));
    findings.add(
        new Finding(
            cause,
            member.id(),
            inferred.stream().flatMap(finding -> finding.links().stream()).toList(),
            "%s has %s: %s"
                .formatted(
                    member.name(),
                    own.hasExpiredCertificate()
                        ? "an expired certificate"
                        : "a certificate that expires soon",
                    dates),
            LinkRules.RENEW));
  }

  private static Optional<Finding> about(Member member, Cause cause, String state, String remedy) {
    return Optional.of(
        new Finding(cause, member.id(), List.of(), member.name() + " " + state, remedy));
  }
}
