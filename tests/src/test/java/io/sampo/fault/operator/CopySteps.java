package io.sampo.fault.operator;

import io.sampo.harness.Json;
import io.sampo.harness.Layout;
import java.net.URI;
import java.util.List;
import java.util.function.Predicate;

/** The steps about where copies are kept. Each works on a collection of its own, and deletes it. */
final class CopySteps {
  static final String NAME = "copies";
  static final String PATH = "/collections/" + NAME;
  private static final String KEY = "'shard_key': 'site'";
  private static final int POINTS = 60;

  private CopySteps() {}

  /**
   * Adds a listener to a new or an existing collection, mostly reshards while it may be down,
   * restores from its snapshot, and drains it.
   */
  static void listen(Scene scene) {
    var deployment = scene.deployment();
    boolean isExisting = scene.dice().oneIn(2);
    int shards = scene.dice().oneIn(3) ? 1 : 3;
    if (isExisting) {
      createWithKey(scene, "'shards_number': 1");
    }
    var listener = addListener(scene);
    long id = listener.id().orElseThrow();
    if (isExisting) {
      var source = deployment.layout(NAME).replicas().getFirst();
      deployment.send(Layout.command(NAME, "replicate_shard", source.to(id)));
    } else {
      createWithKey(scene, "'shards_number': 1");
    }
    awaitListenerReplicas(scene, id, 1);
    boolean isDown = scene.dice().oneIn(2);
    if (isDown) {
      scene.stop(listener);
    }
    fill(scene, 0);
    if (shards > 1) {
      reshard(scene, shards);
    }
    if (isDown) {
      scene.start(listener);
    }
    awaitListenerReplicas(scene, id, shards);
    restore(scene, takeSnapshots(scene, List.of(listener)));
    deployment.delete(PATH);
    MemberSteps.drain(scene, listener);
  }

  static Machine addListener(Scene scene) {
    var deployment = scene.deployment();
    var normal = scene.anyMachine();
    var listener = deployment.add();
    listener.peer.set("storage.node_type", "Listener");
    listener.bootstrapFrom(normal);
    scene.start(listener);
    Breach.STUCK.unlessEventually(
        listener + " does not become a listener",
        () ->
            listener.serves()
                && listener.view().isPresent()
                && deployment
                    .through(normal)
                    .read("/cluster/overview")
                    .findValuesAsText("listener")
                    .contains("true"));
    return listener;
  }

  static void awaitListenerReplicas(Scene scene, long peer, int shards) {
    awaitLayout(
        scene,
        Breach.LOST,
        "the listener lacks some of %d shards".formatted(shards),
        layout ->
            layout.on(peer).stream().filter(replica -> replica.state().equals("Listener")).count()
                == shards);
  }

  /** Places a shard key on one peer, and reshards and balances it. */
  static void placeKey(Scene scene) {
    var deployment = scene.deployment();
    long id = scene.anyMachine().id().orElseThrow();
    createWithKey(scene, "'shards_number': 3, 'placement': [%d]".formatted(id));
    fill(scene, 0);
    scene.restart(scene.anyMachine());
    reshard(scene, 5);
    var plan = deployment.read("/cluster/plan");
    var layout = deployment.layout(NAME);
    boolean stays =
        layout.on(id).equals(layout.replicas())
            && !plan.findValuesAsText("collection").contains(NAME);
    Breach.MISPLACED.unless(stays, "the key was placed on %d: %s, %s", id, layout, plan);
    requireAllPoints(scene);
    deployment.delete(PATH);
  }

  /** Restores a shard key that is spread over all peers from their snapshots. */
  static void restoreSnapshots(Scene scene) {
    createWithKey(scene, "'shards_number': " + scene.deployment().size());
    fill(scene, 0);
    restore(scene, takeSnapshots(scene, scene.dice().shuffled(scene.deployment().machines())));
    scene.deployment().delete(PATH);
  }

  /** Drops a key first, so that a restored copy of the collection has other shard ids. */
  static void createWithKey(Scene scene, String settings) {
    var deployment = scene.deployment();
    deployment.create(NAME, "'sharding_method': 'custom'");
    deployment.call("PUT", PATH + "/shards?timeout=50", "{'shard_key': 0, 'shards_number': 1}");
    deployment.call("POST", PATH + "/shards/delete?timeout=50", "{'shard_key': 0}");
    deployment.call("PUT", PATH + "/shards?timeout=50", "{%s, %s}".formatted(KEY, settings));
  }

  static void fill(Scene scene, int firstId) {
    var points = Json.array(firstId, firstId + POINTS, "{'id': %d, 'vector': [1, 2]}"::formatted);
    scene.deployment().put(PATH + "/points?wait=true", "{%s, 'points': %s}".formatted(KEY, points));
  }

  private static void reshard(Scene scene, int shards) {
    var start = "{'start_resharding': {%s, 'shard_number': %d}}".formatted(KEY, shards);
    Predicate<Layout> hasStarted = layout -> layout.isChanging() || layout.shards() == shards;
    Breach.STUCK.unlessEventually(
        "the resharding does not start",
        () ->
            scene.deployment().serving().stream()
                .anyMatch(machine ->
                    Layout.read(machine, NAME).filter(hasStarted).isPresent()
                        || machine.post(Layout.path(NAME), start).isOk()));
    awaitLayout(
        scene,
        Breach.STUCK,
        "the resharding does not end",
        layout -> !layout.isChanging() && layout.shards() == shards);
  }

  static List<URI> takeSnapshots(Scene scene, List<Machine> sources) {
    var deployment = scene.deployment();
    return sources.stream()
        .map(source ->
            deployment.through(source).call("POST", PATH + "/snapshots", "").path("name").asText())
        .map(name -> deployment.snapshots().resolve(NAME).resolve(name).toUri())
        .toList();
  }

  /** Restores the snapshots into a new collection, and then again over later points. */
  static void restore(Scene scene, List<URI> locations) {
    var deployment = scene.deployment();
    deployment.delete(PATH);
    for (int pass = 0; pass < 2; pass++) {
      if (pass > 0) {
        fill(scene, POINTS);
      }
      for (var location : scene.dice().shuffled(locations)) {
        var body = "{'location': '%s', 'priority': 'snapshot'}".formatted(location);
        deployment.through(scene.anyMachine()).put(PATH + "/snapshots/recover", body);
      }
      requireAllPoints(scene);
    }
  }

  static void requireAllPoints(Scene scene) {
    int count = scene.deployment().count(PATH);
    Breach.LOST.unless(count == POINTS, "%s has %d points instead of %d", NAME, count, POINTS);
  }

  static void awaitLayout(Scene scene, Breach kind, String otherwise, Predicate<Layout> condition) {
    kind.ifLasting(() ->
        Deployment.first(scene.deployment().serving(), it -> it.layoutUnless(NAME, condition))
            .map(layout -> otherwise + ": " + layout));
  }
}
