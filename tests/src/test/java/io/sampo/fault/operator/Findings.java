package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.cluster.api.upkeep.Cause;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The problems that a peer reports, of which some name a peer and a cause. */
record Findings(List<JsonNode> problems) {
  /** Reads {@code GET /issues}, and finds nothing if that fails. */
  static Findings ofIssues(Machine asked) {
    return new Findings(
        asked.get("/issues").ifOk().stream()
            .flatMap(result -> result.path("issues").valueStream())
            .toList());
  }

  /** Reads the output of {@code sampo status --json}. */
  static Findings ofStatus(JsonNode report) {
    return new Findings(report.path("problems").valueStream().toList());
  }

  /** Returns the ids of the peers that are named with a cause. */
  Set<Long> peersWith(Cause cause) {
    return problems.stream()
        .filter(problem -> cause.name().equals(problem.path("cause").asText()))
        .map(problem -> problem.path("peer_id").asLong())
        .collect(Collectors.toSet());
  }
}
