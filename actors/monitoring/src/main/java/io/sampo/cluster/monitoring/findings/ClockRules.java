package io.sampo.cluster.monitoring.findings;

import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.control.formation.PeerClockSkewTracker;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Names the peers whose clocks are wrong. If most of the peers that are heard agree, the others are
 * wrong, and this peer may be one of them. Otherwise it names those that differ from this peer.
 */
final class ClockRules {

  private static final String REMEDY =
      "Synchronize the clocks, for example with NTP. Until then writes get their timestamps from the median clock of the cluster";

  private ClockRules() {}

  static List<Finding> findings(Facts facts) {
    if (facts.clockSkews().isEmpty()) {
      return List.of();
    }
    var offsets = new LinkedHashMap<PeerId, Duration>();
    offsets.put(facts.self(), Duration.ZERO);
    for (var member : facts.members()) {
      if (member.isHeard()) {
        offsets.put(member.id(), facts.clockSkews().getOrDefault(member.id(), Duration.ZERO));
      }
    }
    var majority =
        offsets.values().stream()
            .filter(offset ->
                offsets.values().stream().filter(other -> agree(offset, other)).count()
                    > offsets.size() / 2)
            .findFirst();
    var reference = majority.orElse(Duration.ZERO);
    var findings = new ArrayList<Finding>();
    offsets.forEach((peer, offset) -> {
      if (!agree(offset, reference)) {
        var ahead = offset.minus(reference);
        var description =
            "The clock of peer %s is %s s %s %s"
                .formatted(
                    peer,
                    ahead.abs().toSeconds(),
                    ahead.isNegative() ? "behind" : "ahead of",
                    majority.isPresent() ? "those of most peers" : "that of peer " + facts.self());
        findings.add(new Finding(Cause.CLOCK_SKEW, peer, List.of(), description, REMEDY));
      }
    });
    return findings;
  }

  private static boolean agree(Duration one, Duration other) {
    return one.minus(other).abs().compareTo(PeerClockSkewTracker.MAX_SKEW) <= 0;
  }
}
