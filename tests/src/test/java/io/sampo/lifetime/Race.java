package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import io.sampo.lifetime.RaceReport.Tally;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * One seed of {@code ./dev faults reads}: readers race writers on a new collection.
 *
 * <ol>
 *   <li>A {@link RaceWriter} draws a write, whose versions go into {@link Versions} before it is
 *       sent. It is repeated until it completes, so no write has an unknown outcome.
 *   <li>{@link Reads} draws a read. Each read allows one more write when it begins, so the two
 *       overlap, and counts of requests bound the seed.
 *   <li>A {@link Judge} compares the response with the {@link Window} of its request.
 *   <li>Meanwhile, {@link RaceEvents} changes the shards or kills a peer.
 * </ol>
 */
final class Race {
  private static final int READERS = 3;
  private static final int WRITERS = 2;

  /** How many times the planned reads a race may send to last until the end of its event. */
  private static final int MAX_EXTENSION = 3;

  private static final int PAGE_BYTES = 1 << 20;
  private static final Map<String, String> INDEXES =
      Map.of(
          "owner", "'keyword'",
          "group", "'integer'",
          "rank", "'integer'",
          "text", "{'type': 'text', 'scoring': true}");

  private final RacePlan plan;
  private final Servers servers;
  private final GrpcReads grpc;
  private final String collection;
  private final Dice dice;
  private final Versions versions;
  private final RaceEvents events;
  private final RaceReport report;
  private final Results results;
  private final Queue<Reads.Card> deck = new ArrayDeque<>();

  Race(RacePlan plan, Servers servers, GrpcReads grpc, Results results) {
    this.results = results;
    this.plan = plan;
    this.servers = servers;
    this.grpc = grpc;
    collection = "race" + plan.seed();
    dice = new Dice(~plan.seed());
    versions = new Versions(plan.points());
    events = new RaceEvents(plan, collection, servers, dice.fork());
    report = new RaceReport(plan);
  }

  RaceReport run() {
    try {
      create();
      switch (plan.event()) {
        case NONE -> race(plan.reads(), () -> {});
        case MOVE -> race(plan.reads(), events::move);
        case RESHARD -> race(plan.reads(), events::reshard);
        case KILL -> raceThroughOutage();
      }
      servers.send(0, Route.DELETE_COLLECTION.at(collection).patient()).require(200);
    } catch (Violation violation) {
      fail(violation, "");
    }
    return report;
  }

  private void create() {
    servers
        .send(0, Route.CREATE_COLLECTION.at(collection).patient().body(plan.collection()))
        .require(200);
    var indexes = new ArrayList<CompletableFuture<Response>>();
    INDEXES.forEach((field, schema) -> {
      var request = Route.CREATE_INDEX.at(collection).waiting();
      var index = request.members("field_name", field, "field_schema", Json.quoted(schema));
      indexes.add(Waits.start(() -> servers.send(0, index)));
    });
    indexes.forEach(index -> Waits.join(index).require(200));
    events.awaitQuiet();
    var ids = IntStream.range(0, plan.points()).boxed().toList();
    write(dice, new RaceWriter(dice, versions, ids).upsert(ids));
  }

  /** Sends no requests while the peer starts, which takes longer than all of them. */
  private void raceThroughOutage() {
    var killed = new AtomicInteger();
    try {
      race(plan.reads() / 2, () -> killed.set(events.kill()));
    } finally { // later seeds need the peer even if this one fails
      events.restart();
      grpc.disconnect(killed.get());
      grpc.connect();
    }
    race(plan.reads() / 2, events::awaitEnd);
  }

  /** Reads and writes, and starts an event after the first tenth of the reads. */
  private void race(int reads, Runnable event) {
    var turns = new Semaphore(0);
    var ended = new AtomicBoolean();
    var tasks = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < WRITERS; i++) {
      int number = i;
      var own = dice.fork();
      tasks.add(Waits.run(() -> keepWriting(number, own, turns, ended)));
    }
    try {
      read(reads / 10, turns, CompletableFuture.completedFuture(true), 0);
      var running = Waits.run(event);
      tasks.add(running);
      read(reads - reads / 10, turns, running, MAX_EXTENSION * reads);
    } finally {
      ended.set(true);
      turns.release(WRITERS);
      Waits.join(CompletableFuture.allOf(tasks.toArray(CompletableFuture[]::new)));
    }
  }

  private void keepWriting(int number, Dice own, Semaphore turns, AtomicBoolean ended) {
    var ids =
        IntStream.range(0, plan.points())
            .filter(id -> !Version.isStable(id) && id % WRITERS == number);
    var writer = new RaceWriter(own, versions, ids.boxed().toList());
    for (turns.acquireUninterruptibly(); !ended.get(); turns.acquireUninterruptibly()) {
      write(own, writer.draw());
    }
  }

  private void write(Dice own, RaceWriter.Write write) {
    var request = write.route().at(collection).waiting().body(write.body());
    var ordered = request.parameter("ordering", own.oneIn(4) ? "medium" : "weak");
    var peers = own.fork();
    versions.begin(write.versions());
    Waits.until(
        "a write completes",
        () -> {
          int epoch = events.epoch();
          var response = servers.send(events.drawLivePeer(peers), ordered);
          if (events.isOutage(response, epoch)) {
            return Optional.of(response.text());
          }
          var statuses = response.result().findValuesAsText("status");
          return Waits.unless(statuses.stream().allMatch("completed"::equals), response.text());
        });
    versions.complete(write.versions());
    report.countIf(true, Tally.WRITES);
  }

  /** Sends {@code fewest} reads, and up to {@code most} as long as the event runs. */
  private void read(int fewest, Semaphore turns, CompletableFuture<?> event, int most) {
    var sent = new AtomicInteger();
    Runnable reader =
        () -> {
          while (sent.getAndIncrement() < (event.isDone() ? fewest : most)) {
            turns.release();
            readNext();
          }
        };
    var readers = IntStream.range(0, READERS).mapToObj(_ -> Waits.run(reader));
    Waits.join(CompletableFuture.allOf(readers.toArray(CompletableFuture[]::new)));
  }

  private void readNext() {
    Reads.Card card;
    Dice own;
    synchronized (deck) {
      if (deck.isEmpty()) {
        deck.addAll(Reads.deck(dice));
      }
      card = deck.remove();
      own = dice.fork();
    }
    read(Reads.draw(own, collection, versions, plan.replicas(), card), events.drawLivePeer(own));
  }

  private void read(Read read, int peer) {
    int epoch = events.epoch();
    long began = versions.now();
    var response =
        read.overGrpc() ? grpc.send(peer, collection, read) : servers.send(peer, read.rest());
    var judge = new Judge(versions.since(began));
    var violations = new ArrayList<Violation>();
    boolean explained = response.status() != 200 && events.explains(read, response, epoch);
    if (!explained) {
      try {
        read.check().accept(judge, result(response));
      } catch (Violation violation) {
        violations.add(violation);
      }
    }
    violations.addAll(judge.violations());
    for (var violation : violations) {
      var text = Version.withoutPadding(response.text());
      fail(violation, "through peer %d, %s%n%d %s".formatted(peer, read, response.status(), text));
    }
    report.countIf(true, Tally.READS);
    report.countIf(read.overGrpc(), Tally.OVER_GRPC);
    report.countIf(response.text().length() > PAGE_BYTES, Tally.OVER_ONE_MIB);
    report.countIf(events.overlaps(epoch), Tally.DURING_EVENTS);
    report.countIf(explained, Tally.EXPLAINED_ERRORS);
    report.countIf(!violations.isEmpty(), Tally.WRONG);
  }

  private void fail(Violation violation, String exchange) {
    var summary = "seed " + plan.seed() + ": " + violation.getMessage();
    results.add(plan.seed(), violation.kind(), summary, summary + "\n" + exchange + "\n\n");
  }

  private static JsonNode result(Response response) {
    boolean absent = Route.of(response.request()) == Route.GET_POINT && response.status() == 404;
    return absent ? Json.of(false) : response.result();
  }
}
