package io.sampo.cluster.raft;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the operations applied by all members and acknowledged to clients, and retains the first
 * consistency violation.
 */
final class AppliedHistory {
  private final TreeMap<Long, String> entries = new TreeMap<>();
  private final Set<String> operations = new HashSet<>();
  private final Set<String> rejected = new HashSet<>();
  private final Map<Integer, MemberId> leaders = new TreeMap<>();
  private long applied;
  private long acknowledged;
  private @Nullable String violation;
  private boolean mayFork;

  @Nullable String violation() {
    return violation;
  }

  /** Ends the checks for one history, because a majority is about to forget a part of it. */
  void allowForks() {
    mayFork = true;
  }

  boolean mayFork() {
    return mayFork;
  }

  void violated(String what) {
    if (violation == null) {
      violation = what;
    }
  }

  List<RecordingStateMachine.Entry> all() {
    return entries.entrySet().stream()
        .map(entry -> new RecordingStateMachine.Entry(entry.getKey(), entry.getValue()))
        .toList();
  }

  /** Returns the log index of the last operation acknowledged to a client. */
  long acknowledged() {
    return acknowledged;
  }

  int size() {
    return entries.size();
  }

  /**
   * Records that a member applied the operation at {@code index}, its previous applied index being
   * {@code before}.
   */
  void applied(MemberId by, long before, long index, String operation) {
    if (mayFork) {
      return;
    }
    var left = entries.subMap(before, false, index, false);
    if (!left.isEmpty()) {
      violated("OneHistory: %s applied %d after %d and left %s".formatted(by, index, before, left));
    }
    var known = entries.get(index);
    if (known == null) {
      if (index <= applied) {
        violated(
            "OneHistory: %s applied %s at %d, where others had nothing"
                .formatted(by, operation, index));
      }
      if (!operations.add(operation)) {
        violated("OneHistory: %s applied %s again at %d".formatted(by, operation, index));
      }
      entries.put(index, operation);
    } else if (!known.equals(operation)) {
      violated("OneHistory: %s applied %s at %d, others %s".formatted(by, operation, index, known));
    }
    applied = Math.max(applied, index);
    if (rejected.contains(operation)) {
      violated("CommittedIsForever: %s was refused and is at %d".formatted(operation, index));
    }
  }

  /** Checks a member's state against the history after a snapshot install or a restart. */
  void holds(MemberId by, long upTo, List<RecordingStateMachine.Entry> state) {
    if (mayFork) {
      return;
    }
    var expected = entries.headMap(upTo, true);
    var found = new TreeMap<Long, String>();
    state.forEach(entry -> found.put(entry.index(), entry.operation()));
    if (!expected.equals(found)) {
      var differing = new TreeMap<>(found);
      differing.entrySet().removeAll(expected.entrySet());
      var missing = new TreeMap<>(expected);
      missing.entrySet().removeAll(found.entrySet());
      violated(
          "OneHistory: %s holds %s up to %d, others %s".formatted(by, differing, upTo, missing));
    }
    applied = Math.max(applied, upTo);
  }

  void acknowledged(long index, String operation) {
    if (!operation.equals(entries.get(index))) {
      violated(
          "CommittedIsForever: %s was acknowledged at %d, where %s is"
              .formatted(operation, index, entries.get(index)));
    }
    acknowledged = Math.max(acknowledged, index);
  }

  void rejected(String operation) {
    rejected.add(operation);
    if (operations.contains(operation)) {
      violated("CommittedIsForever: %s was refused and is there".formatted(operation));
    }
  }

  void leads(int term, MemberId member) {
    var other = leaders.putIfAbsent(term, member);
    if (!mayFork && other != null && !other.equals(member)) {
      violated("OneLeader: %s and %s in term %d".formatted(other, member, term));
    }
  }
}
