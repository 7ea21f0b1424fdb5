package io.sampo.lifetime;

import com.fasterxml.jackson.databind.JsonNode;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Layout;
import io.sampo.harness.Request;
import io.sampo.harness.Response;
import io.sampo.harness.Violation;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Steps that save a collection in a backup, in snapshots or in its archive, and restore it. */
final class Saves {
  /** Keeps the next write out of a moment's millisecond. */
  static final Duration MOMENT_MARGIN = Duration.ofMillis(5);

  /** Where a state is kept. */
  private sealed interface Source {}

  private record Backup(String name) implements Source {}

  /** The names of snapshots that together have all shards, by the peers that have them. */
  private record Snapshots(Map<Integer, String> names) implements Source {}

  private record Moment(Instant time) implements Source {}

  private record Saved(Source source, Original original, int generation) {}

  private final Life life;
  private final Set<String> archived = new TreeSet<>();
  private @Nullable Saved saved;

  Saves(Life life) {
    this.life = life;
  }

  void backUp(Dice dice) {
    if (life.shards.movingTenant() != null) {
      life.shards.awaitQuiet();
    }
    var request = Route.CREATE_BACKUP.at().members("collections", List.of(life.collection));
    var source = save(dice, () -> new Backup(nameOf(life.client.insist(request))));
    if (dice.oneIn(4) && source instanceof Backup(var name)) {
      life.insist(Route.VERIFY_BACKUP.at(name)).require(200);
    }
  }

  /** Takes snapshots on the listener, on all normal peers, or on enough of them. */
  void snapshot(Dice dice) {
    // The snapshots of several peers fit together only while no shard moves.
    if (life.servers.count() == 1 && life.shards.movingTenant() == null) {
      snapshot(dice, Set.of(0));
      return;
    }
    var layout = life.shards.awaitQuiet();
    if (life.servers.listenerId().isPresent() && dice.oneIn(2)) {
      snapshot(dice, Set.of(life.servers.count()));
    } else {
      snapshot(dice, dice.oneIn(2) ? holders(layout) : normalPeers());
    }
  }

  private void snapshot(Dice dice, Set<Integer> peers) {
    int epoch = life.recoveredEpoch();
    save(
        dice,
        () -> {
          var names = new TreeMap<Integer, String>();
          peers.forEach(peer -> names.put(peer, nameOf(wholeSnapshot(peer, epoch))));
          return new Snapshots(names);
        });
  }

  /**
   * Only an outage excuses a snapshot that fails or lacks a shard, until its peer has recovered.
   */
  private Response wholeSnapshot(int peer, int epoch) {
    var request = Route.CREATE_SNAPSHOT.at(life.collection).on(peer);

    return Waits.until(
        "a snapshot has all shards of its peer",
        () -> life.client.insist(request),
        response -> {
          if (response.status() == 200 && !response.result().has("omitted_shards")) {
            return Optional.empty();
          }
          Violation.require(
              life.outages.happenedSince(epoch), "a snapshot lacks a shard", "%s", response.text());
          return Optional.of(response.require(200, 503).text());
        });
  }

  private Set<Integer> normalPeers() {
    return IntStream.range(0, life.servers.count()).boxed().collect(Collectors.toSet());
  }

  /** Goes on in a copy that is restored from the listener's snapshot. */
  void restoreFromListener(Dice dice) {
    life.shards.awaitQuiet();
    snapshot(dice, Set.of(life.servers.count()));
    restore(dice, false);
  }

  /** Restores all peers' snapshots as a copy with other shard ids, and again after more writes. */
  void restoreRenumbered(Dice dice) {
    life.shards.settle();
    var key = life.shards.createSpreadKey(dice);
    life.writer.upsertSome(dice, key);
    life.shards.awaitQuiet();
    snapshot(dice, normalPeers());
    restore(dice, false);
    life.writer.fill(dice, key);
    restore(dice, true);
  }

  /** Returns peers that together have all shards that serve requests. */
  private Set<Integer> holders(Layout layout) {
    var peers = new TreeSet<Integer>();
    for (var shard : layout.byShard().values()) {
      var own = shard.stream().map(replica -> life.servers.numberOf(replica.peer())).toList();
      if (shard.getFirst().isActive() && own.stream().noneMatch(peers::contains)) {
        peers.add(own.getFirst());
      }
    }
    return peers;
  }

  void markMoment(Dice dice) {
    life.shards.awaitQuiet();
    if (!life.model.setting(Setting.CHANGES).path("archive").asBoolean()) {
      var changes = Json.object("retain_sec", 3_600, "archive", true);
      DefinitionSteps.patch(life, dice, Map.of(Setting.CHANGES, changes));
    }
    archived.add(life.collection);
    save(dice, () -> new Moment(mark()));
  }

  /** Returns a restorable moment at which the collection was as it is now. */
  private Instant mark() {
    while (true) {
      Waits.pause(MOMENT_MARGIN);
      var earliest = Instant.now();
      // A change of settings counts from when the archiving peer has learned of it.
      awaitRange(earliest);
      var moment = Instant.ofEpochMilli(System.currentTimeMillis());
      if (!awaitRange(moment).isAfter(moment)) {
        Waits.pause(MOMENT_MARGIN);
        return moment;
      }
    }
  }

  /** Waits for a range that reaches beyond the moment, and returns its start. */
  private Instant awaitRange(Instant moment) {
    return Waits.until(
            "the archive has a moment",
            () ->
                ranges()
                    .filter(range -> Instant.parse(range.path("to").asText()).isAfter(moment))
                    .map(range -> Instant.parse(range.path("from").asText()))
                    .min(Comparator.naturalOrder()),
            start -> Waits.unless(start.isPresent(), ranges().toList() + " lacks " + moment))
        .orElseThrow();
  }

  private Stream<JsonNode> ranges() {
    var all = life.servers.archives.get(() -> life.client.read(Route.ARCHIVES.at()).result());
    return Json.where(all, "collection", life.collection)
        .filter(archive -> archive.path("active").asBoolean())
        .flatMap(archive -> archive.path("ranges").valueStream());
  }

  private Source save(Dice dice, Supplier<Source> action) {
    discard();
    var source = new AtomicReference<Source>();
    var original = Original.of(life, dice, () -> Waits.start(action).thenAccept(source::set));
    saved = new Saved(Objects.requireNonNull(source.get()), original, life.generation);
    return saved.source();
  }

  /** Restores the last save: over the collection if that is possible, or else as a new one. */
  void restore(Dice dice) {
    restore(dice, !dice.oneIn(4));
  }

  private void restore(Dice dice, boolean mayOverwrite) {
    if (saved == null) {
      return;
    }
    var source = saved.source();
    var original = saved.original();
    life.shards.awaitQuiet();
    boolean overwrites = mayOverwrite && original.fits(life, saved.generation() == life.generation);
    var target =
        switch (source) {
          case Backup _ -> original.collection();
          case Snapshots _ -> overwrites ? life.collection : life.newName();
          case Moment _ -> life.newName();
        };
    var requests = dice.shuffled(requests(source, original.collection(), target, dice.oneIn(2)));
    if (overwrites && target.equals(life.collection)) {
      Restores.runAll(life, target, requests);
      life.check(original.states().stream().map(s -> life.model.with(m -> m.restore(s))).toList());
      life.writer.forgetKeys();
      return;
    }
    if (target.equals(life.collection)) {
      life.abandon();
    }
    var pending = Waits.start(() -> Restores.runAll(life, target, requests));
    if (life.overlaps && requests.size() == 1) {
      original =
          original.with(Restores.writeMeanwhile(life, dice, target, original.states(), pending));
    }
    Waits.join(pending);
    Copies.goOnIn(life, target, original);
    if (source instanceof Backup) {
      life.writer.forgetKeys();
    }
  }

  private List<Request> requests(Source source, String from, String target, boolean uploads) {
    return switch (source) {
      case Backup(var name) -> List.of(Route.RESTORE_BACKUP.at(name));
      case Moment(var time) ->
          List.of(
              Route.RESTORE_MOMENT.at().members("collection", from, "at", "" + time, "as", target));
      case Snapshots(var names) -> {
        var request = (uploads ? Route.UPLOAD_SNAPSHOT : Route.RECOVER_SNAPSHOT).at(target);
        yield names.entrySet().stream()
            .map(one -> from(request.on(one.getKey()), from + "/" + one.getValue(), uploads))
            .toList();
      }
    };
  }

  /** Lets a request restore a snapshot at a path in its peer's directory of snapshots. */
  private Request from(Request request, String path, boolean uploads) {
    var file = life.servers.peer(request.peer()).process().snapshots().resolve(path);
    return uploads
        ? request.parameter("priority", "snapshot").uploading(file)
        : request.members("location", file.toUri().toString(), "priority", "snapshot");
  }

  /** Takes a snapshot of each shard, writes, and undoes that by restoring them. */
  void rollBackShards(Dice dice) {
    var name = life.collection;
    var restores = new ArrayList<Request>();
    var deletions = new ArrayList<Request>();
    for (var shard : life.shards.settle().byShard().values()) {
      int id = shard.getFirst().shard();
      int peer = life.servers.numberOf(dice.pick(shard).peer());
      var snapshot = nameOf(life.insist(Route.CREATE_SHARD_SNAPSHOT.at(name, id).on(peer)));
      boolean uploads = dice.oneIn(2);
      var route = uploads ? Route.UPLOAD_SHARD_SNAPSHOT : Route.RECOVER_SHARD_SNAPSHOT;
      restores.add(
          from(route.at(name, id).on(peer), name + "/shards/" + id + "/" + snapshot, uploads));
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

  private static String nameOf(Response created) {
    return created.result().path("name").asText();
  }

  /** Deletes the last save, unless it is a moment. */
  void discard() {
    if (saved != null && saved.source() instanceof Backup(var name)) {
      // A backup is not found while the peer that stores it is down.
      life.insist(Route.DELETE_BACKUP.at(name)).require(200, 404);
    }
    if (saved != null && saved.source() instanceof Snapshots(var names)) {
      var collection = saved.original().collection();
      // The API reaches a snapshot only while its collection exists.
      names.forEach((peer, name) ->
          life.insist(Route.DELETE_SNAPSHOT.at(collection, name).on(peer)).require(200, 404));
    }
    saved = null;
  }

  /** Deletes the archives of collections that are gone, which would slow the other lives down. */
  void deleteArchives() {
    archived.forEach(name -> life.client.insist(Route.DELETE_ARCHIVE.at(name)));
  }
}
