package io.sampo.lifetime;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Steps that save a collection, and that go on in a copy of it. */
final class Copies {
  private final Life life;
  private final Set<String> archived = new TreeSet<>();
  private @Nullable Saved saved;

  Copies(Life life) {
    this.life = life;
  }

  void backUp(Dice dice) {
    if (life.shards.movingTenant() != null) {
      life.shards.awaitQuiet();
    }
    var request = Route.CREATE_BACKUP.at().members("collections", List.of(life.collection));
    save(dice, () -> new Saved.Backup(life.client.insist(request).result().path("name").asText()));
    if (dice.oneIn(4) && saved != null && saved.source() instanceof Saved.Backup(var name)) {
      life.insist(Route.VERIFY_BACKUP.at(name)).require(200);
    }
  }

  void snapshot(Dice dice) {
    // The snapshots of several peers fit together only while no shard moves.
    boolean alone = life.servers.count() == 1 && !life.traits.keyed();
    var peers = alone ? Set.of(0) : holders(life.shards.settle());
    var request = Route.CREATE_SNAPSHOT.at(life.collection);
    save(
        dice,
        () -> {
          var names = new TreeMap<Integer, String>();
          for (int peer : peers) {
            names.put(peer, life.client.insist(request.on(peer)).result().path("name").asText());
          }
          return new Saved.Snapshots(names);
        });
  }

  /** Returns peers that together have all shards. */
  private Set<Integer> holders(Layout layout) {
    var peers = new TreeSet<Integer>();
    for (var shard : layout.byShard().values()) {
      var own = shard.stream().map(replica -> life.servers.numberOf(replica.peer())).toList();
      if (own.stream().noneMatch(peers::contains)) {
        peers.add(own.getFirst());
      }
    }
    return peers;
  }

  void markMoment(Dice dice) {
    life.shards.settle();
    if (!life.model.setting(Setting.CHANGES).path("archive").asBoolean()) {
      var changes = Json.object("retain_sec", 3_600, "archive", true);
      DefinitionSteps.patch(life, dice, Map.of(Setting.CHANGES, changes));
    }
    archived.add(life.collection);
    life.overlaps = false;
    save(dice, () -> new Saved.Moment(Moments.mark(life)));
  }

  private void save(Dice dice, Supplier<Saved.Source> action) {
    discard();
    life.checkPoints(); // notes the bits that a copy must have
    var shards = life.shards.mayBeResharding() ? null : life.shards.counts();
    var pending = Waits.start(action);
    var states = statesDuring(dice, pending);
    saved = new Saved(Waits.join(pending), life.collection, states, shards);
  }

  private List<Model> statesDuring(Dice dice, CompletableFuture<?> pending) {
    return life.overlaps
        ? life.writer.writeMeanwhile(dice, pending, life.model.vectors.keySet())
        : List.of(life.model);
  }

  /**
   * Restores what was saved last: over the collection if that is possible, or else as a new one.
   */
  void restore(Dice dice) {
    var from = saved;
    if (from == null) {
      return;
    }
    boolean overwrites = !dice.oneIn(4);
    var present = life.shards.settle().shardCounts();
    overwrites &= from.fits(life.model, present);
    var target =
        switch (from.source()) {
          case Saved.Backup _ -> from.collection();
          case Saved.Snapshots _ -> overwrites ? life.collection : life.newName();
          case Saved.Moment _ -> life.newName();
        };
    var requests = requests(from, target, dice.oneIn(2));
    if (overwrites && target.equals(life.collection)) {
      requests.forEach(request -> Restores.run(life, target, request));
      life.writer.forgetKeys();
      life.check(from.states().stream().map(s -> life.model.with(m -> m.restore(s))).toList());
      return;
    }
    if (target.equals(life.collection)) {
      abandon();
    }
    var pending = Waits.start(() -> Restores.runAll(life, target, requests));
    var states =
        life.overlaps && requests.size() == 1
            ? Restores.writeMeanwhile(life, dice, target, from.states(), pending)
            : from.states();
    Waits.join(pending);
    goOnIn(target, states, from.shards());
    if (from.source() instanceof Saved.Backup) {
      life.writer.forgetKeys();
    }
  }

  private List<Request> requests(Saved from, String target, boolean uploads) {
    return switch (from.source()) {
      case Saved.Backup(var name) -> List.of(Route.RESTORE_BACKUP.at(name));
      case Saved.Moment(var time) ->
          List.of(
              Route.RESTORE_MOMENT
                  .at()
                  .members("collection", from.collection(), "at", time.toString(), "as", target));
      case Saved.Snapshots(var names) -> {
        var requests = new ArrayList<Request>();
        names.forEach(
            (peer, name) -> {
              var file = snapshots(peer, from.collection()).resolve(name);
              var recovery =
                  Json.object("location", file.toUri().toString(), "priority", "snapshot");
              var upload = Route.UPLOAD_SNAPSHOT.at(target).parameter("priority", "snapshot");
              requests.add(
                  (uploads
                          ? upload.uploading(file)
                          : Route.RECOVER_SNAPSHOT.at(target).body(recovery))
                      .on(peer));
            });
        yield requests;
      }
    };
  }

  private Path snapshots(int peer, String collection) {
    return life.servers.folder(peer).resolve("snapshots").resolve(collection);
  }

  /** Takes a snapshot of each shard, writes, and undoes that by restoring them. */
  void rollBackShards(Dice dice) {
    var name = life.collection;
    var restores = new ArrayList<Request>();
    var deletions = new ArrayList<Request>();
    for (var shard : life.shards.settle().byShard().values()) {
      int id = shard.getFirst().shard();
      int peer = life.servers.numberOf(dice.pick(shard).peer());
      var created = life.insist(Route.CREATE_SHARD_SNAPSHOT.at(name, id).on(peer));
      var snapshot = created.result().path("name").asText();
      var file = snapshots(peer, name).resolve("shards/" + id).resolve(snapshot);
      var upload = Route.UPLOAD_SHARD_SNAPSHOT.at(name, id).parameter("priority", "snapshot");
      var recovery = Json.object("location", snapshot, "priority", "snapshot");
      restores.add(
          (dice.oneIn(2)
                  ? upload.uploading(file)
                  : Route.RECOVER_SHARD_SNAPSHOT.at(name, id).body(recovery))
              .on(peer));
      deletions.add(Route.DELETE_SHARD_SNAPSHOT.at(name, id, snapshot).on(peer));
    }
    life.checkPoints();
    var before = life.model;
    life.writer.write(dice, Route.BATCH);
    Restores.runAll(life, name, restores);
    life.writer.forgetKeys();
    life.check(List.of(before));
    deletions.forEach(request -> life.ensure(request, () -> true));
  }

  void fork(Dice dice) {
    var shards = life.shards.settle().shardCounts();
    var target = life.newName();
    var request = forkAs(target);
    var pending = Waits.start(() -> Restores.runAll(life, target, List.of(request)));
    var states = statesDuring(dice, pending);
    Waits.join(pending);
    life.checkPoints();
    goOnIn(target, states, shards);
  }

  /** Starts a fork and aborts it. Either it has finished by then, or nothing of it remains. */
  void abortFork(Dice dice) {
    var shards = life.shards.settle().shardCounts();
    var target = life.newName();
    var request = forkAs(target);
    var pending = Waits.start(() -> life.client.attempt(request));
    Waits.pause(Duration.ofMillis(dice.below(20)));
    while (life.client.insist(Route.ABORT_RESTORE.at(target)).require(200, 404).status() == 404
        && !pending.isDone()) {
      Waits.pause(Duration.ofMillis(20));
    }
    Waits.join(pending);
    Restores.awaitEnd(life, target);
    if (life.exists(target)) {
      goOnIn(target, List.of(life.model), shards);
    }
  }

  private Request forkAs(String target) {
    var metadata = Json.object("sampo_fork_of", life.collection);
    return Route.CREATE_COLLECTION.at(target).patient().members("metadata", metadata);
  }

  void exportAndLoad(Dice dice) {
    life.shards.settle();
    life.checkPoints();
    var target = life.newName();
    var file = target + dice.pick(List.of(".parquet", ".jsonl", ".jsonl.gz"));
    Commands.run(life, "export", life.collection, file);
    Commands.run(life, "load", file, "--collection", target);
    var loaded =
        life.model.with(
            model -> {
              model.settings.keySet().removeIf(path -> path.startsWith("metadata/sampo_"));
              model.expired.clear();
              // A file holds what reads return, and a load writes that as any client does.
              model.points.replaceAll(
                  (_, point) -> point.editVectors(all -> all.replaceAll((_, v) -> v.rewritten())));
            });
    goOnIn(target, List.of(loaded), null);
  }

  /** Makes a copy the life's collection, checks it, and deletes the former one. */
  private void goOnIn(String target, List<Model> states, @Nullable Map<String, Integer> shards) {
    var former = life.collection;
    life.collection = target;
    life.model = states.getLast();
    life.shards.forget();
    life.writer.freeKeys();
    if (life.alias != null) {
      AccessSteps.pointAlias(life, life.alias);
    }
    life.check(states);
    if (shards != null) {
      Violation.requireEqual("a copy has other shards", life.shards.counts(), shards);
    }
    if (!former.equals(target)) {
      life.delete(former);
    }
    life.shards.awaitQuiet();
  }

  /** Deletes the life's collection, whatever it is doing. */
  void abandon() {
    life.delete(life.collection);
    life.shards.forget();
    life.alias = null;
  }

  /** Deletes all that the life has created. */
  void cleanUp() {
    discard();
    abandon();
    for (var name : archived) {
      life.client.insist(Route.DELETE_ARCHIVE.at(name));
    }
  }

  private void discard() {
    var old = saved;
    saved = null;
    if (old != null && old.source() instanceof Saved.Backup(var name)) {
      life.ensure(Route.DELETE_BACKUP.at(name), () -> true);
    }
    if (old != null && old.source() instanceof Saved.Snapshots(var names)) {
      names.forEach(
          (peer, name) ->
              // The API reaches a snapshot only while its collection exists.
              life.insist(Route.DELETE_SNAPSHOT.at(old.collection(), name).on(peer))
                  .require(200, 404));
    }
  }
}
