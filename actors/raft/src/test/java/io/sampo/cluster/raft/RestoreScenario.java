package io.sampo.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.raft.RecordingStateMachine.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Copies the disks of a working group at different moments, restores most or all of them, and
 * starts the members in any order. All must end with the same entries, among them those of the
 * oldest copy and those acknowledged since the restore.
 */
final class RestoreScenario {
  private static final long MILLI = 1_000_000;
  private static final int MAX_HEALING_SECONDS = 60;

  private final List<SimMember> members;
  private final RandomGenerator random;
  private final EventScheduler scheduler;
  private final AppliedHistory history;
  private final List<Entry> acknowledged = new ArrayList<>();
  private int operations;

  RestoreScenario(
      List<SimMember> members,
      RandomGenerator random,
      EventScheduler scheduler,
      AppliedHistory history) {
    this.members = new ArrayList<>(members);
    this.random = random;
    this.scheduler = scheduler;
    this.history = history;
  }

  /** Runs the scenario, in which {@code replace} starts a new member in place of a forked one. */
  void run(Function<MemberId, SimMember> replace) {
    var oldest = history.all();
    var copies = copyDisks();
    history.allowForks();
    copies.forEach(SimMember::restore);
    pass(100); // no message outlasts a restore
    acknowledged.clear();
    Collections.shuffle(members, random);
    for (var member : members) {
      member.start();
      work();
    }
    heal(replace);
    var entries = members.getFirst().register().entries();
    if (!entries.containsAll(oldest) || !entries.containsAll(acknowledged)) {
      history.violated(
          "RestoreKeeps: %s lacks older entries or some of %s".formatted(entries, acknowledged));
    }
  }

  private Map<SimMember, Map<byte[], byte[]>> copyDisks() {
    var copies = new LinkedHashMap<SimMember, Map<byte[], byte[]>>();
    Collections.shuffle(members, random);
    for (var member : members.subList(random.nextInt(4) == 0 ? 1 : 0, members.size())) {
      if (random.nextInt(4) == 0) {
        // The copy catches the first entry of a tenure before it is applied.
        long last = member.group().view().last();
        restartLeader();
        scheduler.run(2_000 * MILLI, () -> member.group().view().last() > last);
      }
      copies.put(member, member.disk().copy());
      work();
    }
    return copies;
  }

  private void work() {
    for (int steps = random.nextInt(6); steps > 0; steps--) {
      if (random.nextInt(5) == 0) {
        restartLeader();
      }
      for (int burst = random.nextInt(5); burst > 0; burst--) {
        leader().ifPresent(this::propose);
      }
      pass(random.nextInt(random.nextInt(3) == 0 ? 10 : 1_000));
    }
  }

  private void restartLeader() {
    leader()
        .ifPresent(leader -> {
          leader.crash();
          leader.start();
        });
  }

  /** Commits one entry before the operation, as a coordinator does to acquire its journal. */
  private void propose(SimMember leader) {
    var operation = "change" + operations++;
    var group = leader.group();
    group
        .propose(("before " + operation).getBytes(UTF_8))
        .thenCompose(_ -> group.propose(operation.getBytes(UTF_8)))
        .thenAccept(applied -> acknowledged.add(new Entry(applied.index(), operation)));
  }

  private void heal(Function<MemberId, SimMember> replace) {
    for (int second = 0; second < MAX_HEALING_SECONDS; second++) {
      int before = acknowledged.size();
      leader().ifPresent(this::propose);
      pass(1_000);
      if (acknowledged.size() > before) {
        if (members.stream().map(member -> member.register().entries()).distinct().count() == 1) {
          return;
        }
        for (var forked : members.stream().filter(this::hasForked).toList()) {
          forked.crash();
          members.set(members.indexOf(forked), replace.apply(forked.id()));
        }
      }
    }
    history.violated(
        "RestoreConverges: "
            + members.stream()
                .map(member ->
                    "%n  %s %s".formatted(member.group().view(), member.group().history()))
                .toList());
  }

  /** A peer compares histories only while it has no leader. */
  private boolean hasForked(SimMember member) {
    var group = member.group();
    return group.view().leader().isEmpty()
        && leader()
            .filter(leader -> leader.group().history().conflictsWith(group.history()))
            .isPresent();
  }

  private Optional<SimMember> leader() {
    return members.stream()
        .filter(member -> member.runs() && member.group().view().leads())
        .max(Comparator.comparingInt(member -> member.group().view().term()));
  }

  private void pass(long millis) {
    scheduler.run(millis * MILLI, () -> history.violation() != null);
  }
}
