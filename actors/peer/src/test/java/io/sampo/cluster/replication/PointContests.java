package io.sampo.cluster.replication;

import io.sampo.cluster.replication.LinearizabilityCheck.Call;
import io.sampo.shard.model.WriteOptions.Ordering;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.Filter;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PointSelector;
import io.sampo.storage.model.UpdateRequest;
import io.sampo.storage.model.UpdateRequest.UpdateMode;
import io.sampo.storage.payload.Payloads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Clients that compete for a new point through different peers, with {@code insert_only},
 * compare-and-set and edits of nested keys. Invariants:
 *
 * <ul>
 *   <li>Linearizable: with that setting, the point's history is linearizable under all faults. It
 *       then includes reads, plain upserts and deletes.
 *   <li>Serialized: without it, the responses and the final payload are those of a serial order,
 *       unless a fault has disturbed one of the updates.
 *   <li>OneWinner: under all faults, the responses to the conditions and the final owner are those
 *       of a serial order. So no two win the same condition, and a loser changes nothing.
 * </ul>
 */
final class PointContests {
  private static final long MILLI = 1_000_000;
  private static final long FIRST_ID = 1_000_000;
  private static final String OWNER = "owner";
  private static final String NESTED = "nested";

  private final SimulatedCluster cluster;
  private final SplittableRandom random;
  private final List<Contest> contests = new ArrayList<>();
  private long values;
  private int checked;

  PointContests(SimulatedCluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
  }

  /** Returns the number of points whose whole history was checked. */
  int checked() {
    return checked;
  }

  /** Starts a contest that lasts from milliseconds to seconds. */
  void start() {
    var contest = new Contest(FIRST_ID + contests.size(), random.nextInt(3) == 0);
    contests.add(contest);
    long spanNanos = random.nextBoolean() ? 300 * MILLI : 4_000 * MILLI;
    twice(0, contest::insert);
    for (int round = 0; round < 3; round++) {
      twice(random.nextLong(spanNanos), contest::update);
    }
    for (int read = 0; isLinearizable() && read < 6; read++) {
      cluster.time().after(random.nextLong(spanNanos), contest::read);
    }
  }

  private void twice(long afterNanos, Runnable request) {
    cluster.time().after(afterNanos, request);
    cluster.time().after(afterNanos + random.nextLong(4 * MILLI), request);
  }

  private boolean isLinearizable() {
    return cluster.consensus().collection().config().settings().isLinearizable();
  }

  /** Checks all contests against the final points. */
  void check(List<PointRecord> found) {
    var payloads = new HashMap<PointId, Map<String, Object>>();
    found.forEach(point -> payloads.put(point.id(), Payloads.decode(point.payload())));
    contests.forEach(
        contest -> contest.check(payloads.getOrDefault(PointId.num(contest.id), Map.of())));
  }

  private static Map<String, Object> with(Map<String, Object> map, String key, Object value) {
    var changed = new HashMap<>(map);
    changed.put(key, value);
    return changed;
  }

  /**
   * A write and its meaning.
   *
   * @param claim names the state that at most one write may replace, or is empty
   * @param owner the owner that it sets, or 0
   */
  private record Move(
      ClientWrite write,
      String text,
      String claim,
      long owner,
      Predicate<Map<String, Object>> condition,
      UnaryOperator<Map<String, Object>> effect) {
    Call call() {
      return new Call(
          text + ": " + write,
          write.begunNanos,
          write.acknowledgedNanos,
          write.outcome.getNow(true),
          condition,
          effect);
    }
  }

  private final class Contest {
    final long id;
    private final boolean strong;
    private final List<Move> moves = new ArrayList<>();
    private final List<Call> reads = new ArrayList<>();

    Contest(long id, boolean strong) {
      this.id = id;
      this.strong = strong;
    }

    void insert() {
      upsert("insert", "absent", UpdateMode.INSERT_ONLY, null, Map::isEmpty);
    }

    void update() {
      long expected = latestOwner();
      var filter = Filter.must(Condition.Field.match(OWNER, new Condition.Match.Int(expected)));
      var claim = "owner " + expected;
      Predicate<Map<String, Object>> holds = state -> Objects.equals(state.get(OWNER), expected);
      switch (random.nextInt(isLinearizable() ? 9 : 6)) {
        case 0, 1 -> upsert("replace " + claim, claim, UpdateMode.UPDATE_ONLY, filter, holds);
        case 2, 3 -> setOwner(claim, filter, holds);
        case 4, 5 -> editNested();
        case 6 -> upsert("upsert", "", UpdateMode.UPSERT, null, _ -> true);
        case 7 -> insert();
        default -> delete();
      }
    }

    /** Returns the owner that a client may just have read, even if its write is not complete. */
    private long latestOwner() {
      return moves.stream()
          .filter(move -> move.owner() > 0 && !move.write().runs.isEmpty())
          .max(Comparator.comparingLong(move -> move.write().runs.getLast().nanos()))
          .map(Move::owner)
          .orElse(values);
    }

    private void upsert(
        String text,
        String claim,
        UpdateMode mode,
        @Nullable Filter filter,
        Predicate<Map<String, Object>> condition) {
      var point = PointId.num(id);
      long owner = ++values;
      Map<String, Object> payload = Map.of(OWNER, owner);
      var request =
          new UpdateRequest.Upsert(
              List.of(new Point(point, Map.of(), Payloads.encode(payload))), mode, filter, null);
      send(
          new Move(
              write(point, request), text + " by " + owner, claim, owner, condition, _ -> payload));
    }

    private void setOwner(String claim, Filter filter, Predicate<Map<String, Object>> condition) {
      var point = PointId.num(id);
      long owner = ++values;
      var request =
          new UpdateRequest.SetPayload(
              Payloads.encode(Map.of(OWNER, owner)),
              new PointSelector.Matching(
                  Filter.must(new Condition.HasId(Set.of(point))).and(filter)),
              null,
              null);
      send(
          new Move(
              write(point, request),
              "set %s to %d".formatted(claim, owner),
              claim,
              owner,
              condition,
              state -> with(state, OWNER, owner)));
    }

    @SuppressWarnings("unchecked") // only this method writes the key
    private void editNested() {
      var point = PointId.num(id);
      var field = "f" + ++values;
      var request =
          new UpdateRequest.SetPayload(
              Payloads.encode(Map.of(field, true)),
              new PointSelector.Ids(List.of(point)),
              JsonPath.of(NESTED),
              null);
      send(
          new Move(
              write(point, request),
              "add " + field,
              "",
              0,
              state -> !state.isEmpty(),
              state ->
                  with(
                      state,
                      NESTED,
                      with(
                          (Map<String, Object>) state.getOrDefault(NESTED, Map.of()),
                          field,
                          true))));
    }

    private void delete() {
      var point = PointId.num(id);
      var request = new UpdateRequest.Delete(new PointSelector.Ids(List.of(point)), null);
      send(new Move(write(point, request), "delete", "", 0, _ -> true, _ -> Map.of()));
    }

    private ClientWrite write(PointId point, UpdateRequest request) {
      // Without wait, only a linearizable shard reports a missing point.
      boolean await = random.nextInt(4) > 0 || !(request.hasCondition() || isLinearizable());
      var options =
          strong
              ? cluster.writes().anyOptions(await, Ordering.STRONG)
              : cluster.writes().anyOptions(await);
      return new ClientWrite(point, request, options, cluster.time().nowNanos());
    }

    private void send(Move move) {
      moves.add(move);
      cluster.writes().send(move.write());
    }

    void read() {
      long begunNanos = cluster.time().nowNanos();
      cluster
          .anyRunning(random)
          .ifPresent(entry -> entry.process().run(() -> read(entry, begunNanos)));
    }

    private void read(SimulatedPeer entry, long begunNanos) {
      entry
          .life()
          .retrieve(PointId.num(id))
          .thenAccept(found ->
              reads.add(
                  observation(
                      "peer %s reads".formatted(entry.id()),
                      begunNanos,
                      found.isEmpty() ? Map.of() : Payloads.decode(found.getFirst().payload()))));
    }

    private Call observation(String text, long begunNanos, Map<String, Object> payload) {
      return new Call(
          text + " " + payload,
          begunNanos,
          cluster.time().nowNanos(),
          true,
          payload::equals,
          state -> state);
    }

    void check(Map<String, Object> last) {
      var calls = new ArrayList<>(reads);
      moves.stream()
          .filter(move -> move.write().isAcknowledged() || !move.write().runs.isEmpty())
          .forEach(move -> calls.add(move.call()));
      calls.add(observation("finally", cluster.time().nowNanos(), last));
      calls.sort(Comparator.comparingLong(Call::begunNanos));
      if (isLinearizable() || moves.stream().noneMatch(move -> isDisturbed(move.write()))) {
        checked++;
        if (!LinearizabilityCheck.holds(calls)) {
          throw violation(isLinearizable() ? "Linearizable" : "Serialized", calls);
        }
      } else if (!cluster.lacks(SafetyMechanism.MAJORITY)) {
        checkOwners(last);
      }
    }

    /** Leaves out the nested edits, which an exact half takes on its own. */
    private void checkOwners(Map<String, Object> last) {
      var calls = new ArrayList<Call>();
      moves.stream()
          .filter(move -> !move.claim().isEmpty())
          .filter(move -> move.write().isAcknowledged() || !move.write().runs.isEmpty())
          .forEach(move -> calls.add(move.call()));
      var owner = last.get(OWNER);
      calls.add(
          observation(
              "finally",
              cluster.time().nowNanos(),
              owner == null ? Map.of() : Map.of(OWNER, owner)));
      if (!LinearizabilityCheck.holds(calls)) {
        throw violation("OneWinner", calls);
      }
    }

    private AssertionError violation(String invariant, List<Call> calls) {
      return new AssertionError(
          calls.stream()
              .map(Call::toString)
              .collect(Collectors.joining("\n  ", invariant + ": point " + id + "\n  ", "")));
    }

    /** Returns true if some peers may not have reached each other while the write ran. */
    private boolean isDisturbed(ClientWrite write) {
      return cluster.hadFault(write.begunNanos - ClientWrites.SETTLING, write.endedNanos);
    }
  }
}
