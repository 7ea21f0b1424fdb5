package io.sampo.lifetime;

import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.List;

/** Steps that copy a collection, and go on in the copy. */
final class Copies {
  private static final Duration ABORT_PAUSE = Duration.ofMillis(20);

  private Copies() {}

  static void fork(Life life, Dice dice) {
    life.shards.awaitQuiet();
    var target = life.newName();
    var requests = List.of(forkAs(life, target));
    var original =
        Original.of(life, dice, () -> Waits.start(() -> Restores.runAll(life, target, requests)));
    life.checkPoints();
    goOnIn(life, target, original);
  }

  /** Starts a fork and aborts it. Either it has finished by then, or nothing of it remains. */
  static void abortFork(Life life, Dice dice) {
    life.shards.awaitQuiet();
    var target = life.newName();
    var request = forkAs(life, target);
    var original =
        Original.of(life, dice, () -> Waits.start(() -> forkAndAbort(life, request, target)));
    Restores.awaitEnd(life, target);
    if (life.exists(target)) {
      goOnIn(life, target, original);
    }
  }

  private static Response forkAndAbort(Life life, Request request, String target) {
    var pending = Waits.start(() -> life.client.attempt(request));
    var abort = Route.ABORT_RESTORE.at(target);
    while (life.client.insist(abort).require(200, 404).status() == 404 && !pending.isDone()) {
      Waits.pause(ABORT_PAUSE);
    }
    return Waits.join(pending);
  }

  private static Request forkAs(Life life, String target) {
    var metadata = Json.object("sampo_fork_of", life.collection);
    return Route.CREATE_COLLECTION.at(target).patient().members("metadata", metadata);
  }

  /** Deletes the collection, and restores it under its own name or a new one. */
  static void undelete(Life life, Dice dice) {
    life.shards.settle();
    life.checkPoints();
    var original =
        new Original(
            life.collection,
            List.of(life.model),
            life.shards.counts(),
            life.shards.waitingTenant());
    var target = dice.oneIn(2) ? life.collection : life.newName();
    life.delete(life.collection);
    long deletion = lastDeletion(life, "");
    Restores.run(
        life, target, Route.RESTORE_DELETED.at(deletion).parameter("as", target).patient());
    life.client.insist(Route.PURGE_DELETED.at(deletion)).require(200);
    goOnIn(life, target, original);
  }

  /** Deletes a shard key and restores it, which leaves the model as it was. */
  static void undropKey(Life life, Dice dice) {
    life.shards.settle();
    for (var key : dice.some(life.model.keys, 1)) {
      var drop =
          Route.DELETE_KEY.at(life.collection).patient().members("shard_key", Keys.json(key));
      life.ensure(drop, () -> !life.shards.keys().contains(key));
      Restores.run(
          life, life.collection, Route.RESTORE_DELETED.at(lastDeletion(life, key)).patient());
      life.writer.forgetKeysOf(key);
      life.shards.awaitQuiet();
    }
  }

  private static long lastDeletion(Life life, String key) {
    var all = life.client.read(Route.DELETED.at()).result();
    return Json.where(all, "collection", life.collection)
        .filter(one -> one.path("shard_key").asText().equals(key))
        .findFirst()
        .orElseThrow(() -> new Violation("a deletion cannot be undone", all.toString()))
        .path("id")
        .asLong();
  }

  static void exportAndLoad(Life life, Dice dice) {
    life.shards.settle();
    life.checkPoints();
    var target = life.newName();
    var file = target + dice.pick(List.of(".parquet", ".jsonl", ".jsonl.gz"));
    life.runCommand("export", life.collection, file);
    life.runCommand("load", file, "--collection", target);
    var loaded =
        life.model.with(model -> {
          model.settings.keySet().removeIf(path -> path.startsWith("metadata/sampo_"));
          model.expired.clear();
        });
    goOnIn(life, target, new Original(life.collection, List.of(loaded), null, null));
  }

  /** Makes a copy the life's collection, checks it, and deletes the former one. */
  static void goOnIn(Life life, String copy, Original original) {
    var former = life.collection;
    life.collection = copy;
    life.generation++;
    life.model = original.states().getLast();
    life.shards.reset(original.waitingTenant());
    life.writer.freeKeys();
    if (life.alias != null) {
      AccessSteps.pointAlias(life, life.alias);
    }
    life.check(original.states());
    if (original.shards() != null) {
      Violation.requireEqual("a copy has other shards", life.shards.counts(), original.shards());
    }
    if (!former.equals(copy)) {
      life.delete(former);
    }
    life.shards.awaitQuiet();
  }
}
