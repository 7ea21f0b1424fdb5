package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state of one seed: the collection that it uses now, and its model. One thread runs its steps.
 */
final class Life {
  /** More than all points of a life. */
  static final int EVERYTHING = 1_000;

  final Servers servers;
  final Outages outages;
  final Client client;
  final Traits traits;
  final Writer writer = new Writer(this);
  final Shards shards = new Shards(this);
  final Saves saves = new Saves(this);

  Model model;
  String collection;
  @Nullable String alias;

  /** Rises whenever the life goes on in another collection, even one of the same name. */
  int generation;

  /** Whether the running step sends writes while its own request is in flight. */
  boolean overlaps;

  private final String prefix;
  private int names;
  private int recoveredEpoch;

  Life(String prefix, Traits traits, Servers servers, Outages outages) {
    this.prefix = prefix;
    this.traits = traits;
    this.servers = servers;
    this.outages = outages;
    client = new Client(servers, outages);
    model = new Model(traits);
    collection = prefix;
    recoveredEpoch = outages.awaitCalm().epoch();
  }

  /** Returns a name that no life has used. */
  String newName() {
    return prefix + "-" + ++names;
  }

  /** Returns the name by which requests for points reach the collection. */
  String address() {
    return alias == null ? collection : alias;
  }

  /** After an outage, waits until the collection reports that it has recovered. */
  void recover() {
    while (outages.happenedSince(recoveredEpoch)) {
      recoveredEpoch = outages.awaitCalm().epoch();
      client.note("# the servers have restarted");
      Waits.until("the replicas have recovered", shards::unrecovered);
      IntStream.range(0, servers.count()).forEach(this::awaitGreen);
    }
  }

  /** Waits until a peer says that the collection has no pending work that it may do. */
  private void awaitGreen(int peer) {
    Waits.until(
        "the collection is green",
        () -> client.read(Route.INFO.at(collection).on(peer)).result(),
        info -> Waits.unless(!info.path("status").asText().equals("yellow"), info));
  }

  /** Returns the epoch of outages from which the collection has last recovered. */
  int recoveredEpoch() {
    return recoveredEpoch;
  }

  /** Reads from the collection once it has recovered from any outage. */
  JsonNode read(Request request) {
    while (true) {
      recover();
      var response = client.read(request);
      if (!outages.happenedSince(recoveredEpoch)) {
        return response.result();
      }
    }
  }

  /** Sends a change once, when the collection has recovered from any outage. */
  Response attempt(Request request) {
    recover();
    return client.attempt(request);
  }

  /** Sends a change that is safe to repeat until its outcome is known. */
  Response insist(Request request) {
    return Client.untilKnown(() -> attempt(request));
  }

  /** Sends a change until it is acknowledged, or has evidently happened during an outage. */
  void ensure(Request request, BooleanSupplier happened) {
    ensure(client.attempt(request), happened);
  }

  void ensure(Response first, BooleanSupplier happened) {
    var response = first;
    while (response.excused()) {
      if (happened.getAsBoolean()) {
        return;
      }
      response = client.attempt(response.request());
    }
    response.require(200);
  }

  /**
   * Runs a {@code sampo} command against the first peer and in its folder, and again if it fails
   * during an outage.
   */
  void runCommand(String... arguments) {
    while (true) {
      recover();
      int epoch = outages.awaitCalm().epoch();
      var peer = servers.peer(0);
      var result =
          peer.cli(List.of(arguments)).in(peer.process().folder()).within(Waits.LIMIT).run();
      client.note("sampo " + String.join(" ", arguments) + " -> " + result.code());
      if (result.code() == 0) {
        return;
      }
      var kind = "sampo " + arguments[0] + " failed";
      Violation.require(outages.happenedSince(epoch), kind, "%s", result.output());
    }
  }

  /**
   * Changes the collection's definition. If an outage hides the outcome, the catalog and all shards
   * must agree on whether it has happened.
   */
  void define(Dice dice, Request request, Consumer<Model> effect) {
    recover();
    var pending = Waits.start(() -> client.attempt(request));
    var changed = model.with(effect);
    if (overlaps && changed.expires() == model.expires() && changed.keys.equals(model.keys)) {
      writer.writeMeanwhile(dice, pending, changed.vectors.keySet());
    }
    var before = model;
    var after = before.with(effect);
    ensure(Waits.join(pending), () -> !check(List.of(before, after)).contains(before));
    model = after;
  }

  /** Compares the collection with the model. */
  void check() {
    check(List.of(model));
  }

  /**
   * Compares the collection with the states that it may be in, and makes the model what was found.
   * Returns the states whose definition it has.
   */
  List<Model> check(List<Model> outcomes) {
    var matching = checkDefinition(outcomes);
    model = matching.getLast();
    shards.checkReplicatedKeys();
    checkPoints(matching, Request.ANY_PEER);
    return matching;
  }

  List<Model> checkDefinition(List<Model> outcomes) {
    var info = read(Route.INFO.at(collection));
    return Checker.withDefinition(outcomes, info, traits.keyed() ? shards.keys() : Set.of());
  }

  void checkPoints() {
    checkPoints(List.of(model), Request.ANY_PEER);
  }

  void checkPoints(List<Model> outcomes, int peer) {
    model = Checker.withPoints(outcomes, points(peer));
  }

  /** Returns all points. A tenant that is moving is read as its own clients do. */
  Map<Place, JsonNode> points(int peer) {
    var moving = shards.movingTenant();
    var found = new TreeMap<Place, JsonNode>();
    if (!traits.keyed() || !model.keys.isEmpty()) {
      var all = scroll(Json.object(), peer);
      all.removeIf(point -> placeOf(point).key().equals(moving));
      if (moving != null) {
        var filter = Keys.confine(moving, traits, Condition.ALL.json());
        all.addAll(scroll(Keys.select(moving, Json.object("filter", filter)), peer));
      }
      for (var point : all) {
        Violation.require(
            found.put(placeOf(point), point) == null, "a point is returned twice", "%s", point);
      }
    }
    return found;
  }

  private List<JsonNode> scroll(ObjectNode body, int peer) {
    body.put("limit", EVERYTHING).put("with_vector", true);
    return Json.elements(read(Route.SCROLL.at(address()).body(body).on(peer)).path("points"));
  }

  /** Returns the place of a point in a response. */
  Place placeOf(JsonNode point) {
    int id = Place.idOf(point.path("id"));
    var key = point.path("shard_key").asText(Keys.NONE);
    boolean inFallback = key.equals(Keys.SHARED) && !model.keys.contains(Keys.tenantOf(id));
    return new Place(inFallback ? Keys.tenantOf(id) : key, id);
  }

  boolean exists(String name) {
    return client.read(Route.INFO.at(name)).require(200, 404).status() == 200;
  }

  /** Deletes the collection, whatever it is doing. */
  void abandon() {
    delete(collection);
    generation++;
    shards.reset(null);
    alias = null;
  }

  void delete(String name) {
    ensure(Route.DELETE_COLLECTION.at(name).patient(), () -> !exists(name));
    Violation.requireEqual("a deleted collection exists", exists(name), false);
  }
}
