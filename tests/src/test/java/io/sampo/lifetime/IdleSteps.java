package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Waits;
import java.util.stream.IntStream;

/** Steps in which a life sends no request for points, so that its replicas close. */
final class IdleSteps {
  private static final int MANY_SHARDS = 24;
  private static final JsonNode EXPIRY = Json.object("field", Payloads.TIME, "after_sec", 60);

  private IdleSteps() {}

  static void idle(Life life, Dice dice) {
    life.client.note("# idle");
    Waits.pause(Servers.IDLE.plusMillis(dice.between(1_000, 1_500)));
  }

  /** Lets points expire while their replicas are closed, and waits until they are deleted. */
  static void expireWhileIdle(Life life, Dice dice) {
    life.shards.settle();
    idle(life, dice);
    life.model = life.model.with(model -> Setting.apply(model, Model.EXPIRY, EXPIRY));
    expire(life, life.collection, life.model.points.size());
  }

  /**
   * The same in a second collection, with so many shards that they take a while to open. An outage
   * that is planned for this step then finds some of them still closed.
   */
  static void expireManyIdleShards(Life life, Dice dice) {
    var name = life.newName();
    var creation = Route.CREATE_COLLECTION.at(name).patient();
    life.client
        .prepare(creation.members("vectors", Json.object(), "shard_number", MANY_SHARDS))
        .require(200, 409);
    var old = Json.object(Payloads.TIME, Payloads.LONG_AGO);
    var points =
        IntStream.range(0, 3 * MANY_SHARDS)
            .mapToObj(id -> Json.object("id", id, "vector", Json.object(), "payload", old))
            .toList();
    life.client.prepare(Route.UPSERT.at(name).waiting().members("points", points)).require(200);
    idle(life, dice);
    expire(life, name, 0);
    life.delete(name);
  }

  /** Reads no point, because that would open the replicas. */
  private static void expire(Life life, String collection, int remaining) {
    var body = Json.object();
    Json.put(body, Model.EXPIRY, EXPIRY);
    life.insist(Route.PATCH_COLLECTION.at(collection).patient().body(body)).require(200);
    // A closed replica waits a minute before it deletes, and each restart begins that anew.
    for (int epoch = -1; life.outages.happenedSince(epoch); ) {
      int since = life.outages.awaitCalm().epoch();
      Waits.until(
          "expired points are deleted",
          () -> {
            int stored = life.read(Route.INFO.at(collection)).path("points_count").asInt();
            return Waits.unless(
                stored == remaining || life.outages.happenedSince(since),
                stored + " points are stored, not " + remaining);
          });
      epoch = since;
    }
  }
}
