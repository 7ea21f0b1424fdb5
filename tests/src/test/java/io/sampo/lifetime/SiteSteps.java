package io.sampo.lifetime;

import io.sampo.peers.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The steps of two sites. Their rule is that every copy equals the model, or its status says that
 * it does not. Each step ends with a standby that follows, as an operator would leave it.
 */
final class SiteSteps {
  /** The number of times that the steps together let the lives advance. */
  private static final int PARTS = 15;

  /** Some rounds of the clone's archivers. The rule holds however many they complete. */
  private static final Duration CLONE_TIME = Duration.ofSeconds(3);

  /** These spare about half of the lives. */
  private static final int CHUNKS_PER_DAMAGE = 8;

  private static final int FILES_PER_DAMAGE = 40;

  private final Sites sites;

  SiteSteps(Sites sites) {
    this.sites = sites;
  }

  private void advance() {
    sites.forEach(one -> one.advance(PARTS));
  }

  private StandbyCopy standbyOf(SiteLife one) {
    return new StandbyCopy(sites.standby(), one);
  }

  private ArchivedMoment mark(SiteLife one) {
    return ArchivedMoment.mark(sites.primary(), one.life());
  }

  /** Requires the standby and the readers to catch up. */
  void checkCopies() {
    deleteStopped();
    sites.forEach(
        one -> {
          one.reader.check(sites.primary(), one.life(), one.dice);
          standbyOf(one).awaitEqual();
        });
  }

  /** Deletes the standby's collections that the primary has deleted, as the manual says. */
  private void deleteStopped() {
    Waits.until(
        "the standby has only the primary's collections",
        () -> {
          var extra = extraCollections();
          extra.forEach(name -> sites.standby().send("DELETE", "/collections/" + name));
          return Waits.unless(extra.isEmpty(), extra);
        });
  }

  private List<String> extraCollections() {
    var extra = new ArrayList<>(collectionsOf(sites.standby()));
    extra.removeAll(collectionsOf(sites.primary()));
    return extra;
  }

  private static List<String> collectionsOf(Site site) {
    return site.call("GET", "/collections").findValuesAsText("name");
  }

  /** Cuts the link while the lives go on, and restores a moment from before. */
  void cutLink(Dice dice) {
    var moments = sites.map(this::mark);
    sites.primary().link.cut();
    advance();
    sites.forEach(one -> standbyOf(one).checkClaim());
    sites.primary().link.heal();
    if (dice.oneIn(2)) {
      advance();
    }
    sites.forEach(one -> moments.apply(one).check(one));
  }

  /** Lets some lives undo a mistake, which leaves the sites different, and swaps the roles. */
  void switchOver(Dice dice) {
    advance();
    sites.forEach(
        one -> {
          if (one.dice.oneIn(3)) {
            one.undoMistake(sites.primary());
          }
        });
    sites.forEach(one -> standbyOf(one).awaitInSync());
    var extra = extraCollections();
    if (!extra.isEmpty() && sites.standby().send("POST", "/standby/switchover").isOk()) {
      throw new Violation("a switchover has revived deleted collections", extra.toString());
    }
    checkCopies();
    if (dice.oneIn(2)) {
      advance(); // the switchover has to drain these writes
    }
    Waits.until(
        "a switchover is accepted",
        () -> {
          var response = sites.standby().send("POST", "/standby/switchover");
          return Waits.unless(response.isOk(), response.text());
        });
    sites.swapRoles();
    sites.forEach(one -> one.goOn(sites.primary(), one.life().model));
    advance();
  }

  /** Promotes the standby behind a cut link. Both sites accept writes until the failback. */
  void promoteAndFailBack(Dice dice) {
    var shared = sites.map(one -> one.life().model);
    sites.primary().link.cut();
    advance();
    var lost = sites.map(one -> one.life().model);
    sites.standby().call("POST", "/standby/promote");
    sites.primary().link.heal();
    sites.swapRoles();
    sites.forEach(one -> one.goOn(sites.primary(), shared.apply(one)));
    if (!dice.oneIn(4)) {
      advance();
    }
    exportAndFollow(shared, lost);
  }

  /** Starts the primary on an older volume. It may accept writes before any copy notices. */
  void rollBack(Dice dice) {
    var primary = sites.primary();
    var volume = sites.folder.resolve("old-volume");
    var earlier = sites.map(one -> one.life().model);
    primary.copyVolume(volume);
    advance();
    checkCopies();
    var lost = sites.map(this::mark);
    // A restore also stores the end of an idle range, which a crash would otherwise lose.
    sites.forEach(one -> lost.apply(one).check(one));
    primary.link.cut();
    primary.servers.kill(0);
    primary.startOn(volume);
    sites.forEach(one -> one.goOn(primary, earlier.apply(one)));
    for (int left = dice.below(3); left > 0; left--) {
      advance();
    }
    primary.link.heal();
    var lostModels = lost.andThen(ArchivedMoment::model);
    sites.forEach(one -> standbyOf(one).awaitRollback(lostModels.apply(one), earlier.apply(one)));
    exportAndFollow(earlier, lostModels);
    var moments = sites.map(this::mark);
    sites.forEach(one -> (one.dice.oneIn(2) ? lost : moments).apply(one).check(one));
  }

  /** Lets the standby save what it has beyond a shared state, and follow the primary. */
  private void exportAndFollow(Function<SiteLife, Model> shared, Function<SiteLife, Model> own) {
    var folder = sites.folder.resolve("export");
    LocalCluster.delete(folder);
    var operator = sites.standby().newLife("operator", new Traits(1, false, false, false, false));
    Commands.run(operator, "follow", sites.primary().name, "--export", folder.toString());
    sites.forEach(
        one -> one.checkExport(folder, SiteLife.writtenSince(shared.apply(one), own.apply(one))));
  }

  /** Starts a copy of the primary with the same store, and writes to both. */
  void startClone(Dice dice) {
    var primary = sites.primary();
    var volume = sites.folder.resolve("cloned-volume");
    primary.copyVolume(volume);
    try (var clone = new Site(sites.folder, "clone")) {
      sites.bucket.serve(clone.servers, primary.name);
      clone.startOn(volume);
      sites.forEach(
          one -> {
            var life = one.lifeOn(clone, one.life().model);
            life.writer.write(one.dice.fork(), Route.UPSERT);
            life.writer.write(one.dice.fork(), Route.DELETE);
          });
      if (dice.oneIn(2)) {
        advance();
      }
      Waits.pause(CLONE_TIME);
    }
    advance();
    awaitRestorable();
  }

  /** Deletes or changes chunks and data files in the primary's store. */
  void damageStore(Dice dice) {
    sites.forEach(this::mark);
    advance();
    var moments = sites.map(this::mark);
    var store = sites.primary().name + "/backups/";
    sites.bucket.list(store + "archives/").stream()
        .filter(name -> name.endsWith(".chunk"))
        .filter(_ -> dice.oneIn(CHUNKS_PER_DAMAGE))
        .forEach(name -> sites.bucket.damage(name, dice));
    sites.bucket.list(store + "files/").stream()
        .filter(_ -> dice.oneIn(FILES_PER_DAMAGE))
        .forEach(name -> sites.bucket.damage(name, dice));
    sites.forEach(one -> moments.apply(one).checkClaim(one));
    advance();
    awaitRestorable();
  }

  /** Requires the archives to repair themselves, and never to restore a wrong state meanwhile. */
  private void awaitRestorable() {
    sites.forEach(
        one ->
            Waits.until(
                "the archive restores a new moment",
                () -> Waits.unless(mark(one).checkClaim(one), one.life().collection)));
  }
}
