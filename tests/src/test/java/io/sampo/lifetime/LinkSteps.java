package io.sampo.lifetime;

import io.sampo.harness.Dice;

/** Steps that change the link between the sites, or their roles. */
final class LinkSteps {
  private LinkSteps() {}

  /** Cuts the link while the lives go on, and restores a moment from before. */
  static void cutLink(Sites sites, Dice dice) {
    var restoring = sites.lives.drawRestoring(dice);
    var moments = restoring.map(sites::mark);
    sites.primary().cutLink();
    long cutNanos = System.nanoTime();
    sites.advance();
    sites.lives.forEach(one -> sites.standbyOf(one).checkClaim(cutNanos));
    sites.primary().healLink();
    if (dice.oneIn(2)) {
      sites.advance();
    }
    restoring.forEach(one -> moments.apply(one).check(one));
  }

  /**
   * Lets the standby follow only the names that the lives use, and moves those that are aliases.
   */
  static void moveAliases(Sites sites, Dice dice) {
    sites.operator.follow(sites.lives.living().stream().map(one -> one.life().address()).toList());
    if (dice.oneIn(2)) {
      sites.advance();
    }
    sites
        .lives
        .where(one -> one.life().alias != null)
        .forEach(one -> {
          var former = one.moveAlias();
          sites.standbyOf(one).awaitEqual();
          one.life().delete(former);
        });
  }

  /** Lets some lives undo a mistake, which leaves the sites different, and swaps the roles. */
  static void switchOver(Sites sites, Dice dice) {
    sites.advance();
    sites
        .lives
        .drawRestoring(dice)
        .where(one -> one.dice.oneIn(2))
        .forEach(one -> one.undoMistake(sites.primary()));
    sites.lives.forEach(one -> sites.standbyOf(one).awaitInSync());
    if (!sites.operator.extraCollections().isEmpty()) {
      sites.operator.awaitRejectedSwitchover();
    }
    sites.checkCopies();
    if (dice.oneIn(2)) {
      sites.advance(); // the switchover has to drain these writes
    }
    sites.operator.switchOver();
    sites.advance();
  }

  /**
   * Promotes the standby behind a cut link. Before that, the old primary creates some collections
   * anew, and others that the standby never sees. Both sites accept writes until the failback.
   */
  static void promoteAndFailBack(Sites sites, Dice dice) {
    var lives = sites.lives;
    var shared = lives.map(one -> one.life().model);
    lives.where(one -> one.dice.oneIn(5)).forEach(SiteLife::recreate);
    sites.primary().cutLink();
    sites.advance();
    var lost = lives.map(one -> LostWrites.since(shared.apply(one), one.life()));
    var creating = lives.where(one -> one.dice.oneIn(5));
    var unseen = creating.map(one -> one.createOther(sites.primary()));
    sites.standby().call("POST", "/standby/promote", "");
    sites.primary().healLink();
    sites.swapRoles();
    lives.forEach(one -> one.goOn(sites.primary(), shared.apply(one)));
    if (!dice.oneIn(4)) {
      sites.advance();
    }
    var export = sites.operator.exportAndFollow("--overwrite", "--yes");
    lives.forEach(one -> lost.apply(one).requireIn(export));
    creating.forEach(one -> {
      LostWrites.all(unseen.apply(one)).requireIn(export);
      sites.standbyOf(one).requireStopped(unseen.apply(one).collection);
    });
  }

  /** Adds a peer to each site, and replicates shard keys. Then it restores, and swaps the roles. */
  static void addPeers(Sites sites, Dice dice) {
    sites.onBoth(Servers::addPeer);
    var keyed = sites.lives.where(one -> one.life().traits.keyed());
    keyed.forEach(one -> {
      one.life().shards.createReplicatedKey(one.dice.fork());
      sites.standbyOf(one).awaitEqual();
    });
    sites.advance();
    keyed.drawRestoring(dice).forEach(one -> sites.mark(one).check(one));
    sites.operator.switchOver();
    sites.advance();
  }
}
