package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.IssueReport;
import io.sampo.node.cli.admin.ClusterReport.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of the peers, according to the one that was asked. The server names the faults. This
 * class adds only those that it lacks: it needs some seconds to tell a stopped peer from a blocked
 * link. Has no side effects.
 *
 * @param telemetry the peers of {@code GET /cluster/telemetry}
 * @param issues those of {@code GET /issues}
 */
record PeerFaults(
    Membership cluster,
    JsonNode telemetry,
    List<ClusterOverview.Peer> overview,
    List<IssueReport> issues) {

  static boolean isFault(IssueReport issue) {
    return issue.cause() != null;
  }

  /** A peer with a sick disk still serves reads, so it is up if it gives any sign of life. */
  boolean isUp(long peer) {
    return telemetry.path(Long.toString(peer)).path("responsive").asBoolean()
        || listed(peer).filter(one -> one.up() && one.resources() != null).isPresent();
  }

  boolean isReady(long peer) {
    return isUp(peer) && listed(peer).map(ClusterOverview.Peer::ready).orElse(true);
  }

  private Optional<ClusterOverview.Peer> listed(long peer) {
    return overview.stream().filter(one -> one.peerId() == peer).findFirst();
  }

  /** Returns true if connections fail for a fault of the peer that was asked. */
  boolean isAskedPeerCutOff() {
    return faultsOf(cluster.self()).flatMap(PeerFaults::links).findAny().isPresent();
  }

  /** Returns false if the peer's disk is known to be full, to hang or to fail. */
  boolean isWritable(long peer) {
    return Stream.of(Cause.DISK_FULL, Cause.DISK_STALLED, Cause.DISK_FAILED)
        .noneMatch(cause -> has(peer, cause));
  }

  /**
   * Returns true if writes wait for the peer: its disk hangs, and too few voters work to mark its
   * replicas Dead.
   */
  boolean blocksWrites(long peer, Set<Long> learners) {
    if (!hangs(peer)) {
      return false;
    }
    var voters = cluster.peers().keySet().stream().filter(id -> !learners.contains(id)).toList();
    return voters.stream().filter(id -> isUp(id) && !hangs(id)).count() <= voters.size() / 2;
  }

  boolean hangs(long peer) {
    return has(peer, Cause.DISK_STALLED);
  }

  private boolean has(long peer, Cause cause) {
    return faultsOf(peer).anyMatch(fault -> cause.name().equals(fault.cause()));
  }

  /** Returns the codes of a peer's faults. */
  List<String> causes(long peer) {
    return problems(true).stream()
        .filter(problem -> Objects.equals(problem.peerId(), peer))
        .flatMap(problem -> Stream.ofNullable(problem.cause()))
        .toList();
  }

  List<Problem> problems(boolean hasLeader) {
    var problems = new ArrayList<Problem>();
    cluster
        .peers()
        .forEach((peer, uri) -> {
          if (faults().noneMatch(fault -> explains(fault, peer))) {
            unexplained(peer, uri, hasLeader).ifPresent(problems::add);
          }
        });
    faults()
        .forEach(fault ->
            problems.add(
                new Problem(
                    isWarning(fault) ? Health.HEALTHY : Health.DEGRADED,
                    fault.description(),
                    ClusterInspector.advice(fault),
                    fault.cause(),
                    fault.peerId())));
    return problems;
  }

  private Stream<IssueReport> faults() {
    return issues.stream().filter(PeerFaults::isFault);
  }

  private static boolean isWarning(IssueReport fault) {
    return "warning".equals(fault.severity());
  }

  private Stream<IssueReport> faultsOf(long peer) {
    return faults().filter(fault -> Objects.equals(fault.peerId(), peer));
  }

  private static Stream<IssueReport.Link> links(IssueReport fault) {
    return fault.links() == null ? Stream.empty() : fault.links().stream();
  }

  private boolean explains(IssueReport fault, long peer) {
    return (!isWarning(fault) && Objects.equals(fault.peerId(), peer))
        || (links(fault).anyMatch(new IssueReport.Link(cluster.self(), peer)::equals)
            && !isUp(peer));
  }

  private Optional<Problem> unexplained(long peer, String uri, boolean hasLeader) {
    var name = "Peer %s (%s)".formatted(peer, uri);
    if (!isUp(peer)) {
      var advice =
          hasLeader
              ? "Restart it. If it is gone for good, run 'sampo drain %s'".formatted(peer)
              : ClusterHealthRules.REGAIN_QUORUM;
      return Optional.of(
          new Problem(Health.DEGRADED, name + " is down", advice, Cause.PEER_DOWN.name(), peer));
    }
    return isReady(peer)
        ? Optional.empty()
        : Optional.of(
            new Problem(
                Health.DEGRADED,
                name + " is not ready",
                "Wait until it has caught up and its replicas serve. If that lasts, read its log",
                null,
                peer));
  }
}
