package io.sampo.node.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.upkeep.Cause;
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
    Membership cluster, JsonNode telemetry, List<ClusterOverview.Peer> overview, JsonNode issues) {

  static boolean isFault(JsonNode issue) {
    return issue.has("cause");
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
    return faults()
        .anyMatch(fault ->
            fault.path("peer_id").asLong() == cluster.self() && !fault.path("links").isEmpty());
  }

  /** Returns false if the peer's disk is known to be full, to hang or to fail. */
  boolean isWritable(long peer) {
    var causes =
        Stream.of(Cause.DISK_FULL, Cause.DISK_STALLED, Cause.DISK_FAILED).map(Cause::name).toList();
    return faults()
        .noneMatch(fault ->
            fault.path("peer_id").asLong() == peer
                && causes.contains(fault.path("cause").asText()));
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
    return faults()
        .anyMatch(fault ->
            fault.path("peer_id").asLong() == peer
                && fault.path("cause").asText().equals(Cause.DISK_STALLED.name()));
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
                    fault.path("description").asText(),
                    fault.at("/solution/refactor").asText(),
                    fault.path("cause").asText(),
                    fault.path("peer_id").asLong())));
    return problems;
  }

  private Stream<JsonNode> faults() {
    return issues.valueStream().filter(PeerFaults::isFault);
  }

  private static boolean isWarning(JsonNode fault) {
    return fault.path("severity").asText().equals("warning");
  }

  private boolean explains(JsonNode fault, long peer) {
    return (!isWarning(fault) && fault.path("peer_id").asLong() == peer)
        || fault
            .path("links")
            .valueStream()
            .anyMatch(link ->
                link.path("to").asLong() == peer
                    && link.path("from").asLong() == cluster.self()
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
