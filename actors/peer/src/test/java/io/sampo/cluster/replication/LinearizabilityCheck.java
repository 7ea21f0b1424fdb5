package io.sampo.cluster.replication;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Searches for an order of the calls on one point that explains their results and respects real
 * time (Wing and Gong 1993, with Lowe's cache of visited configurations). The state is the point's
 * payload, which is empty while the point does not exist.
 */
final class LinearizabilityCheck {
  /**
   * A request for the point.
   *
   * @param endedNanos {@link ClientWrite#NEVER} if it failed; it then takes effect later or never
   * @param applied whether the condition held, according to the response
   */
  record Call(
      String text,
      long begunNanos,
      long endedNanos,
      boolean applied,
      Predicate<Map<String, Object>> condition,
      UnaryOperator<Map<String, Object>> effect) {
    @Override
    public String toString() {
      return "%s [%d, %s ms] %s"
          .formatted(
              text,
              begunNanos / 1_000_000,
              endedNanos == ClientWrite.NEVER ? "?" : endedNanos / 1_000_000,
              applied);
    }
  }

  private record Configuration(long done, Map<String, Object> state) {}

  private final List<Call> calls;
  private final Set<Configuration> visited = new HashSet<>();

  private LinearizabilityCheck(List<Call> calls) {
    if (calls.size() > Long.SIZE) {
      throw new IllegalArgumentException("too many calls: " + calls.size());
    }
    this.calls = calls;
  }

  static boolean holds(List<Call> calls) {
    return new LinearizabilityCheck(calls).search(0, Map.of());
  }

  private boolean search(long done, Map<String, Object> state) {
    long firstEnd = ClientWrite.NEVER;
    for (int i = 0; i < calls.size(); i++) {
      if ((done & 1L << i) == 0) {
        firstEnd = Math.min(firstEnd, calls.get(i).endedNanos());
      }
    }
    if (firstEnd == ClientWrite.NEVER) {
      return true;
    }
    if (!visited.add(new Configuration(done, state))) {
      return false;
    }
    for (int i = 0; i < calls.size(); i++) {
      var call = calls.get(i);
      if ((done & 1L << i) == 0
          && call.begunNanos() <= firstEnd
          && call.condition().test(state) == call.applied()
          && search(done | 1L << i, call.applied() ? call.effect().apply(state) : state)) {
        return true;
      }
    }
    return false;
  }
}
