package io.sampo.node.sweep;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * Copies a template, damages it, and runs a {@link Trial} for each collection. Damage of shards
 * gets a collection per combination. Other damage concerns all collections, so such a round has at
 * most one combination for each part of a node.
 */
record DamageRound(List<Damage> combinations) implements Round {
  private static final int MAX_COLLECTIONS = 24;
  private static final int COLLECTIONS_PER_LANE = 8;

  static List<DamageRound> pack(List<Damage> damages) {
    var rounds = new ArrayList<DamageRound>();
    for (var damage : damages) {
      rounds.stream()
          .filter(round -> round.hasRoomFor(damage))
          .findFirst()
          .ifPresentOrElse(
              round -> round.combinations.add(damage),
              () -> rounds.add(new DamageRound(new ArrayList<>(List.of(damage)))));
    }
    return rounds;
  }

  private boolean hasRoomFor(Damage damage) {
    var first = combinations.getFirst();
    var part = damage.kind().part;
    return damage.layout() == first.layout()
        && damage.moment() == first.moment()
        && part.isInShard() == damagesShards()
        && (damagesShards()
            ? combinations.size() < MAX_COLLECTIONS
            : combinations.stream().noneMatch(other -> other.kind().part == part));
  }

  @Override
  public int lanes() {
    return Math.ceilDiv(shape().collections(), COLLECTIONS_PER_LANE);
  }

  private boolean damagesShards() {
    return combinations.getFirst().kind().part.isInShard();
  }

  private Template.Shape shape() {
    int peers = combinations.getFirst().layout() == Damage.Layout.SINGLE ? 1 : 3;
    return damagesShards()
        ? new Template.Shape(peers, Math.min(peers, 2), combinations.size(), false)
        : new Template.Shape(peers, peers, peers == 1 ? 2 : 1, true);
  }

  @Override
  public void run(Path folder, Context context) throws IOException {
    boolean running = combinations.getFirst().moment() == Damage.Moment.RUNNING;
    var template = context.templates().take(shape());
    var cleanup = new ArrayList<Runnable>();
    try (var site = template.copyTo(folder)) {
      if (damagesShards()) {
        markOpen(site, template);
      }
      if (running) {
        site.start();
        models(template).forEach(model -> Health.await(site, model, template.shape().replicas()));
      }
      var trials = new CopyOnWriteArrayList<>(damage(site, template, context.seed(), cleanup));
      site.start();
      advance(trials, Trial::use, context);
      if (running) { // many files are read only at a start
        Patience.inParallel(
            trials.stream().flatMap(Trial::damagedPeers).distinct().toList(), site::stop);
        site.start();
      }
      advance(trials, Trial::finish, context);
      checkIsolation(trials);
      site.awaitReady();
      site.stop();
      restore(site, trials, context);
      site.peers().forEach(peer -> FileKind.checkAllKnown(site.home(peer)));
      site.peers().forEach(peer -> FileKind.checkAllKnown(template.site().home(peer)));
    } finally {
      cleanup.forEach(Runnable::run);
      context.templates().giveBack(template);
    }
  }

  /** Makes the replicas open at the start, except those whose summary is to be damaged. */
  private void markOpen(Site site, Template template) throws IOException {
    for (int i = 0; i < combinations.size(); i++) {
      for (int peer : site.peers()) {
        if (combinations.get(i).kind() != FileKind.SUMMARY) {
          Files.deleteIfExists(
              site.home(peer).resolve(shardFolder(template.collections().get(i)), "summary"));
        }
      }
    }
  }

  private List<Model> models(Template template) {
    return template.collections().subList(0, shape().collections());
  }

  private static String shardFolder(Model model) {
    return "storage/collections/" + model.name() + "/0";
  }

  private List<Trial> damage(Site site, Template template, long seed, List<Runnable> cleanup)
      throws IOException {
    var targets = new LinkedHashMap<Damage, List<Damage.Target>>();
    for (var damage : combinations) {
      var peers = new ArrayList<>(site.peers());
      Collections.shuffle(
          peers, (damagesShards() ? damage : combinations.getFirst()).random(seed + 1));
      var folder = damagesShards() ? shardFolder(template.collections().get(targets.size())) : "";
      var chosen = damage.targets(site, folder, peers, seed);
      for (var target : chosen) {
        damage.fault().inject(target.file(), target.place(), cleanup);
      }
      targets.put(damage, chosen);
    }
    var trials = new ArrayList<Trial>();
    for (var model : models(template)) {
      var own = new LinkedHashMap<>(targets);
      if (damagesShards()) {
        own.keySet().retainAll(List.of(combinations.get(trials.size())));
      }
      trials.add(
          new Trial(site, model, template, own, own.sequencedKeySet().getFirst().random(seed + 2)));
    }
    return trials;
  }

  /** Restores on new standalone nodes, as after the loss of the site. That is also much quicker. */
  private static void restore(Site site, List<Trial> trials, Context context) {
    var nodes = new ConcurrentHashMap<Integer, Site>();
    try {
      advance(
          trials,
          trial ->
              trial.restore(
                  peer -> new Client(nodes.computeIfAbsent(peer, site::startOnStoreOf), 0)),
          context);
    } finally {
      Patience.inParallel(nodes.values(), Site::stop);
    }
  }

  /** Takes a step of all trials at once, and drops those that fail. */
  private static void advance(List<Trial> trials, Consumer<Trial> step, Context context) {
    Patience.inParallel(
        trials,
        trial -> {
          try {
            step.accept(trial);
          } catch (RuntimeException e) {
            trials.remove(trial);
            context.fail(trial.damages(), trial.toString(), e);
          }
        });
  }

  private void checkIsolation(List<Trial> trials) {
    if (combinations.stream()
        .anyMatch(damage -> damage.kind() == FileKind.WAL && damage.fault() == Fault.FLIPPED)) {
      Violation.unless(
          trials.stream().filter(Trial::wasSalvaged).count() <= 1,
          "one bit of the WAL sets several shards aside");
    }
  }
}
