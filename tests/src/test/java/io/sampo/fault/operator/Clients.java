package io.sampo.fault.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Json;
import io.sampo.harness.Workers;
import java.time.Duration;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Adds points through every ready peer throughout a round, and requires each count and scroll that
 * succeeds to be complete. One request runs at a time. Thread-safe.
 */
final class Clients implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(250);
  private static final String TIMEOUT = "?timeout=2";

  /** A write to a hung disk may outlast its timeout, and would keep all reads waiting here. */
  private static final Duration WRITE_LIMIT = Duration.ofSeconds(7);

  private static final List<Target> TARGETS = List.of(Target.values());

  /** Enough that a batch reaches most shards. */
  private static final int BATCH = 4;

  private final Deployment deployment;
  private final PointLedger ledger = new PointLedger();
  private final ReentrantLock lock = new ReentrantLock(true);
  private final Workers workers = new Workers();
  private volatile boolean writing = true;

  /** Guarded by the lock. */
  private List<Machine> cutOff = List.of();

  Clients(Deployment deployment) {
    this.deployment = deployment;
  }

  void start() {
    workers.repeat(PAUSE, turn -> takeTurn((int) turn));
  }

  private void takeTurn(int turn) {
    var machines = deployment.machines();
    var machine = machines.get(turn / TARGETS.size() % machines.size());
    var target = TARGETS.get(turn % TARGETS.size());
    if (machine.serves()) {
      write(machine, target);
      read(machine, target);
    }
  }

  /** Stops or resumes the writes. Without any, the replicas of a dead peer stay Active. */
  void setWriting(boolean next) {
    update(_ -> writing = next);
  }

  /**
   * Sets the machines that are on the small side of a partition. Reads through them may be stale.
   * They get no writes, which would be lost when their replicas are dropped.
   */
  void setCutOff(List<Machine> machines) {
    update(_ -> cutOff = machines);
  }

  boolean isWriting() {
    return writing;
  }

  /** Uses the ledger while no request of the clients is running. */
  void update(Consumer<PointLedger> change) {
    alone(() -> {
      change.accept(ledger);
      return true;
    });
  }

  /** Exempts all present points of a collection, for a command that is documented as lossy. */
  void forfeit(String collection) {
    update(_ -> Target.of(collection).forEach(target -> ledger.replace(target, new BitSet())));
  }

  /** Runs an action while no request of the clients is running. */
  <T> T alone(Supplier<T> action) {
    lock.lock();
    try {
      return action.get();
    } finally {
      lock.unlock();
    }
  }

  /** Adds some points unless writes are stopped, and returns whether that was acknowledged. */
  boolean write(Machine through, Target target) {
    return alone(() -> {
      if (!writing || cutOff.contains(through)) {
        return false;
      }
      int first = ledger.newIds(BATCH);
      var points = Json.array(first, first + BATCH, "{'id': %1$d, 'vector': [1, %1$d]}"::formatted);
      var path = target.path() + "/points" + TIMEOUT + "&wait=true";
      var result = through.within(WRITE_LIMIT).put(path, target.body("'points': " + points)).ifOk();
      boolean done =
          result.filter(it -> it.path("status").asText().equals("completed")).isPresent();
      if (done) {
        ledger.acknowledge(target, first, first + BATCH);
      }
      return done;
    });
  }

  /** Counts and scrolls, and returns whether both succeeded. Fails if either lacks points. */
  boolean read(Machine through, Target target) {
    return alone(() -> {
      var required = cutOff.contains(through) ? ledger.settled(target) : ledger.required(target);
      var count = ask(through, target, "count", "'exact': true");
      if (count.isEmpty()) {
        return false;
      }
      int counted = count.get().path("count").asInt();
      int least = required.cardinality();
      Breach.LOST.unless(
          counted >= least,
          "%s counts %d in %s, of %d acknowledged points",
          through,
          counted,
          target,
          least);
      var missing = missing(through, target, required);
      missing.ifPresent(ids ->
          Breach.LOST.unless(ids.isEmpty(), "%s lacks the points %s of %s", through, ids, target));
      return missing.isPresent();
    });
  }

  /** Returns whether a scroll has every acknowledged point, whatever a partition would excuse. */
  boolean isComplete(Machine through, Target target) {
    return alone(() ->
        missing(through, target, ledger.acknowledged(target)).filter(BitSet::isEmpty).isPresent());
  }

  private static Optional<BitSet> missing(Machine through, Target target, BitSet expected) {
    return ask(through, target, "scroll", "'limit': 100000, 'with_payload': false")
        .map(page -> {
          page.path("points").forEach(point -> expected.clear(point.path("id").asInt()));
          return expected;
        });
  }

  private static Optional<JsonNode> ask(
      Machine through, Target target, String read, String members) {
    return through.post(target.path() + "/points/" + read + TIMEOUT, target.body(members)).ifOk();
  }

  /** Returns the targets that a machine can read. */
  Set<Target> readable(Machine through) {
    var found = EnumSet.allOf(Target.class);
    found.removeIf(target -> !read(through, target));
    return found;
  }

  /** Fails if a request in the background has found a violation. */
  void requireNoViolation() {
    workers.requireNoFailure();
  }

  @Override
  public void close() {
    workers.stop();
  }
}
