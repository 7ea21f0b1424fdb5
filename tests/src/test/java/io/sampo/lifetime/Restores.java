package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Request;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Sends requests that start a restore or a fork, and follows those through outages. */
final class Restores {
  private Restores() {}

  /** Runs the restores one after another, and returns their number. */
  static int runAll(Life life, String target, List<Request> requests) {
    requests.forEach(request -> run(life, target, request));
    return requests.size();
  }

  /** Runs a restore. One that had begun before an outage must finish by itself. */
  static void run(Life life, String target, Request request) {
    var earlier = last(life, target).path("id");
    life.ensure(
        request,
        () -> {
          var restore = awaitEnd(life, target);
          if (restore.isMissingNode() || restore.path("id").equals(earlier)) {
            return false;
          }
          if (!restore.path("stage").asText().equals("finished")) {
            throw new Violation("a restore did not survive an outage", restore.toString());
          }
          return true;
        });
  }

  /** Waits until the collection has no running restore, and returns its last one, if any. */
  static JsonNode awaitEnd(Life life, String target) {
    return Waits.until(
        "a restore has ended",
        () -> last(life, target),
        restore ->
            Waits.unless(
                restore.path("stage").asText().matches("|finished|failed|aborted"), restore));
  }

  private static JsonNode last(Life life, String target) {
    var response = life.client.read(Route.LAST_RESTORE.at(target)).require(200, 404);
    return response.status() == 200 && response.result().isObject()
        ? response.result()
        : MissingNode.getInstance();
  }

  /**
   * Tries an upsert until a collection that is being created accepts it, as an application that
   * keeps running does. Returns the states with that upsert.
   */
  static List<Model> writeMeanwhile(
      Life life, Dice dice, String target, List<Model> states, CompletableFuture<?> restore) {
    var model = states.getLast();
    var update =
        new Updates(dice.fork(), model, dice.pick(model.writableKeys()), false).plainUpsert();
    var request = Route.UPSERT.at(target).waiting().body(update.body());
    Waits.until(
        "a restored collection accepts writes",
        () -> {
          boolean ended = restore.isDone();
          if (ended) {
            Waits.join(restore);
          }
          var response = life.client.insist(request);
          return Waits.unless(
              (ended ? response.require(200) : response.require(200, 404, 503)).status() == 200,
              response.text());
        });
    return states.stream().map(state -> state.with(update.effect())).toList();
  }
}
