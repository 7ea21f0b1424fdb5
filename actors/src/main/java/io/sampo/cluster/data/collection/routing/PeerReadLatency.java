package io.sampo.cluster.data.collection.routing;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How fast a peer has recently served the reads of other peers. Component names are wire format.
 *
 * @param nanos the median round trip
 * @param slow true if reads avoid the peer, because other replicas respond faster
 */
public record PeerReadLatency(long peer, long nanos, boolean slow) {
  /** Combines measurements by peer id. A peer is slow if at least half of them say so. */
  public static Map<Long, PeerReadLatency> combine(Stream<PeerReadLatency> measurements) {
    return measurements
        .sorted(Comparator.comparingLong(PeerReadLatency::nanos))
        .collect(
            Collectors.groupingBy(
                PeerReadLatency::peer,
                Collectors.collectingAndThen(Collectors.toList(), PeerReadLatency::median)));
  }

  private static PeerReadLatency median(List<PeerReadLatency> sorted) {
    var middle = sorted.get(sorted.size() / 2);
    long slow = sorted.stream().filter(PeerReadLatency::slow).count();
    return new PeerReadLatency(middle.peer(), middle.nanos(), 2 * slow >= sorted.size());
  }
}
