package io.sampo.cluster.raft;

import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;

/**
 * Counters of Raft activity. They keep their values when the MicroRaft node is restarted within
 * this process. Thread-safe.
 */
final class RaftCounters {
  final LongAdder undecodable = new LongAdder();
  final LongAdder foreign = new LongAdder();
  final LongAdder flushes = new LongAdder();
  final LongAdder elections = new LongAdder();
  final LongAdder restarts = new LongAdder();
  private final Map<MicroRaftWorkaroundFlag, LongAdder> hits =
      new EnumMap<>(MicroRaftWorkaroundFlag.class);

  RaftCounters() {
    for (var guard : MicroRaftWorkaroundFlag.values()) {
      hits.put(guard, new LongAdder());
    }
  }

  void hit(MicroRaftWorkaroundFlag guard) {
    var hit = hits.get(guard);
    if (hit != null) {
      hit.increment();
    }
  }

  RaftStats stats() {
    return new RaftStats(
        undecodable.sum(),
        foreign.sum(),
        flushes.sum(),
        elections.sum(),
        restarts.sum(),
        hits.entrySet().stream()
            .collect(Collectors.toMap(hit -> hit.getKey().name(), hit -> hit.getValue().sum())));
  }
}
