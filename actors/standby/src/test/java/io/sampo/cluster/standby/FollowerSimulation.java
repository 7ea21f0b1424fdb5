package io.sampo.cluster.standby;

import io.sampo.cluster.control.catalog.model.Checkpoint;
import io.sampo.cluster.control.catalog.model.SwitchoverPoint;
import io.sampo.cluster.standby.core.Floor;
import io.sampo.cluster.standby.core.FollowerAction;
import io.sampo.cluster.standby.core.FollowerEvent;
import io.sampo.cluster.standby.core.FollowerState;
import io.sampo.cluster.standby.core.FollowerStateMachine;
import io.sampo.cluster.standby.core.KeyedPoints;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.PointId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of the follower's state machine against a modelled source, with failed and late writes,
 * crashes, deposed followers, gaps, purges, reshardings, clock jumps, restores, switchovers and
 * promotions.
 *
 * <p>No point returns after its deletion is checkpointed, a drained standby equals its source, and
 * so does any standby soon after the faults end. Its purging then catches up.
 */
final class FollowerSimulation {
  /** A rule that a run can leave out, to show that the invariants need it. */
  enum Guard {
    /** Operations that are not after the floor are resolved by copies. */
    LATE_OPERATIONS,
    /** Each round of such copies has a higher floor. */
    HIGHER_FLOOR,
    /** The floor of a comparison is above the standby's own stamps. */
    LOCAL_STAMPS,
    /** Copies come from a replica that has the cursor's operations. */
    COVERING_REPLICA,
    /** Tombstones are purged by the checkpoint, not by the clock. */
    PURGE_LIMIT,
    /** A deposed follower cannot write. */
    TERM
  }

  private static final int STEPS = 400;
  private static final int MAX_QUIET_STEPS = 2_000;

  /** A failed merge reaches all replicas within this time. */
  private static final long SPREAD_MILLIS = 60_000;

  private record LateMerge(List<KeyedPoints> points, long dueMillis) {}

  private final Random random;
  private final Set<Guard> without;
  private final List<LateMerge> spreading = new ArrayList<>();
  private long nowMillis = Duration.ofDays(20_000).toMillis();
  private SimulatedPrimary primary;
  private SimulatedStore backup = new SimulatedStore();
  private SimulatedStore standby = new SimulatedStore();
  private Checkpoint committed = Checkpoint.initial(nowMillis);
  private FollowerState follower = FollowerStateMachine.start(committed, nowMillis);

  /** What a deposed follower was about to write. */
  private List<KeyedPoints> deposed = List.of();

  /** True if cursors are too large to commit. */
  private final boolean omitsCursors;

  private boolean fenced;
  private boolean faults = true;

  FollowerSimulation(long seed, Set<Guard> without) {
    this.random = new Random(SipHash.of(seed));
    this.without = without;
    primary = new SimulatedPrimary(random, backup);
    omitsCursors = random.nextInt(8) == 0;
  }

  /** Runs seeds: {@code [--seeds N] [--from S] [--without GUARD]}. */
  public static void main(String[] arguments) {
    var options = new HashMap<>(Map.of("--seeds", "10000", "--from", "0", "--without", ""));
    for (int i = 0; i < arguments.length; i += 2) {
      if (i + 1 == arguments.length || options.replace(arguments[i], arguments[i + 1]) == null) {
        System.err.println(
            "Usage: [--seeds N] [--from S] [--without GUARD]; guards: " + List.of(Guard.values()));
        System.exit(2);
      }
    }
    var guard = options.getOrDefault("--without", "").toUpperCase(Locale.ROOT);
    long from = Long.parseLong(options.get("--from"));
    long seeds = Long.parseLong(options.get("--seeds"));
    var failures =
        failures(from, seeds, guard.isEmpty() ? Set.of() : Set.of(Guard.valueOf(guard))).toList();
    failures.stream().limit(10).forEach(System.out::println);
    System.out.printf("%d of %d seeds failed%n", failures.size(), seeds);
    System.exit(failures.isEmpty() ? 0 : 1);
  }

  static Stream<String> failures(long from, long seeds, Set<Guard> without) {
    return LongStream.range(from, from + seeds)
        .boxed()
        .flatMap(seed -> {
          try {
            new FollowerSimulation(seed, without).run();
            return Stream.empty();
          } catch (AssertionError e) {
            return Stream.of("seed " + seed + ": " + e.getMessage());
          }
        });
  }

  private void run() {
    for (int step = 0; step < STEPS; step++) {
      tick();
      if (random.nextInt(3) == 0) {
        disturb();
      }
      step();
      if (follower.drained() && fenced) {
        switchOver();
      }
      if (step % 100 == 99) {
        converge();
      }
    }
    checkPurging();
  }

  private void checkPurging() {
    fenced = false;
    long latestHlt = primary.latestHlt();
    for (int round = 0; round < 6; round++) {
      nowMillis += Duration.ofMinutes(11).toMillis();
      primary.write(nowMillis);
      converge();
    }
    if (committed.purgeBefore() <= latestHlt) {
      throw new AssertionError("the standby keeps its tombstones");
    }
  }

  private Checkpoint stored(Checkpoint checkpoint) {
    return omitsCursors ? checkpoint.withCursor(null) : checkpoint;
  }

  private void tick() {
    nowMillis +=
        random.nextInt(25) == 0
            ? random.nextInt(900_000)
            : random.nextInt(3) * random.nextInt(1_000);
    spread(nowMillis);
    if (random.nextInt(4) == 0) {
      standby.purge(
          without.contains(Guard.PURGE_LIMIT)
              ? Floor.hlt(nowMillis - 600_000)
              : committed.purgeBefore());
    }
  }

  private void spread(long untilMillis) {
    spreading.stream()
        .filter(merge -> merge.dueMillis() <= untilMillis)
        .forEach(merge -> merge(merge.points()));
    spreading.removeIf(merge -> merge.dueMillis() <= untilMillis);
  }

  private void disturb() {
    int choice = random.nextInt(100);
    if (choice < 6) {
      deposed = follower.action() instanceof FollowerAction.Merge(var points, _) ? points : deposed;
      follower = FollowerStateMachine.start(committed, nowMillis);
    } else if (choice < 9) {
      merge(without.contains(Guard.TERM) ? deposed : List.of());
    } else if (choice < 12) {
      primary.truncateHistory();
    } else if (choice < 18) {
      primary.purge();
    } else if (choice < 19) {
      promote();
    } else if (fenced) {
      fenced = choice < 97;
    } else {
      disturbWritable(choice);
    }
  }

  private void disturbWritable(int choice) {
    if (choice < 21) {
      primary.level();
      fenced = true;
    } else if (choice < 23) {
      primary.reshard();
    } else if (choice < 24) {
      primary = new SimulatedPrimary(random, backup);
    } else if (choice < 26) {
      primary.level();
      backup = primary.replica(0).copy();
    } else if (choice < 30) {
      primary.expire();
    } else if (choice < 35) {
      primary.level();
    } else if (choice < 36 && random.nextInt(4) == 0) {
      primary.writeInTheFuture(nowMillis);
    } else {
      primary.write(nowMillis);
    }
  }

  private void switchOver() {
    spread(Long.MAX_VALUE);
    checkEqual("a switchover lost a write");
    var old = swap();
    restart(
        Checkpoint.after(
            new SwitchoverPoint(omitsCursors ? null : primary.head(), 0),
            without.contains(Guard.LOCAL_STAMPS) ? 0 : old.latestHlt(),
            nowMillis,
            0));
  }

  private void promote() {
    spread(Long.MAX_VALUE);
    swap();
    restart(Checkpoint.initial(nowMillis));
  }

  private SimulatedPrimary swap() {
    var old = primary;
    old.level();
    primary = new SimulatedPrimary(random, standby);
    standby = old.replica(0);
    fenced = false;
    return old;
  }

  private void restart(Checkpoint checkpoint) {
    committed = checkpoint;
    follower = FollowerStateMachine.start(checkpoint, nowMillis);
  }

  private void converge() {
    faults = false;
    primary.level();
    long sinceMillis = ++nowMillis;
    for (int step = 0;
        follower.current().syncedMillis() < sinceMillis || follower.current().comparison() != null;
        step++) {
      if (step == MAX_QUIET_STEPS) {
        throw new AssertionError("the standby does not catch up");
      }
      step();
    }
    spread(Long.MAX_VALUE);
    checkEqual("the standby differs");
    faults = true;
  }

  private void step() {
    var action = follower.action();
    FollowerEvent event;
    if (faults && random.nextInt(12) == 0) {
      failDuring(action);
      event = new FollowerEvent.Failed();
    } else {
      event = perform(action);
    }
    var before = follower;
    follower = FollowerStateMachine.evolve(follower, event, nowMillis);
    removeGuards(before, event);
    if (action instanceof FollowerAction.Merge || action instanceof FollowerAction.Save) {
      checkDeletions();
    }
  }

  /** A failed write may have had its effect, or have it later. */
  private void failDuring(FollowerAction action) {
    if (random.nextBoolean() && action instanceof FollowerAction.Merge(var points, _)) {
      spreading.add(new LateMerge(points, nowMillis + random.nextLong(SPREAD_MILLIS)));
    } else if (random.nextBoolean() && action instanceof FollowerAction.Save save) {
      committed = stored(save.checkpoint());
    }
  }

  private FollowerEvent perform(FollowerAction action) {
    return switch (action) {
      case FollowerAction.Open _ -> {
        spread(Long.MAX_VALUE); // the driver waits until the local replicas are level
        long local = without.contains(Guard.LOCAL_STAMPS) ? 0 : standby.latestHlt();
        yield new FollowerEvent.Opened(primary.head(), Math.max(local, primary.latestHlt()), 0, 0);
      }
      case FollowerAction.Read read -> primary.read(read.cursor(), fenced, nowMillis);
      case FollowerAction.Merge(var points, _) -> {
        merge(points);
        yield new FollowerEvent.Done();
      }
      case FollowerAction.Fetch(var late, var batch) ->
          states(
              batch.end().cursor(),
              late.ids().subList(0, 1 + random.nextInt(late.ids().size())),
              false,
              null);
      case FollowerAction.Compare(var cursor, var position) -> {
        int from = position.isEmpty() ? 0 : Integer.parseInt(position);
        int to = Math.min(SimulatedPrimary.IDS.size(), from + 1 + random.nextInt(2));
        yield states(
            cursor,
            SimulatedPrimary.IDS.subList(from, to),
            true,
            to == SimulatedPrimary.IDS.size() ? null : Integer.toString(to));
      }
      case FollowerAction.Save save -> {
        committed = stored(save.checkpoint());
        yield new FollowerEvent.Done();
      }
      case FollowerAction.Pause _ -> new FollowerEvent.Done();
    };
  }

  private FollowerEvent states(
      String cursor, List<PointId> ids, boolean onlyDifferent, @Nullable String next) {
    var replica =
        primary.covering(without.contains(Guard.COVERING_REPLICA) ? "" : cursor).orElse(null);
    if (replica == null) {
      return new FollowerEvent.Failed();
    }
    var sent =
        ids.stream()
            .filter(id -> !onlyDifferent || !replica.content(id).equals(standby.content(id)))
            .toList();
    return new FollowerEvent.States(
        new KeyedPoints(null, sent.stream().flatMap(id -> replica.alive(id).stream()).toList()),
        sent.stream().filter(id -> replica.alive(id).isEmpty()).toList(),
        next);
  }

  private void merge(List<KeyedPoints> parts) {
    parts.forEach(part -> part.points().forEach(standby::merge));
  }

  /** Rewrites the state machine's decision to what it would be without a rule. */
  private void removeGuards(FollowerState before, FollowerEvent event) {
    var action = follower.action();
    if (event instanceof FollowerEvent.Changes changes
        && changes.unresolved().isEmpty()
        && action instanceof FollowerAction.Merge(var points, FollowerAction.Batch batch)) {
      if (without.contains(Guard.LATE_OPERATIONS)) {
        action =
            new FollowerAction.Merge(
                changes.points(), new FollowerAction.Batch(batch.end(), List.of(), 0));
      } else if (without.contains(Guard.HIGHER_FLOOR)) {
        action =
            new FollowerAction.Merge(
                points,
                new FollowerAction.Batch(batch.end(), batch.late(), before.current().floor()));
      }
    }
    follower = follower.then(action);
  }

  private void checkDeletions() {
    if (committed.comparison() != null) {
      return;
    }
    for (var id : SimulatedPrimary.IDS) {
      var upserted = standby.content(id).map(payload -> payload.get(SimulatedPrimary.UPSERTED));
      if (upserted.orElse(null) instanceof Long hlt
          && hlt < primary.deletedAt(id, committed.cursor()).orElse(Long.MIN_VALUE)) {
        throw new AssertionError("deleted point " + id + " has returned");
      }
    }
  }

  private void checkEqual(String otherwise) {
    for (var id : SimulatedPrimary.IDS) {
      if (!standby.content(id).equals(primary.replica(0).content(id))) {
        throw new AssertionError(
            "%s: point %s is %s instead of %s"
                .formatted(otherwise, id, standby.content(id), primary.replica(0).content(id)));
      }
    }
  }
}
