package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Layout;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Moves or reshards the collection of a {@link Race}, or kills a peer, and knows which errors that
 * explains. One thread acts; any thread may ask.
 */
final class RaceEvents {
  private static final int NOBODY = -1;

  private final RacePlan plan;
  private final String collection;
  private final Servers servers;
  private final Dice dice;

  /** Counts the beginnings and ends of events, so it is odd during one. */
  private final AtomicInteger epoch = new AtomicInteger();

  private volatile int killed = NOBODY;

  RaceEvents(RacePlan plan, String collection, Servers servers, Dice dice) {
    this.plan = plan;
    this.collection = collection;
    this.servers = servers;
    this.dice = dice;
  }

  int epoch() {
    return epoch.get();
  }

  /** Returns whether an event overlaps a request that began in the epoch {@code since}. */
  boolean overlaps(int since) {
    return since % 2 == 1 || since != epoch();
  }

  /** Returns whether a request that began in the epoch {@code since} may fail for a killed peer. */
  boolean isOutage(Response response, int since) {
    return plan.event() == RacePlan.Event.KILL && overlaps(since) && response.isOutage();
  }

  /** Returns whether the manual allows a read to fail like this. */
  boolean explains(Read read, Response response, int since) {
    // A replica that is being filled counts for these levels, but cannot respond.
    boolean needsFilled =
        List.of("all", "majority").contains(read.consistency())
            || (read.consistency().equals("quorum") && plan.replicas() == 1);
    boolean lacksReplica =
        needsFilled && response.text().contains("does not have enough active replicas");
    // A resharding that completes between two pages ends the response.
    boolean brokenOff =
        plan.event() == RacePlan.Event.RESHARD && read.large() && !response.hasArrived();
    return isOutage(response, since) || (overlaps(since) && (lacksReplica || brokenOff));
  }

  int drawLivePeer(Dice own) {
    int peer = own.below(servers.count());
    return peer == killed ? (peer + 1) % servers.count() : peer;
  }

  /** Moves a replica of each of two shards, and waits until they have arrived. */
  void move() {
    epoch.incrementAndGet();
    for (var shard : dice.shuffled(layout(0).byShard().values()).subList(0, 2)) {
      var source = dice.pick(shard);
      var free =
          servers.ids().stream().filter(id -> shard.stream().noneMatch(one -> one.peer() == id));
      var body = source.to(dice.pick(free.toList()));
      command(
          Shards.Command.MOVE_SHARD,
          body.put("method", dice.pick(List.of("snapshot", "stream_records"))));
    }
    awaitEnd();
  }

  /** Adds or removes a shard, and waits until that has ended. */
  void reshard() {
    int shards = layout(0).byShard().size() + (dice.oneIn(2) ? 1 : -1);
    epoch.incrementAndGet();
    command(Shards.Command.START_RESHARDING, Json.object("shard_number", shards));
    awaitEnd();
    Violation.requireEqual("the number of shards differs", layout(0).byShard().size(), shards);
  }

  /** Kills a peer, which begins an outage, and returns its number. */
  int kill() {
    epoch.incrementAndGet();
    int peer = dice.below(servers.count());
    servers.peer(peer).kill();
    killed = peer;
    return peer;
  }

  void restart() {
    servers.start();
    killed = NOBODY;
  }

  /** Waits until all peers report that all replicas are active, which ends the event. */
  void awaitEnd() {
    awaitQuiet();
    epoch.incrementAndGet();
  }

  void awaitQuiet() {
    Waits.until(
        "all replicas are active",
        () -> {
          var unquiet =
              IntStream.range(0, servers.count())
                  .mapToObj(this::layout)
                  .filter(one -> !isQuiet(one));
          return unquiet.findFirst().map(Layout::toString);
        });
  }

  private boolean isQuiet(Layout layout) {
    return layout.isActive()
        && layout.byShard().values().stream().allMatch(shard -> shard.size() == plan.replicas());
  }

  private Layout layout(int peer) {
    return Layout.of(servers.send(peer, Route.LAYOUT.at(collection)).result());
  }

  private void command(Shards.Command command, JsonNode body) {
    var request = Route.SHARD_COMMAND.at(collection).patient().members(command.json(), body);
    servers.send(drawLivePeer(dice), request).require(200);
  }
}
