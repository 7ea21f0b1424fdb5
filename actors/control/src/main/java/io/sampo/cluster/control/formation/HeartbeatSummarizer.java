package io.sampo.cluster.control.formation;

import io.sampo.cluster.control.formation.HeartbeatBundle.Relayed;
import io.sampo.cluster.raft.MemberId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Builds the tables for learners, which change only when a member does. What differs in every
 * heartbeat is rounded in the safe direction:
 *
 * <ul>
 *   <li>All punctual heartbeats get the age of the oldest. A late one is relayed only once.
 *   <li>All get the lowest catalog index, except one that has the highest. Learners ask only
 *       whether all peers have an index, and whether any is ahead.
 *   <li>A clock is ahead by up to twice {@link #CLOCK_STEP_MILLIS}, so deadlines never pass late.
 * </ul>
 */
final class HeartbeatSummarizer {
  /** A heartbeat waits for at most one interval at each of two relays, plus some jitter. */
  private static final long PUNCTUAL_MILLIS = 2 * HeartbeatExchange.PERIOD.toMillis() + 100;

  private static final long CLOCK_STEP_MILLIS = 20;

  private final Map<MemberId, Long> offsets = new HashMap<>();
  private Set<Heartbeat> previous = Set.of();

  /** Returns the next round's table of the members, of which those in {@code live} are alive. */
  HeartbeatTable next(HeartbeatTable members, List<Relayed> live) {
    var ages = live.stream().mapToInt(Relayed::ageMillis);
    int oldest = ages.filter(age -> age <= PUNCTUAL_MILLIS).max().orElse(0);
    var relayed = new ArrayList<>(live);
    relayed.removeIf(each -> each.ageMillis() > oldest && previous.contains(each.heartbeat()));
    previous = live.stream().map(Relayed::heartbeat).collect(Collectors.toSet());
    relayed.sort(Comparator.comparingLong(each -> each.heartbeat().catalogIndex()));
    long lowest = relayed.isEmpty() ? 0 : relayed.getFirst().heartbeat().catalogIndex();
    // The origin follows the median clock, so that the offsets stay as they are.
    var origins = live.stream().mapToLong(this::origin).sorted();
    long origin = origins.skip(live.size() / 2).findFirst().orElse(0);
    var rows = new ArrayList<Relayed>();
    for (var each : relayed) {
      var beat = each.heartbeat();
      long steps = (origin(each) - origin) / CLOCK_STEP_MILLIS;
      long offset = offsets.merge(beat.from(), steps * CLOCK_STEP_MILLIS, Long::sum);
      int age = Math.max(oldest, each.ageMillis());
      long clock = origin + CLOCK_STEP_MILLIS + offset - age;
      long index = rows.size() == relayed.size() - 1 ? beat.catalogIndex() : lowest;
      rows.add(new Relayed(beat.forLearners(clock, index), age));
    }
    return members.with(rows, oldest, origin + CLOCK_STEP_MILLIS, lowest);
  }

  /** Returns what a member's clock shows now, less its offset in the last table. */
  private long origin(Relayed relayed) {
    var beat = relayed.heartbeat();
    return beat.clockMillis() + relayed.ageMillis() - offsets.getOrDefault(beat.from(), 0L);
  }
}
