package io.sampo.lifetime;

/** Steps in which a life sends no request for points, so that its replicas close. */
final class IdleSteps {
  private IdleSteps() {}

  static void idle(Life life, Dice dice) {
    life.client.note("# idle");
    Waits.pause(Servers.IDLE.plusMillis(dice.between(1_000, 1_500)));
  }

  /**
   * Lets points expire while their replicas are closed, and waits until they are deleted. An outage
   * that is planned for this step falls just after the change, or into it. No point is read
   * meanwhile, because that would open the replicas.
   */
  static void expireWhileIdle(Life life, Dice dice) {
    life.shards.settle();
    idle(life, dice);
    var expiry = Json.object("field", Payloads.TIME, "after_sec", 60);
    var body = Json.object();
    Json.put(body, Model.EXPIRY, expiry);
    life.insist(Route.PATCH_COLLECTION.at(life.collection).patient().body(body)).require(200);
    life.model = life.model.with(model -> Setting.apply(model, Model.EXPIRY, expiry));
    Waits.until(
        "expired points are deleted",
        () -> {
          int stored = life.read(Route.INFO.at(life.collection)).path("points_count").asInt();
          int alive = life.model.points.size();
          return Waits.unless(stored == alive, stored + " points are stored, not " + alive);
        });
  }
}
