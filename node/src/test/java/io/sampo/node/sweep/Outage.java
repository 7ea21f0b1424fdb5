package io.sampo.node.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Transient errors of one kind of file call on one node. Starts and requests may fail meanwhile,
 * but must not speak of damage. Afterwards all must be as before, without a restart or an operator.
 * It is a round of its own.
 */
record Outage(Damage.Layout layout, Moment moment, FileCall call) implements Combination, Round {
  enum Moment {
    STARTING,
    RUNNING
  }

  /** Each failed start uses up a place in the code, of which there are fewer. */
  private static final int MAX_STARTS = 200;

  /** A file in each shard's folder, which goes if the folder is deleted or replaced. */
  private static final String WITNESS = "witness";

  /** The folder {@code salvaged} may be named as unreadable, like any other. */
  private static final Pattern BLAME =
      Pattern.compile(
          "is damaged:|is damaged at|salvage\\b|set aside|beyond repair|move it away|DAMAGED_FILE");

  private static final List<String> KEPT_FILES =
      List.of("orphans", "replaced", "salvaged", "former", "raft/damaged", "raft.damaged");

  static List<Outage> all() {
    var all = new ArrayList<Outage>();
    for (var layout : List.of(Damage.Layout.SINGLE, Damage.Layout.ONE_PEER)) {
      for (var moment : Moment.values()) {
        Stream.of(FileCall.values()).forEach(call -> all.add(new Outage(layout, moment, call)));
      }
    }
    all.removeIf(outage -> outage.moment == Moment.STARTING && outage.call == FileCall.LINK);
    return all;
  }

  @Override
  public String name() {
    return "transient/" + Combination.nameOf(layout, moment, call);
  }

  @Override
  public List<Outage> combinations() {
    return List.of(this);
  }

  @Override
  public int lanes() {
    return layout == Damage.Layout.SINGLE ? 1 : 2;
  }

  @Override
  public void run(Path folder, Context context) throws IOException {
    int peers = layout == Damage.Layout.SINGLE ? 1 : 3;
    var template =
        context.templates().take(new Template.Shape(peers, peers, peers == 1 ? 2 : 1, true));
    var random = random(context.seed());
    int peer = random.nextInt(peers);
    var models = template.collections().stream().map(Model::copy).toList();
    try (var site = template.copyTo(folder)) {
      site.set("STORAGE__OPTIMIZERS__FLUSH_INTERVAL_SEC", 1); // it also paces the retries of merges
      for (var model : models) {
        Files.createFile(witness(site, peer, model));
      }
      Patience.inParallel(
          site.peers().stream().filter(other -> other != peer).toList(),
          other -> site.start(other, false));
      if (moment == Moment.RUNNING) {
        site.start();
        models.forEach(model -> Health.await(site, model, peers));
      }
      var client = new Client(site, peer);
      var repetitions = new ArrayList<Runnable>();
      try (var failures = new CallFailures(site.home(peer), call, random)) {
        if (moment == Moment.STARTING) {
          start(site, peer);
        } else {
          repetitions.addAll(work(client, models.getFirst(), 0));
          failures.failAll();
          repetitions.addAll(work(client, models.getLast(), 1));
        }
        Violation.unless(failures.count() > 0, "no call has failed");
      }
      site.awaitReady();
      // The WAL resumes within a second of its last failed attempt, which may follow the last
      // write.
      models.forEach(model -> repetitions.add(() -> model.upsert(client, Model.every(20, 6), 3)));
      repetitions.forEach(Patience::retry);
      checkAsBefore(client, models);

      var trial = new Trial(client, models.getFirst(), template, random);
      trial.use();
      checkStore(client, template);
      site.stop(peer);
      site.start();
      trial.finish();
      checkUnharmed(client, models);
    } finally {
      context.templates().giveBack(template);
    }
  }

  private static void start(Site site, int peer) {
    for (int starts = 1; !succeeds(() -> site.start(peer, false)); starts++) {
      Violation.unless(starts < MAX_STARTS, "the node does not start");
    }
  }

  /** Tries each request once, and returns the failed writes. No two writes share a point. */
  private static List<Runnable> work(Client client, Model model, int pass) {
    var once = client.withoutRetries();
    List<Runnable> writes =
        List.of(
            () -> model.upsert(once, Model.every(20, pass), 3),
            () -> model.delete(once, Model.every(20, 2 + pass)),
            () -> model.setRank(once, Model.every(20, 4 + pass), 1003),
            () -> model.addAlias(once),
            () ->
                once.call(
                    "PATCH " + model.path(), "{'hnsw_config': {'m': %d}}".formatted(4 + pass)));
    var failed = writes.stream().filter(write -> !succeeds(write)).toList();
    List<Runnable> others =
        List.of(
            () -> once.call("DELETE /backups/" + StoredCopies.backUp(once, model)),
            () -> StoredCopies.snapshot(once, model),
            () -> client.site().node(client.peer()).scrub(),
            () -> checkBlameless(once.call("GET /issues").toString()));
    others.forEach(Outage::succeeds);
    return failed;
  }

  private static boolean succeeds(Runnable request) {
    try {
      request.run();
      return true;
    } catch (Violation.Refusal e) {
      checkBlameless(String.valueOf(e.getMessage()));
      return false;
    }
  }

  private static void checkBlameless(String report) {
    Violation.unless(!BLAME.matcher(report).find(), "the error is taken for damage: %s", report);
  }

  private static void checkAsBefore(Client client, List<Model> models) {
    var site = client.site();
    for (var model : models) {
      Health.await(site, model, site.peers().size());
      Health.awaitGreen(site, model);
      for (int peer : site.peers()) {
        model.checkScroll(new Client(site, peer));
      }
    }
    checkUnharmed(client, models);
  }

  private static void checkUnharmed(Client client, List<Model> models) {
    var site = client.site();
    checkBlameless(client.call("GET /issues").toString());
    for (var model : models) {
      Violation.unless(
          Files.exists(witness(site, client.peer(), model)),
          "the folder of %s was replaced",
          model.name());
    }
    for (var name : KEPT_FILES) {
      var files = Folders.files(site.home(client.peer()).resolve("storage", name));
      Violation.unless(files.isEmpty(), "files were set aside: %s", files);
    }
  }

  /** Checks the backup and the snapshot from before the errors. */
  private static void checkStore(Client client, Template template) {
    var copies =
        Objects.requireNonNull(template.copies().get(template.collections().getFirst().name()));
    client.call("POST /backups/" + copies.backups().get(client.peer()) + "/verify");
    StoredCopies.checkSnapshot(client, copies.snapshots().get(client.peer()), copies.content());
  }

  private static Path witness(Site site, int peer, Model model) {
    return site.home(peer).resolve("storage/collections", model.name(), "0", WITNESS);
  }
}
