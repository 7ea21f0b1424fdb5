package io.sampo.node.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.io.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * A loss of power while a shard is rebuilt from its remains: by a standalone node's salvage, or by
 * two damaged replicas that repair each other. Whatever a cut leaves must lead to the same points
 * as the repair that was not interrupted. It is a round of its own.
 */
record RepairCut(Damage damage) implements Combination, Round {
  /** How many moments of a cluster's repair are drawn. Those of a salvage are all tried. */
  private static final int MOMENTS_PER_CLUSTER = 8;

  private static final String SHARD = "storage/collections/c0/0";

  /** The points after a whole repair, and what cuts before and after its end would have left. */
  private record Recording(
      Model repaired, Set<SyncRecorder.Image> during, Set<SyncRecorder.Image> after) {}

  static List<RepairCut> all() {
    return List.of(
        of(Damage.Layout.SINGLE, FileKind.SEALED_VECTORS, Fault.ZEROED),
        of(Damage.Layout.SINGLE, FileKind.GROWING_PAYLOADS, Fault.MISSING),
        of(Damage.Layout.SINGLE, FileKind.MANIFEST, Fault.MISSING),
        of(Damage.Layout.TWO_PEERS, FileKind.SEALED_PAYLOADS, Fault.ZEROED));
  }

  private static RepairCut of(Damage.Layout layout, FileKind kind, Fault fault) {
    return new RepairCut(new Damage(layout, Damage.Moment.STOPPED, kind, fault, Fault.Place.START));
  }

  @Override
  public String name() {
    return "power/repair/" + Combination.nameOf(damage.layout(), damage.kind());
  }

  @Override
  public List<RepairCut> combinations() {
    return List.of(this);
  }

  @Override
  public void run(Path folder, Context context) throws IOException {
    boolean isSingle = damage.layout() == Damage.Layout.SINGLE;
    var template =
        context.templates().take(new Template.Shape(isSingle ? 1 : 3, replicas(), 1, false));
    try {
      var site = template.copyTo(Files.createDirectories(folder).resolve("live"));
      var names = new ArrayList<String>();
      for (var target : damage.targets(site, SHARD, site.peers(), context.seed())) {
        damage.fault().inject(target.file(), target.place(), new ArrayList<>());
        names.add(target.name());
      }
      var recording = record(site, template.collections().getFirst().copy(), names);
      var images = new ArrayList<>(recording.during);
      Collections.shuffle(images, random(context.seed()));
      if (!isSingle) {
        images.subList(Math.min(images.size(), MOMENTS_PER_CLUSTER), images.size()).clear();
      }
      images.addAll(recording.after);
      for (int i = 0; i < images.size(); i++) {
        var image = images.get(i);
        var copy = folder.resolve("cut-" + i);
        image.write(copy);
        try (var restarted = site.at(copy)) {
          check(restarted, recording.repaired, names, !recording.after.contains(image));
        } catch (RuntimeException e) {
          image.write(Path.of(copy + "-image"));
          context.fail(combinations(), "from " + copy + "-image", e);
          return;
        }
      }
    } finally {
      context.templates().giveBack(template);
    }
  }

  private int replicas() {
    return damage.layout() == Damage.Layout.SINGLE ? 1 : 2;
  }

  private Recording record(Site site, Model model, List<String> names) throws IOException {
    try (site;
        var recorder = site.recordSyncs()) {
      site.start();
      var client = new Client(site, 0, names);
      if (site.isCluster()) {
        recorder.keepCuts(true);
        awaitRepair(site, model, names);
      } else {
        Patience.retry(() -> {
          Violation.unless(isRefused(client, model), "a scroll does not meet the damage");
          recorder.keepCuts(true);
          Violation.unless(
              Salvage.runIfAdvised(client, model, List.of(damage)), "no issue advises a salvage");
        });
      }
      var after = recorder.cut();
      return new Recording(model, recorder.takeEarlierCuts(), after);
    }
  }

  private void check(Site site, Model repaired, List<String> names, boolean mayNeedSalvage) {
    site.start();
    var client = new Client(site, 0, names);
    if (!site.isCluster()) {
      if (mayNeedSalvage && isRefused(client, repaired)) {
        Patience.retry(() -> client.call("POST " + repaired.path() + "/shards/0/salvage", "{}"));
      }
      Violation.unless(
          !Folders.files(site.home(0).resolve("storage/salvaged")).isEmpty(),
          "the damaged files are gone");
      // A cut between the loss's report and the record's change repeats the report.
      Patience.retry(() -> Violation.unless(!isLossy(site), "the loss is not announced"));
      Violation.unless(
          Health.issues(client, repaired.name()).toString().contains("MISSING_POINTS"),
          "no issue names the loss");
      client.call("DELETE /issues");
    }
    awaitRepair(site, repaired, names);
    var model = repaired.copy();
    model.upsert(client, Model.every(19, 1), 2);
    model.checkRetrieval(client);
    model.checkFilters(client);
  }

  private static boolean isLossy(Site site) {
    return new String(LocalDisk.INSTANCE.read(site.home(0).resolve(SHARD, "copy")), UTF_8)
        .contains("LOSSY");
  }

  /** Reads on every peer, so that each replica notices its damage. A wrong answer fails at once. */
  private void awaitRepair(Site site, Model model, List<String> names) {
    for (int peer : site.peers()) {
      var patience = new Patience();
      while (isRefused(new Client(site, peer, names), model)) {
        patience.pauseOrThrow(new Violation("nothing repairs the damage"));
      }
    }
    Health.await(site, model, replicas());
  }

  /** Returns true if a scroll fails and names the damage, and false if it equals the model. */
  private static boolean isRefused(Client client, Model model) {
    try {
      model.checkScroll(client);
      return false;
    } catch (Violation.Refusal e) {
      Violation.unless(
          e.names(client.damaged()), "an error does not name the damage: %s", e.getMessage());
      return true;
    }
  }
}
