package io.sampo.fault.operator;

import io.sampo.harness.Json;

/**
 * A collection or shard key with a replica on every peer, whose payloads have a text that occurs
 * nowhere else. Once it is deleted, no volume may have that text.
 */
record Secret(String text, boolean isKey) {
  private static final String PATH = "/collections/secret";
  private static final String KEY = "'shard_key': 'former'";
  private static final int POINTS = 40;

  /** Stores the payloads, and requires that a search of each volume finds them. */
  static Secret store(Scene scene) {
    var dice = scene.dice().fork();
    var secret = new Secret("card-%016x".formatted(dice.seed()), dice.oneIn(2));
    scene.deployment().note("store %s", secret);
    secret.create(scene.deployment(), dice.oneIn(2));
    for (var machine : scene.deployment().machines()) {
      Breach.LOST.unlessEventually(
          "no file of %s has the payloads of %s".formatted(machine, secret),
          () -> !machine.volume().filesWith(secret.text).isEmpty());
    }
    return secret;
  }

  private void create(Deployment deployment, boolean isIndexed) {
    var replicas = "'replication_factor': " + deployment.size();
    deployment.create(
        "secret",
        "'shard_number': 2, " + replicas + (isKey ? ", 'sharding_method': 'custom'" : ""));
    if (isKey) {
      deployment.call("PUT", PATH + "/shards?timeout=50", "{%s, %s}".formatted(KEY, replicas));
    }
    if (isIndexed) {
      deployment.index(PATH, "card", "keyword");
    }
    var payload = "'payload': {'card': '%s'}".formatted(text);
    var points =
        Json.array(0, POINTS, id -> "{'id': %d, 'vector': [1, 2], %s}".formatted(id, payload));
    deployment.put(
        PATH + "/points?wait=true", "{%s'points': %s}".formatted(isKey ? KEY + ", " : "", points));
  }

  /** Deletes the key or the collection, unless it is gone already. */
  void delete(Scene scene) {
    scene.deployment().note("delete %s", this);
    Breach.STUCK.unlessEventually(
        this + " cannot be deleted",
        () ->
            scene.deployment().serving().stream()
                .anyMatch(machine -> isGoneFrom(machine) || deleteThrough(machine)));
  }

  private boolean deleteThrough(Machine machine) {
    return isKey
        ? machine.post(PATH + "/shards/delete?timeout=50", "{" + KEY + "}").isOk()
        : machine.delete(PATH + "?timeout=50").isOk();
  }

  private boolean isGoneFrom(Machine machine) {
    return machine
        .get(PATH + (isKey ? "/shards" : "/exists"))
        .ifOk()
        .filter(
            found -> isKey ? found.findValues("key").isEmpty() : !found.path("exists").asBoolean())
        .isPresent();
  }

  /** Requires that a purge takes the payloads off every volume, and deletes what held the key. */
  void requireErased(Scene scene) {
    for (var deleted : scene.deployment().read("/deleted")) {
      scene.deployment().delete("/deleted/" + deleted.path("id") + "?timeout=50");
    }
    scene.checks().requireErased(text);
    scene.deployment().delete(PATH + "?timeout=50");
  }
}
