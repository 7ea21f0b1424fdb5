package io.sampo.cluster.data.routing.read;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The latency of reads that other peers recently sent to one peer. The field names are part of the
 * wire format.
 *
 * @param nanos the median round trip
 * @param slow true if reads avoid the peer, because other replicas respond faster
 */
public record PeerReadLatencyReport(long peer, long nanos, boolean slow) {
  /**
   * Merges all peers' read latency reports by target peer. A peer counts as slow if at least half
   * of the reports about it say so.
   */
  public static Map<Long, PeerReadLatencyReport> combine(
      Stream<PeerReadLatencyReport> measurements) {
    return measurements
        .sorted(Comparator.comparingLong(PeerReadLatencyReport::nanos))
        .collect(
            Collectors.groupingBy(
                PeerReadLatencyReport::peer,
                Collectors.collectingAndThen(Collectors.toList(), PeerReadLatencyReport::median)));
  }

  private static PeerReadLatencyReport median(List<PeerReadLatencyReport> sorted) {
    var middle = sorted.get(sorted.size() / 2);
    long slow = sorted.stream().filter(PeerReadLatencyReport::slow).count();
    return new PeerReadLatencyReport(middle.peer(), middle.nanos(), 2 * slow >= sorted.size());
  }
}
