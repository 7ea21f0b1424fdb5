package io.sampo.lifetime;

import io.sampo.harness.Dice;

/** Steps that roll back or copy the primary's volume, or damage its store. */
final class DiskSteps {
  /** These spare about half of the lives. */
  private static final int CHUNKS_PER_DAMAGE = 8;

  private static final int FILES_PER_DAMAGE = 40;

  private DiskSteps() {}

  /** Starts the primary on an older volume. It may accept writes before any copy notices. */
  static void rollBack(Sites sites, Dice dice) {
    var primary = sites.primary();
    var volume = sites.folder.resolve("old-volume");
    var earlier = sites.lives.map(one -> one.life().model);
    primary.copyVolume(volume);
    sites.advance();
    sites.checkCopies();
    var lost = sites.lives.map(one -> LostWrites.since(earlier.apply(one), one.life()));
    var restoring = sites.lives.drawRestoring(dice);
    var lostMoments = restoring.map(sites::mark);
    // A restore also stores the end of an idle range, which a crash would otherwise lose.
    restoring.forEach(one -> lostMoments.apply(one).check(one));
    primary.cutLink();
    primary.servers.peer(0).kill();
    primary.startOn(volume);
    sites.lives.forEach(one -> one.goOn(primary, earlier.apply(one)));
    for (int left = dice.below(3); left > 0; left--) {
      sites.advance();
    }
    primary.healLink();
    sites.lives.forEach(one -> sites.standbyOf(one).awaitRollback(lost.apply(one)));
    var export = sites.operator.exportAndFollow();
    sites.lives.forEach(one -> lost.apply(one).requireIn(export));
    restoring.forEach(
        one -> (one.dice.oneIn(2) ? lostMoments.apply(one) : sites.mark(one)).check(one));
  }

  /** Starts a copy of the primary with the same store, until it has archived writes of its own. */
  static void startClone(Sites sites, Dice dice) {
    var primary = sites.primary();
    var volume = sites.folder.resolve("cloned-volume");
    var restoring = sites.lives.drawRestoring(dice);
    var copied = restoring.map(one -> one.life().model);
    primary.copyVolume(volume);
    try (var clone = new Site(sites.folder, "clone")) {
      sites.bucket.serve(clone.servers, primary.name);
      // The clone finds these archives ahead of it, and can continue the others.
      sites.advance(restoring.where(one -> one.dice.oneIn(3)));
      clone.startOn(volume);
      restoring.forEach(one -> {
        var life = one.lifeOn(clone, copied.apply(one));
        life.writer.write(one.dice.fork(), Route.UPSERT);
        life.writer.write(one.dice.fork(), Route.DELETE);
        ArchivedMoment.mark(clone, life);
      });
      restoring.forEach(one -> sites.mark(one).checkClaim(one));
      if (dice.oneIn(2)) {
        sites.advance(restoring);
      }
      sites.results.addErrors(clone.servers);
    }
    sites.advance();
    restoring.forEach(one -> ArchivedMoment.awaitRestorable(primary, one));
  }

  /** Deletes or changes chunks and data files in the primary's store. */
  static void damageStore(Sites sites, Dice dice) {
    var primary = sites.primary();
    sites.advance();
    var restoring = sites.lives.drawRestoring(dice);
    var moments = restoring.map(sites::mark);
    var store = primary.name + "/backups/";
    primary.hasDamagedStore = true;
    sites.bucket.list(store + "archives/").stream()
        .filter(name -> name.endsWith(".chunk"))
        .filter(_ -> dice.oneIn(CHUNKS_PER_DAMAGE))
        .forEach(name -> sites.bucket.damage(name, dice));
    sites.bucket.list(store + "files/").stream()
        .filter(_ -> dice.oneIn(FILES_PER_DAMAGE))
        .forEach(name -> sites.bucket.damage(name, dice));
    restoring.forEach(one -> moments.apply(one).check(one));
    sites.advance();
    restoring.forEach(one -> ArchivedMoment.awaitRestorable(primary, one));
  }
}
