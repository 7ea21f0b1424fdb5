package io.sampo.node.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * Makes the changes on a new site while it records the syncs, and then starts the site from what
 * each cut would have left. An acknowledged change must be there, and one in progress whole or not
 * at all.
 */
record PowerCutRound(PowerCut.Layout layout, List<PowerCut> combinations) implements Round {
  /** How many moments within a change are drawn. Those of a first start are all tried. */
  private static final int MOMENTS_PER_CHANGE = 3;

  /** What a cut leaves, and the views of the site that may follow. */
  private record Outcome(PowerCut cut, SyncRecorder.Image image, List<Map<String, String>> views) {}

  @Override
  public void run(Path folder, Context context) throws IOException {
    var live = Files.createDirectories(folder.resolve("live"));
    var site =
        switch (layout) {
          case SINGLE -> Site.standalone(live);
          case SOLE_PEER -> Site.cluster(live, 1);
          case THREE_PEERS -> Site.cluster(live, 3);
        };
    var failed = new HashSet<PowerCut>();
    int number = 0;
    for (var outcome : record(site, context.seed())) {
      if (!failed.contains(outcome.cut)) {
        var copy = folder.resolve("cut-" + number++);
        outcome.image.write(copy);
        try (var restarted = site.at(copy)) {
          check(restarted, outcome);
        } catch (RuntimeException e) {
          failed.add(outcome.cut);
          outcome.image.write(Path.of(copy + "-image"));
          context.fail(List.of(outcome.cut), "from " + copy + "-image", e);
        }
      }
    }
  }

  private List<Outcome> record(Site site, long seed) throws IOException {
    var outcomes = new ArrayList<Outcome>();
    try (site;
        var recorder = site.recordSyncs()) {
      recorder.keepCuts(moments(PowerCut.Change.FIRST_START) > 0);
      site.start();
      var client = new Client(site, 0);
      var before = settledView(client);
      var backup = "";
      for (var change :
          EnumSet.range(PowerCut.Change.FIRST_START, combinations.getLast().change())) {
        recorder.keepCuts(moments(change) > 0);
        var route = change.route.replace("$backup", backup);
        if (route.contains("$deletion")) {
          route = route.replace("$deletion", client.call("GET /deleted", "").at("/0/id").asText());
        }
        backup = client.call(route, withPeers(client, change.body)).path("name").asText(backup);
        var acknowledged = recorder.cut();
        var earlier = recorder.takeEarlierCuts();
        var after = settledView(client);
        earlier.addAll(recorder.takeEarlierCuts());
        var cut = new PowerCut(layout, change);
        if (combinations.contains(cut)) {
          var either = List.of(before, after);
          draw(acknowledged, layout == PowerCut.Layout.THREE_PEERS ? 1 : 2, cut.random(seed))
              .forEach(image -> outcomes.add(new Outcome(cut, image, List.of(after))));
          draw(earlier, moments(change), cut.random(seed))
              .forEach(image -> outcomes.add(new Outcome(cut, image, either)));
        }
        before = after;
      }
    }
    return outcomes;
  }

  private int moments(PowerCut.Change change) {
    if (!combinations.contains(new PowerCut(layout, change))) {
      return 0;
    }
    boolean isStart = change == PowerCut.Change.FIRST_START;
    if (layout == PowerCut.Layout.THREE_PEERS) {
      return isStart ? MOMENTS_PER_CHANGE : 0;
    }
    return isStart ? Integer.MAX_VALUE : MOMENTS_PER_CHANGE;
  }

  private static <T> Stream<T> draw(Set<T> from, int count, Random random) {
    var all = new ArrayList<>(from);
    Collections.shuffle(all, random);
    return all.stream().limit(count);
  }

  private void check(Site site, Outcome outcome) {
    var change = outcome.cut.change();
    if (layout == PowerCut.Layout.SOLE_PEER) {
      site.start(0, change != PowerCut.Change.FIRST_START);
    }
    site.start();
    for (int peer : site.peers()) {
      Patience.retry(() -> {
        var view = view(new Client(site, peer));
        var expected = outcome.views.getLast();
        Violation.unless(
            outcome.views.contains(view),
            "peer %d has %s instead of %s",
            peer,
            difference(view, expected),
            difference(expected, view));
      });
    }
    var client = new Client(site, 0);
    if (change == PowerCut.Change.BACK_UP && outcome.views.size() == 1) {
      var backups = client.call("GET /backups");
      Violation.unless(
          backups.findValues("collections").toString().contains("\"b\""), "the backup is gone");
      backups.forEach(
          backup -> client.call("POST /backups/" + backup.path("name").asText() + "/verify"));
    }
    client.call("PUT /collections/later", "{'vectors': {}, 'shard_number': 1}");
  }

  private static List<Map.Entry<String, String>> difference(
      Map<String, String> one, Map<String, String> other) {
    return one.entrySet().stream().filter(entry -> !other.entrySet().contains(entry)).toList();
  }

  private static Map<String, String> settledView(Client client) {
    Patience.retry(() -> Health.checkReplicas(client));
    return view(client);
  }

  /** Returns the metadata and the points, as a client sees them. */
  private static Map<String, String> view(Client client) {
    var view = new TreeMap<String, String>();
    BiConsumer<String, Object> add = (key, value) -> view.put(key, value.toString());
    add.accept("aliases", client.call("GET /aliases"));
    add.accept("quotas", client.call("GET /quotas").path("config"));
    add.accept("schedules", client.call("GET /backups/schedules").findValues("interval_sec"));
    if (client.site().isCluster()) {
      add.accept("keys", client.call("GET /cluster/metadata/keys"));
      add.accept("balancer", client.call("GET /cluster/plan").path("auto"));
    }
    for (var collection : client.call("GET /cluster/overview").path("collections")) {
      var path = "/collections/" + collection.path("name").asText();
      var info = client.call("GET " + path);
      add.accept(path + " config", info.path("config"));
      add.accept(path + " indexes", info.path("payload_schema"));
      add.accept(path + " states", collection.path("shards").findValues("state"));
      if (client.site().peers().size() > 1) {
        add.accept(path + " peers", collection.path("shards").findValues("peer_id"));
      }
      add.accept(
          path + " points",
          client.call("POST " + path + "/points/scroll", "{'with_vector': true}"));
    }
    return view;
  }

  private static String withPeers(Client client, String body) {
    if (!body.contains("$")) {
      return body;
    }
    var overview = client.call("GET /cluster/overview");
    var holders = overview.at("/collections/0/shards").findValuesAsText("peer_id");
    var others = overview.path("peers").findValuesAsText("peer_id");
    others.removeAll(holders);
    var withHolder = body.replace("$holder", holders.getFirst());
    return body.contains("$other") ? withHolder.replace("$other", others.getFirst()) : withHolder;
  }
}
