package io.sampo.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic, single-threaded simulation of the real Raft group with faulty disks, network and
 * threads. Checks safety while faults are injected, and liveness after they stop. Finally, one
 * member restarts from an old copy of its disk, one loses its store, and a {@link RestoreScenario}
 * runs.
 */
final class RaftSimulation {
  /** Default number of steps per run. */
  static final int STEPS = 120;

  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final UUID CLUSTER = new UUID(11, 12);
  private static final int MAX_PEERS = 6;
  private static final int STEPS_PER_DISK_COPY = 20;
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /**
   * Time allowed for convergence after the last fault: enough for a few elections, restarts and
   * snapshots.
   */
  private static final long HEALING_NANOS = 60 * SECOND;

  /** Time allowed for a rolled-back member to catch up: an election and a snapshot. */
  private static final long CATCH_UP_NANOS = 5 * SECOND;

  private final long seed;
  private final int steps;
  private final InjectedBug faulty;
  private final SplittableRandom random;
  private final EventScheduler scheduler = new EventScheduler();
  private final AppliedHistory history = new AppliedHistory();
  private final Trace trace;
  private final SimNetwork network;
  private final int compactEntries;
  private final TreeMap<MemberId, SimMember> members = new TreeMap<>();
  private final TreeMap<MemberId, Integer> livesUsed = new TreeMap<>();
  private final TreeMap<Integer, Runnable> actions = new TreeMap<>();
  private final MemberId first = member(1, 0);
  private final List<DiskCopy> copies = new ArrayList<>();
  private int operations;
  private int acknowledged;
  private int confirmed;
  private int changes;
  private int crashes;

  /**
   * A deliberately injected bug, which the simulation should detect.
   *
   * @param guards the enabled MicroRaft workarounds
   * @param forgetsVotes true to skip the fsync of votes
   */
  record InjectedBug(String name, Set<MicroRaftWorkaroundFlag> guards, boolean forgetsVotes) {
    static final InjectedBug NOTHING = new InjectedBug("", MicroRaftWorkaroundFlag.ALL, false);
    static final InjectedBug VOTES_NOT_FORCED =
        new InjectedBug("FORCED_VOTES", MicroRaftWorkaroundFlag.ALL, true);

    /** A member that has lost acknowledged entries goes on with the rest, and is not replaced. */
    static final InjectedBug NO_REFILL =
        new InjectedBug("REFILL", MicroRaftWorkaroundFlag.ALL, false);

    static InjectedBug without(String what) {
      if (what.equals(NO_REFILL.name)) {
        return NO_REFILL;
      }
      return what.equals(VOTES_NOT_FORCED.name)
          ? VOTES_NOT_FORCED
          : without(MicroRaftWorkaroundFlag.valueOf(what));
    }

    static InjectedBug without(MicroRaftWorkaroundFlag guard) {
      return new InjectedBug(
          guard.name(),
          MicroRaftWorkaroundFlag.ALL.stream()
              .filter(one -> one != guard)
              .collect(Collectors.toSet()),
          false);
    }
  }

  /**
   * The result of a simulation run.
   *
   * @param guarded how often each workaround was triggered
   * @param command the command line that reproduces the run
   */
  record Report(
      Optional<String> violation,
      long traceHash,
      String summary,
      Map<String, Long> guarded,
      String command) {}

  private record DiskCopy(SimMember member, Map<byte[], byte[]> data) {}

  RaftSimulation(long seed, int steps, InjectedBug faulty, @Nullable Consumer<String> lines) {
    this.seed = seed;
    this.steps = steps;
    this.faulty = faulty;
    this.random = new SplittableRandom(seed);
    this.trace = new Trace(scheduler::nowNanos, lines);
    this.network = new SimNetwork(scheduler, random.split(), this::receive);
    this.compactEntries = compactEntries();
    fillActions();
  }

  private int compactEntries() {
    var choices = new int[] {0, 5, 12, 30, 40};
    return choices[random.nextInt(choices.length)];
  }

  /** Returns a member's Raft settings. One member in four draws its own compaction threshold. */
  private RaftSettings settings() {
    return new RaftSettings(
        Duration.ofMillis(500), random.nextInt(4) == 0 ? compactEntries() : compactEntries);
  }

  private static MemberId member(int peer, int life) {
    return MemberId.of(new PeerId(peer), life);
  }

  private void receive(MemberId from, MemberId to, byte[] message) {
    trace.add("message", from, to, Arrays.hashCode(message));
    var receiver = members.get(to);
    if (receiver != null) {
      receiver.receive(message);
    }
  }

  Report run() {
    try (var _ = new SwallowedErrors(history::violated)) {
      begin();
      for (var step = 0; step < steps && history.violation() == null; step++) {
        if (step % STEPS_PER_DISK_COPY == 0) {
          copyDisks();
        }
        act();
        checkNoConflict();
        pass(random.nextLong(200 * MILLI));
      }
      if (history.violation() == null) {
        heal();
      }
      if (history.violation() == null) {
        rollBack();
      }
      if (history.violation() == null) {
        loseStore();
      }
      if (history.violation() == null) {
        restoreDisks();
      }
    } catch (RuntimeException | AssertionError e) {
      history.violated("the simulation failed: " + e);
    }
    return new Report(
        Optional.ofNullable(history.violation()),
        trace.hash(),
        "compact %d, %d of %d operations acknowledged, %d in history, %d confirmations, %d changes, %d crashes"
            .formatted(
                compactEntries,
                acknowledged,
                operations,
                history.size(),
                confirmed,
                changes,
                crashes),
        guarded(),
        "./dev sim raft --seeds 1 --from %d --steps %d%s"
            .formatted(seed, steps, faulty.name().isEmpty() ? "" : " --without " + faulty.name()));
  }

  private Map<String, Long> guarded() {
    var sums = new TreeMap<String, Long>();
    for (var member : members.values()) {
      for (var flag : MicroRaftWorkaroundFlag.values()) {
        sums.merge(flag.name(), member.hits(flag), Long::sum);
      }
    }
    return sums;
  }

  private void pass(long nanos) {
    scheduler.run(nanos, () -> history.violation() != null);
  }

  private void begin() {
    add(new RaftStartMode.Bootstrap(first, CLUSTER));
    pass(SECOND);
    for (var peer = 2; peer <= random.nextInt(3, 6); peer++) {
      var joiner = member(peer, 0);
      add(new RaftStartMode.Joiner(joiner, CLUSTER, first));
      change(members.get(first), new MembershipChange.AddLearner(joiner));
      pass(SECOND);
      change(members.get(first), new MembershipChange.Promote(joiner));
      pass(SECOND);
    }
    network.faults(random.nextInt(3) * 0.03, random.nextInt(3) * 0.05, random.nextInt(3) * 0.01);
  }

  private void add(RaftStartMode start) {
    var member =
        new SimMember(
            start,
            settings(),
            faulty.guards(),
            random.nextLong(),
            scheduler,
            network,
            history,
            trace);
    if (faulty.forgetsVotes()) {
      member.disk().neverForce(RaftSimulation::isVote);
    }
    members.put(start.self(), member);
    livesUsed.merge(member(peerOf(start.self()), 0), start.self().joinNumber(), Math::max);
    member.start();
  }

  private static int peerOf(MemberId member) {
    return (int) member.peer().value();
  }

  private static boolean isVote(KeyValueBatch changes) {
    return changes.list().stream().allMatch(one -> Arrays.equals(one.key(), RaftStoreKeys.TERM));
  }

  // --- random actions

  private void act() {
    actions.higherEntry(random.nextInt(actions.lastKey())).getValue().run();
  }

  /** Registers the possible actions with their weights. Some weights depend on the seed. */
  private void fillActions() {
    may(40, this::propose);
    may(6, this::confirm);
    may(10, this::changeMembers);
    may(3, this::transfer);
    may(3, () -> any().ifPresent(member -> member.group().snapshot()));
    may(6, () -> any().ifPresent(this::crash));
    may(3, () -> any().ifPresent(member -> member.crashInWrite(random.nextInt(12))));
    may(12, this::restart);
    may(3, () -> any().ifPresent(this::failWrites));
    may(5, this::split);
    may(5, network::heal);
    may(2, () -> any().ifPresent(this::slow));
    may(2, () -> any().ifPresent(member -> member.pause(random.nextLong(2 * SECOND))));
  }

  private void may(int weight, Runnable happen) {
    var favoured = random.nextInt(4) == 0 ? 4 : 1;
    actions.put((actions.isEmpty() ? 0 : actions.lastKey()) + weight * favoured, happen);
  }

  private void failWrites(SimMember member) {
    member.failWritesUntil(scheduler.nowNanos() + random.nextLong(SECOND));
  }

  private void slow(SimMember member) {
    network.slow(member.id(), random.nextLong(2 * SECOND));
  }

  private Optional<SimMember> any() {
    return pick(members.values().stream().filter(SimMember::runs).toList());
  }

  private <T> Optional<T> pick(List<T> from) {
    return from.isEmpty() ? Optional.empty() : Optional.of(from.get(random.nextInt(from.size())));
  }

  private Optional<SimMember> leader() {
    return pick(
        members.values().stream()
            .filter(member -> member.runs() && member.group().view().leads())
            .toList());
  }

  private void propose() {
    var to = random.nextInt(10) == 0 ? any() : leader();
    for (var burst = random.nextInt(1, 6); burst > 0 && to.isPresent(); burst--) {
      propose(to.get(), _ -> {});
    }
  }

  private void propose(SimMember to, Consumer<Long> acknowledgement) {
    var operation = "op" + operations++;
    to.group()
        .propose(operation.getBytes(UTF_8))
        .whenComplete((applied, e) -> {
          trace.add("answer", operation, e == null ? applied.index() : kind(e));
          if (e == null) {
            acknowledged++;
            history.acknowledged(applied.index(), operation);
            acknowledgement.accept(applied.index());
          } else if (kind(e) != Kind.UNKNOWN) {
            history.rejected(operation);
          }
        });
  }

  private static Kind kind(Throwable e) {
    return ((ConsensusException) e).kind();
  }

  private void confirm() {
    leader()
        .ifPresent(leader -> {
          var least = history.acknowledged();
          leader
              .group()
              .confirmLeadership(LIMIT)
              .whenComplete((index, e) -> {
                trace.add("confirmed", leader.id(), e == null ? index : kind(e));
                if (e == null) {
                  confirmed++;
                  if (index < least) {
                    history.violated(
                        "Linearizable: %s confirmed %d after %d was acknowledged"
                            .formatted(leader.id(), index, least));
                  }
                }
              });
        });
  }

  private void changeMembers() {
    var leader = leader();
    if (leader.isEmpty()) {
      return;
    }
    var view = leader.get().group().view();
    var learners = sorted(view.members(), member -> !view.voters().contains(member));
    if (view.voters().size() > 2 && random.nextInt(3) == 0) {
      pick(sorted(view.voters(), _ -> true))
          .ifPresent(voter -> change(leader.get(), new MembershipChange.Demote(voter)));
    } else if (!learners.isEmpty() && random.nextInt(3) > 0) {
      change(
          leader.get(),
          new MembershipChange.Promote(learners.get(random.nextInt(learners.size()))));
    } else if (view.members().size() > 2 && random.nextBoolean()) {
      var all = sorted(view.members(), _ -> true);
      change(leader.get(), new MembershipChange.Remove(all.get(random.nextInt(all.size()))));
    } else {
      var peer = random.nextInt(1, MAX_PEERS + 1);
      if (view.members().stream().noneMatch(member -> peerOf(member) == peer)) {
        change(leader.get(), new MembershipChange.AddLearner(newLife(peer)));
      }
    }
  }

  private static List<MemberId> sorted(Set<MemberId> members, Predicate<MemberId> which) {
    return members.stream().filter(which).sorted().toList();
  }

  /**
   * Starts a new member of the peer with an empty disk. The previous one is left running, like any
   * member that does not learn of its removal.
   */
  private MemberId newLife(int peer) {
    var life = livesUsed.getOrDefault(member(peer, 0), -1) + 1;
    var joiner = member(peer, life);
    add(new RaftStartMode.Joiner(joiner, CLUSTER, first));
    return joiner;
  }

  private void change(@Nullable SimMember leader, MembershipChange change) {
    if (leader == null || !leader.runs()) {
      return;
    }
    CompletionStage<Void> done = leader.group().change(change);
    done.whenComplete((_, e) -> {
      trace.add("changed", change, e == null ? "done" : kind(e));
      if (e == null) {
        changes++;
      }
    });
  }

  private void transfer() {
    leader()
        .ifPresent(leader ->
            pick(sorted(leader.group().view().voters(), _ -> true))
                .ifPresent(to -> leader.group().transferLeadership(to)));
  }

  private void crash(SimMember member) {
    crashes++;
    member.crash();
  }

  private void restart() {
    var down = members.values().stream().filter(member -> !member.runs()).toList();
    pick(down).ifPresent(SimMember::start);
  }

  private void split() {
    var all = List.copyOf(members.keySet());
    var oneWay = random.nextInt(3) == 0;
    var side = all.stream().filter(_ -> random.nextBoolean()).toList();
    for (var inside : side) {
      for (var outside : all) {
        if (!side.contains(outside)) {
          network.cut(inside, outside);
          if (!oneWay) {
            network.cut(outside, inside);
          }
        }
      }
    }
  }

  // --- recovery after the last fault

  private void heal() {
    trace.add("heal");
    network.heal();
    network.faults(0, 0, 0);
    for (var member : members.values()) {
      member.failWritesUntil(0);
      member.crashInWrite(-1);
      member.start();
    }
    converge(HEALING_NANOS);
  }

  /** Skips a member that is the only voter: restarted from that copy, it would elect itself. */
  private void copyDisks() {
    for (var member : members.values()) {
      if (member.runs() && member.group().view().voters().size() > 1) {
        copies.add(new DiskCopy(member, member.disk().copy()));
      }
    }
  }

  /**
   * Restarts one member from an old copy of its disk. Raft assumes that disks forget nothing, so
   * this is safe only while the other members have every committed entry, and no removed member is
   * left to form an old majority with it.
   */
  private void rollBack() {
    var group = newestLeader().orElseThrow().group().view();
    var usable =
        copies.stream().filter(copy -> group.members().contains(copy.member().id())).toList();
    if (group.voters().size() == 1 || usable.isEmpty()) {
      return;
    }
    members.values().stream()
        .filter(member -> !group.members().contains(member.id()))
        .forEach(SimMember::crash);
    var copy = pick(usable).orElseThrow();
    trace.add("roll back", copy.member().id());
    copy.member().rollBack(copy.data());
    converge(CATCH_UP_NANOS);
  }

  /**
   * Has a voter lose its store at the worst time: a bare majority with it has committed an entry,
   * and the rest of that majority is down. Its peer then returns as a new member.
   */
  private void loseStore() {
    var leader = newestLeader().orElseThrow();
    var voters = leader.group().view().voters();
    if (voters.size() < 3) {
      return;
    }
    var followers =
        members.values().stream()
            .filter(one -> voters.contains(one.id()) && one != leader)
            .toList();
    var victim = followers.getFirst();
    var outsiders = followers.subList(voters.size() / 2, followers.size());
    var remains = victim.disk().copy();
    outsiders.forEach(SimMember::crash);
    propose(leader, _ -> {});
    pass(SECOND);
    trace.add("lose store", victim.id());
    leader.crash();
    followers.forEach(SimMember::crash);
    if (faulty.equals(InjectedBug.NO_REFILL)) {
      victim.rollBack(remains);
    }
    var successor = newLife(peerOf(victim.id()));
    outsiders.forEach(SimMember::start);
    pass(CATCH_UP_NANOS);
    newestLeader().ifPresent(elected -> propose(elected, _ -> {}));
    pass(SECOND);
    leader.start();
    followers.stream().filter(one -> one != victim).forEach(SimMember::start);
    replace(victim.id(), successor);
    converge(CATCH_UP_NANOS);
  }

  /** While disks forget nothing, a conflict of histories is a false alarm. */
  private void checkNoConflict() {
    var known =
        members.values().stream()
            .filter(SimMember::runs)
            .map(member -> member.group().history())
            .toList();
    if (known.stream().anyMatch(one -> known.stream().anyMatch(one::conflictsWith))) {
      history.violated("NoFalseAlarm: " + known);
    }
  }

  private void restoreDisks() {
    checkNoConflict();
    var group = newestLeader().orElseThrow().group().view();
    if (group.voters().size() == 1) {
      return;
    }
    members.values().stream()
        .filter(member -> !group.members().contains(member.id()))
        .forEach(SimMember::crash);
    var restored = members.values().stream().filter(SimMember::runs).toList();
    trace.add("restore");
    new RestoreScenario(restored, random, scheduler, history)
        .run(forked -> {
          var successor = newLife(peerOf(forked));
          replace(forked, successor);
          return Objects.requireNonNull(members.get(successor));
        });
  }

  private void replace(MemberId member, MemberId successor) {
    enforce(new MembershipChange.Remove(member), view -> !view.members().contains(member));
    enforce(new MembershipChange.AddLearner(successor), view -> view.members().contains(successor));
    enforce(new MembershipChange.Promote(successor), view -> view.voters().contains(successor));
  }

  /** Repeats a change until the leader's view shows it. */
  private void enforce(MembershipChange change, Predicate<RaftMemberStatus> isMade) {
    var deadline = scheduler.nowNanos() + HEALING_NANOS;
    while (history.violation() == null
        && newestLeader().filter(leader -> isMade.test(leader.group().view())).isEmpty()) {
      if (scheduler.nowNanos() > deadline) {
        history.violated("NoWedge: no " + change + ": " + describe());
      }
      newestLeader().ifPresent(leader -> change(leader, change));
      pass(SECOND);
    }
  }

  /** Commits one more entry and waits until all members have applied it. */
  private void converge(long limitNanos) {
    var deadline = scheduler.nowNanos() + limitNanos;
    var committed = new long[1];
    while (committed[0] == 0 && history.violation() == null) {
      if (scheduler.nowNanos() > deadline) {
        history.violated("NoWedge: " + describe());
        return;
      }
      newestLeader().ifPresent(leader -> propose(leader, index -> committed[0] = index));
      pass(SECOND);
    }
    while (history.violation() == null && !allAgree(committed[0])) {
      if (scheduler.nowNanos() > deadline) {
        history.violated("NoWedge: not all reach " + committed[0] + ": " + describe());
        return;
      }
      pass(SECOND / 10);
    }
  }

  private Optional<SimMember> newestLeader() {
    return members.values().stream()
        .filter(member -> member.runs() && member.group().view().leads())
        .max(Comparator.comparingInt(member -> member.group().view().term()));
  }

  private boolean allAgree(long index) {
    var leader = newestLeader();
    if (leader.isEmpty()) {
      return false;
    }
    for (var id : leader.get().group().view().members()) {
      var member = members.get(id);
      if (member == null || !member.hasState() || member.group().view().applied() < index) {
        return false;
      }
      if (!member.register().entries().equals(history.all())) {
        return false;
      }
    }
    return true;
  }

  private String describe() {
    var lines = new ArrayList<String>();
    for (var member : members.values()) {
      lines.add(String.valueOf(member.runs() ? member.group().view() : member.id() + " down"));
    }
    return String.join("\n  ", lines);
  }
}
