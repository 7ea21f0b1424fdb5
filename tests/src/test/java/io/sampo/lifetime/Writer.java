package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Rest;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Sends a life's updates of points, and remembers those with an idempotency key. */
final class Writer {
  private static final String KEY_HEADER = "Idempotency-Key";
  private static final int MAX_WRITES_MEANWHILE = 3;

  /**
   * A request that updates points.
   *
   * @param states the model before the request and after each of its operations
   * @param changed what the result of each operation must report
   */
  private record Write(
      Route route,
      String shardKey,
      ObjectNode body,
      Map<String, String> headers,
      List<Model> states,
      List<Integer> changed,
      int status) {}

  private final Life life;
  private final List<Write> keyed = new ArrayList<>();

  /** Keys that only other collections have seen. */
  private final Deque<String> foreignKeys = new ArrayDeque<>();

  Writer(Life life) {
    this.life = life;
  }

  /** Sends a random update through the route, with random options. */
  void write(Dice dice, Route route) {
    var key = dice.pick(life.model.writableKeys());
    // A coarse vector can resemble its predecessor, so no read would show that it has arrived.
    boolean waits =
        !dice.oneIn(8) || life.model.vectors.values().stream().anyMatch(Shape::isCoarse);
    // A batch is the only request whose repetition can have another effect.
    boolean hasKey = dice.oneIn(3) || route == Route.BATCH;
    var write = draw(dice.fork(), life.model, route, key, hasKey, waits);
    var request =
        request(write)
            .parameter("wait", waits)
            .parameter("ordering", dice.pick(List.of("weak", "medium", "strong")));
    if (dice.oneIn(5)) {
      request = request.header(Rest.KEY_HEADER, AccessSteps.writeToken(life, key));
    }
    send(write, request, true);
    for (int peer = 0; !waits && peer < life.servers.count(); peer++) {
      awaitVisible(write, peer);
    }
  }

  /** Gives the key a few of the points that it can have. */
  void upsertSome(Dice dice, String key) {
    var upsert = new Updates(dice, life.model, key, false).plainUpsert();
    send(single(life.model, upsert, key, Map.of()));
  }

  /** Gives the key all the points that it can have. */
  void fill(Dice dice, String key) {
    send(single(life.model, new Updates(dice, life.model, key, false).fill(), key, Map.of()));
  }

  /** Deletes the expired points that a longer limit may have brought back. */
  void deleteReturned(Dice dice) {
    for (var key : life.model.writableKeys()) {
      var places = life.model.expired.keySet().stream().filter(p -> p.key().equals(key)).toList();
      if (life.model.mayShowExpired() && !places.isEmpty()) {
        var update = new Updates(dice, life.model, key, false).deleteIds(places);
        send(single(life.model, update, key, Map.of()));
      }
    }
  }

  /**
   * Writes while another request is in flight, and returns the states that the model went through.
   *
   * @param vectors the vectors that the writes may use, if they exist
   */
  List<Model> writeMeanwhile(Dice dice, CompletableFuture<?> other, Set<String> vectors) {
    var states = new ArrayList<>(List.of(life.model));
    var own = dice.fork();
    for (int i = 0; i == 0 || (i < MAX_WRITES_MEANWHILE && !other.isDone()); i++) {
      var usable = life.model.with(model -> model.vectors.keySet().retainAll(vectors));
      var key = own.pick(usable.writableKeys());
      var update = new Updates(own.fork(), usable, key, false).draw(own.pick(Update.ROUTES));
      var write = single(life.model, update, key, Map.of(KEY_HEADER, newKey()));
      send(write, request(write).parameter("wait", true), false);
      states.add(life.model);
    }
    return states;
  }

  /** Repeats an earlier update with its key. It must get the same result, and change nothing. */
  void retry(Dice dice) {
    for (var write : dice.some(keyed, 3)) {
      var response = life.insist(request(write).parameter("wait", true));
      var vectors = write.states().getFirst().vectors.entrySet();
      if (response.status() != 400 || life.model.vectors.entrySet().containsAll(vectors)) {
        verify(write, response);
      }
    }
  }

  /** Retries an upsert after the collection has reached its limit of points. */
  void retryAtSizeLimit(Dice dice) {
    var key = dice.pick(life.model.writableKeys());
    var update = new Updates(dice.fork(), life.model, key, false).plainUpsert();
    var write = single(life.model, update, key, Map.of(KEY_HEADER, newKey()));
    send(write);
    life.overlaps = false; // the limit would reject other writes
    DefinitionSteps.patch(life, dice, Map.of(Setting.STRICT, true, Setting.MAX_POINTS, 1));
    verify(write, life.insist(request(write).parameter("wait", true)));
    DefinitionSteps.patch(life, dice, Map.of(Setting.MAX_POINTS, 1_000_000));
  }

  /** Notes that the life goes on in a new collection, in which all keys are unused. */
  void freeKeys() {
    keyed.forEach(
        write -> foreignKeys.push(Objects.requireNonNull(write.headers().get(KEY_HEADER))));
    keyed.clear();
  }

  /** Notes a restore of the collection itself, after which any key may count as used or not. */
  void forgetKeys() {
    keyed.clear();
    foreignKeys.clear();
  }

  /** Notes the deletion of a shard key. The shared key has served the tenants without their own. */
  void forgetKeysOf(String shardKey) {
    var served = shardKey.equals(Keys.SHARED) ? Keys.TENANTS : List.<String>of();
    keyed.removeIf(write -> write.shardKey().equals(shardKey) || served.contains(write.shardKey()));
  }

  private String newKey() {
    return foreignKeys.isEmpty() ? life.newName() : foreignKeys.pop();
  }

  private Write draw(
      Dice dice, Model model, Route route, String key, boolean hasKey, boolean waits) {
    var headers = new TreeMap<String, String>();
    if (hasKey) {
      headers.put(KEY_HEADER, newKey());
    }
    if (route == Route.BATCH) {
      return batch(dice, model, key, headers);
    }
    if (dice.oneIn(4)) {
      headers.put("Sampo-Require-Change", "true");
    }
    return single(model, new Updates(dice, model, key, waits).draw(route), key, headers);
  }

  private static Write single(Model model, Update update, String key, Map<String, String> headers) {
    boolean unmet = update.changed() == 0 && headers.containsKey("Sampo-Require-Change");
    return new Write(
        update.route(),
        key,
        update.body(),
        headers,
        List.of(model, model.with(update.effect())),
        List.of(update.changed()),
        unmet ? 409 : update.missesPoint() ? 404 : 200);
  }

  private static Write batch(Dice dice, Model model, String key, Map<String, String> headers) {
    var states = new ArrayList<>(List.of(model));
    var operations = new ArrayList<JsonNode>();
    var changed = new ArrayList<Integer>();
    for (var route : dice.some(Update.ROUTES, 4)) {
      var update = new Updates(dice.fork(), states.getLast(), key, false).draw(route);
      operations.add(Json.object(Update.nameInBatch(update.route()), update.body()));
      changed.add(update.changed());
      states.add(states.getLast().with(update.effect()));
    }
    var body = Json.object("operations", operations);
    return new Write(Route.BATCH, key, body, headers, states, changed, 200);
  }

  private Request request(Write write) {
    var request = write.route().at(life.address()).patient().body(write.body());
    for (var header : write.headers().entrySet()) {
      request = request.header(header.getKey(), header.getValue());
    }
    return request;
  }

  private void send(Write write) {
    send(write, request(write).parameter("wait", true), true);
  }

  /**
   * Sends a write, and repeats it if an outage hides its outcome.
   *
   * @param inspects whether to check the points before a repetition
   */
  private void send(Write write, Request request, boolean inspects) {
    boolean hasKey = write.headers().containsKey(KEY_HEADER);
    var response = life.attempt(request);
    boolean repeated = response.excused();
    if (repeated) {
      if (inspects) {
        life.checkPoints(write.states(), Request.ANY_PEER);
      }
      response = life.insist(request);
    }
    if (repeated && !hasKey) {
      response.require(200, 404, 409); // the first attempt may have changed what it finds
    } else {
      verify(write, response);
    }
    life.model = write.states().getLast();
    if (hasKey) {
      keyed.add(write);
    }
  }

  private static void verify(Write write, Response response) {
    if (response.require(write.status()).status() == 200) {
      var result = response.result();
      var results = result.isArray() ? Json.elements(result) : List.of(result);
      var changed = results.stream().map(one -> one.path("changed").asInt(Update.UNCONDITIONAL));
      Violation.requireEqual("`changed` differs", changed.toList(), write.changed());
      if (response.text().contains("wait_timeout")) {
        throw new Violation("a write did not become visible", response.text());
      }
    }
  }

  /** Waits until a peer shows a write that did not wait. Until then, it may show a part of it. */
  private void awaitVisible(Write write, int peer) {
    Waits.until(
        "an acknowledged write is visible",
        () -> {
          var found = life.points(peer);
          try {
            Checker.withPoints(List.of(life.model), found);
            return Optional.empty();
          } catch (Violation notYet) {
            Checker.withPoints(write.states(), found);
            return Optional.of(notYet.toString());
          }
        });
  }
}
