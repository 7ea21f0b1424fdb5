package io.sampo.fault.operator;

import io.sampo.fault.operator.Violation.Kind;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A collection or shard key with a replica on every peer, whose payloads have a text that occurs
 * nowhere else. Once it is deleted, no volume may have that text.
 */
record Secret(String text, boolean isKey) {
  private static final String PATH = "/collections/secret";
  private static final String KEY = "\"shard_key\": \"former\"";
  private static final int POINTS = 40;

  /** Stores the payloads, and requires that a search of each volume finds them. */
  static Secret store(Scene scene) {
    var dice = scene.dice().fork();
    var secret = new Secret("card-%016x".formatted(dice.seed()), dice.oneIn(2));
    scene.journal().note("store %s", secret);
    secret.create(scene.deployment(), dice.oneIn(2));
    for (var machine : scene.deployment().machines()) {
      Patience.LONG.require(
          Kind.LOST,
          "no file of %s has the payloads of %s".formatted(machine, secret),
          () -> !machine.volume().filesWith(secret.text).isEmpty());
    }
    return secret;
  }

  private void create(Deployment deployment, boolean isIndexed) {
    var replicas = "\"replication_factor\": " + deployment.size();
    deployment.call(
        "PUT",
        PATH + "?timeout=50",
        "{\"vectors\": {\"size\": 2, \"distance\": \"Dot\"}, \"shard_number\": 2, %s%s}"
            .formatted(replicas, isKey ? ", \"sharding_method\": \"custom\"" : ""));
    if (isKey) {
      deployment.call("PUT", PATH + "/shards?timeout=50", "{%s, %s}".formatted(KEY, replicas));
    }
    if (isIndexed) {
      deployment.call(
          "PUT",
          PATH + "/index?wait=true",
          "{\"field_name\": \"card\", \"field_schema\": \"keyword\"}");
    }
    var payload = "\"payload\": {\"card\": \"%s\"}".formatted(text);
    var points =
        IntStream.range(0, POINTS)
            .mapToObj(id -> "{\"id\": %d, \"vector\": [1, 2], %s}".formatted(id, payload))
            .collect(Collectors.joining(", "));
    deployment.call(
        "PUT",
        PATH + "/points?wait=true",
        "{%s\"points\": [%s]}".formatted(isKey ? KEY + ", " : "", points));
  }

  /** Deletes the key or the collection, unless it is gone already. */
  void delete(Scene scene) {
    scene.journal().note("delete %s", this);
    Patience.LONG.require(
        Kind.STUCK,
        this + " cannot be deleted",
        () ->
            scene.deployment().serving().stream()
                .anyMatch(machine -> isGoneFrom(machine) || deleteThrough(machine)));
  }

  private boolean deleteThrough(Machine machine) {
    return isKey
        ? machine.send("POST", PATH + "/shards/delete?timeout=50", "{" + KEY + "}").isOk()
        : machine.send("DELETE", PATH + "?timeout=50", "").isOk();
  }

  private boolean isGoneFrom(Machine machine) {
    return machine
        .ask("GET", PATH + (isKey ? "/shards" : "/exists"), "")
        .filter(
            found -> isKey ? found.findValues("key").isEmpty() : !found.path("exists").asBoolean())
        .isPresent();
  }

  /** Requires that a purge takes the payloads off every volume, and deletes what held the key. */
  void requireErased(Scene scene) {
    for (var deleted : scene.deployment().call("GET", "/deleted", "")) {
      scene.deployment().call("DELETE", "/deleted/" + deleted.path("id") + "?timeout=50", "");
    }
    scene.checks().requireErased(text);
    scene.deployment().call("DELETE", PATH + "?timeout=50", "");
  }
}
