package io.sampo.fault.operator;

import com.google.common.collect.Maps;
import io.sampo.harness.Dice;
import io.sampo.harness.Json;
import io.sampo.harness.Patience;
import io.sampo.harness.Request;
import io.sampo.harness.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The steps that restore volumes from copies of different moments.
///
/// 1. The operator copies each *victim's* volume. Writes, changes of the metadata and moves follow
///    each copy.
/// 2. The victims stop, and sometimes the *intact* peers too.
/// 3. The victims get their copies, and the peers start in any order. The metadata change again as
///    soon as a majority runs.
///
/// | May be lost | If |
/// |---|---|
/// | A point | It is newer than the oldest copy, and no intact peer has it in sync. |
/// | A change of the metadata | It is newer than the oldest copy, and most voters are victims. |
/// | A shard that has moved | No intact peer has it in sync, or its move may be lost. Reads must then fail. |
///
/// No shard may be lost if all volumes are restored from copies within [#SUPPORTED_SPREAD].
final class Rollback {
  private static final Duration SUPPORTED_SPREAD = Duration.ofMinutes(1);

  private final Scene scene;
  private final Deployment deployment;
  private final Clients clients;
  private final Dice dice;

  /** In the order of their copies. */
  private final List<Machine> victims;

  private final List<Long> victimIds;
  private final boolean mayLoseMetadata;
  private final boolean keepsMostVoters;
  private final Set<Shard> moved = new HashSet<>();

  /** The collections that this step has asked for, and those of them that must exist. */
  private final List<String> created = new ArrayList<>();

  private final Set<String> required = new TreeSet<>();

  private record Shard(String collection, int id) {}

  private Rollback(Scene scene, int count) {
    this.scene = scene;
    deployment = scene.deployment();
    clients = scene.clients();
    dice = scene.dice();
    victims = dice.shuffled(deployment.machines()).subList(0, count);
    victimIds = victims.stream().map(victim -> victim.id().orElseThrow()).toList();
    var peers = deployment.read("/cluster/overview").path("peers");
    var voters =
        Json.where(peers, "voter", true).map(peer -> peer.path("peer_id").asLong()).toList();
    long rolledBack = voters.stream().filter(victimIds::contains).count();
    mayLoseMetadata = rolledBack > voters.size() / 2;
    keepsMostVoters = voters.size() - rolledBack > voters.size() / 2;
  }

  static void ofOne(Scene scene) {
    new Rollback(scene, 1).run();
  }

  static void ofSome(Scene scene) {
    new Rollback(scene, scene.dice().between(2, scene.deployment().size() - 1)).run();
  }

  static void ofAll(Scene scene) {
    new Rollback(scene, scene.deployment().size()).run();
  }

  private void run() {
    var secret = Secret.store(scene);
    var marks = scene.checks().marks();
    var kept = new BitSet();
    clients.update(ledger -> {
      ledger.settle();
      List.of(Target.values()).forEach(target -> kept.or(ledger.acknowledged(target)));
    });
    var spread = copyVolumes(secret);
    expectLostShards(spread);
    scene.checks().requireSameMetadata();
    stopAndRestore(kept);
    if (mayLoseMetadata) {
      scene.checks().forfeitMetadataExcept(marks);
      required.clear();
    }
    boolean hasKeptMajority = deployment.hasMajority() && keepsMostVoters;
    startInAnyOrder();
    if (hasKeptMajority && scene.checks().bringUpToDate(victims)) {
      // A restored peer may serve stale reads only until it has the current metadata.
      clients.update(PointLedger::settle);
    }
    scene.check();
    requireCollections();
    if (mayLoseMetadata) {
      secret.delete(scene);
    }
    // Their points were never checked, and a shard of theirs must not keep the cluster unhealthy.
    created.forEach(name -> deployment.drop(name));
    scene.recover();
    secret.requireErased(scene);
  }

  /** Returns the time from the first copy to the last. */
  private Duration copyVolumes(Secret secret) {
    int deletion = dice.below(victims.size());
    long from = System.nanoTime();
    long last = from;
    for (int i = 0; i < victims.size(); i++) {
      deployment.note("copy the volume of %s", victims.get(i));
      victims.get(i).takeImage();
      last = System.nanoTime();
      if (i == deletion) {
        secret.delete(scene);
      }
      var own = dice.fork();
      var copied = victims.subList(0, i + 1);
      var changes =
          List.<Runnable>of(this::write, () -> changeMetadata(own), () -> move(own, copied));
      own.shuffled(changes).forEach(Runnable::run);
    }
    return Duration.ofNanos(last - from);
  }

  private void write() {
    for (var target : Target.values()) {
      clients.write(victims.getLast(), target);
    }
  }

  private void changeMetadata(Dice own) {
    var through = own.pick(deployment.machines());
    scene.checks().requireCurrentMetadata(through);
    var name = "between-" + created.size();
    if (own.oneIn(4) || !create(through, name, own.between(1, 2))) {
      return;
    }
    var path = "/collections/" + name;
    var outcome =
        switch (own.below(3)) {
          case 0 -> through.send("PATCH", path, "{'hnsw_config': {'m': 8}}");
          case 1 -> through.put(path + "/index", "{'field_name': 'n', 'field_schema': 'integer'}");
          default -> through.alias(name + "-alias", name);
        };
    deployment.note("change %s: %s", name, outcome);
  }

  /** Asks once for a collection, and returns whether that was acknowledged. */
  private boolean create(Machine through, String name, int replicas) {
    created.add(name);
    var creation = Request.creation(name, "'shard_number': 1, 'replication_factor': " + replicas);
    var outcome = through.send(creation.parameter("timeout", 10));
    deployment.note("create %s through %s: %s", name, through, outcome);
    return outcome.isOk() && required.add(name);
  }

  /** Mostly moves a replica to a volume that is copied already. The next copy may not wait. */
  private void move(Dice own, List<Machine> copied) {
    var collection = own.oneIn(2) ? Target.UNREPLICATED.collection : own.pick(Target.COLLECTIONS);
    var target = own.pick(own.oneIn(3) ? deployment.machines() : copied);
    var layout = Moves.awaitRest(scene, collection);
    var movable = layout.movableTo(target.id().orElseThrow());
    if (movable.isEmpty() || own.oneIn(5)) {
      return;
    }
    var replica = own.pick(movable);
    moved.add(new Shard(collection, replica.shard()));
    Moves.start(scene, collection, replica, target);
    if (!own.oneIn(3)) {
      Moves.awaitRest(scene, collection);
    }
  }

  private void expectLostShards(Duration spread) {
    boolean isSupported =
        victims.size() == deployment.size() && spread.compareTo(SUPPORTED_SPREAD) <= 0;
    var exposed = new TreeSet<String>();
    for (var shard : moved) {
      var layout = Moves.awaitRest(scene, shard.collection());
      if (!isSupported && (mayLoseMetadata || !layout.survivesLossOf(victimIds, shard.id()))) {
        exposed.add(shard.collection());
      }
    }
    deployment.note("the copies span %d s, and may cost %s", spread.toSeconds(), exposed);
    scene.losses().expectLossOf(exposed);
  }

  /** Adds the points of the intact replicas to {@code kept}, and gives up all others. */
  private void stopAndRestore(BitSet kept) {
    var intact = deployment.machines().stream().filter(it -> !victims.contains(it)).toList();
    clients.update(ledger -> {
      intact.forEach(machine -> kept.or(pointsInSyncOn(machine)));
      victims.forEach(scene::kill);
      ledger.retain(kept);
      ledger.beginPartition();
    });
    if (dice.oneIn(3)) {
      intact.forEach(scene::stop);
    }
    deployment.note("restore the volumes of %s", victims);
    victims.forEach(Machine::restoreImage);
  }

  private BitSet pointsInSyncOn(Machine machine) {
    var ids = new BitSet();
    for (var collection : Target.COLLECTIONS) {
      for (var replica : Moves.awaitRest(scene, collection).replicas()) {
        if (machine.hasId(replica.peer())) {
          var path =
              "/collections/%s/shards/%d/points/scroll".formatted(collection, replica.shard());
          deployment
              .through(machine)
              .call("POST", path, "{'limit': 100000, 'with_payload': false}")
              .path("points")
              .forEach(point -> ids.set(point.path("id").asInt()));
        }
      }
    }
    return ids;
  }

  /** Starts the newest copy last more often than chance would, since its history then loses. */
  private void startInAnyOrder() {
    var own = dice.fork();
    var stopped = deployment.machines().stream().filter(it -> !it.isRunning()).toList();
    var order = new ArrayList<>(own.shuffled(stopped));
    if (own.oneIn(2)) {
      order.remove(victims.getLast());
      order.add(victims.getLast());
    }
    boolean isAtOnce = own.oneIn(4);
    for (var machine : order) {
      if (!isAtOnce && deployment.hasMajority()) {
        Patience.SHORT.allows(() ->
            deployment
                .leader()
                .filter(leader -> create(leader, "after-" + created.size(), 1))
                .isPresent());
      }
      deployment.launch(machine);
      if (!isAtOnce) {
        deployment.awaitListening(machine);
      }
    }
    order.forEach(deployment::awaitOutcome);
  }

  private void requireCollections() {
    Breach.SPLIT.ifLasting(() -> {
      var names = Maps.toMap(deployment.serving(), it -> it.peer.collections().orElse(Set.of()));
      return Waits.unless(
          Set.copyOf(names.values()).size() == 1
              && names.values().stream().allMatch(found -> found.containsAll(required)),
          "%s were acknowledged, and the ready peers have %s".formatted(required, names));
    });
  }
}
