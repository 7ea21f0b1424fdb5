package io.sampo.cluster.data.custody;

/**
 * A row of the table in {@link CopyRules}: what becomes of a copy, and why. The reason of a
 * deletion is its evidence, and goes to the log.
 */
enum CopyRule {
  SERVE(Action.SERVE, "the cluster's metadata assign it to this peer"),
  ANNOUNCE_LOSS(Action.ANNOUNCE, "a salvage has given up points"),
  LAST_COPY(Action.PROMOTE, "all in-sync replicas are rolled back, and no peer has a newer copy"),
  REWIND(Action.REINSTALL, "the cluster's metadata lack a resharding that has changed the shard"),

  UNDECIDED(Action.WAIT, "its files or the current metadata cannot be read"),
  UNIDENTIFIED(Action.WAIT, "it does not say that it is the shard of that folder"),
  UNCONFIRMED(Action.ASK, "no peer has confirmed that it has these points in sync"),
  CONTESTED(
      Action.ASK,
      "the shard's in-sync replicas are rolled back, and another peer is down or has writes that this copy lacks"),
  RETAINED(
      Action.KEEP, "a snapshot of another peer's volume may be from before it had these points"),
  UNFIT(Action.KEEP, "it cannot serve, and nothing is about to replace it"),
  KEPT(Action.KEEP, "it may have points that the cluster lacks"),
  RESTORABLE(Action.KEEP, "the user may undo its deletion"),

  REPAIRED(
      Action.TO_REPLACED, "it cannot serve, and its shard is in sync elsewhere or being restored"),
  SHELVED(Action.TO_DELETED, "the user has deleted its collection or shard key, and may undo that"),
  UNMATCHED(Action.TO_SALVAGED, "it may have writes that the replica in its place lacks"),
  UNCLAIMED(Action.TO_ORPHANS, "the cluster's metadata have no place for it"),
  UNMERGED(Action.TO_ORPHANS, "it has writes that its shard lacks and cannot merge"),
  HEIR_LOST(Action.TO_ORPHANS, "a shard that took its points in a resharding has lost them"),

  DELETED(Action.DELETE, "the user has deleted its collection or shard key"),
  SUPERSEDED(Action.DELETE, "a committed restore, promotion or salvage has replaced its points"),
  INHERITED(Action.DELETE, "the shards of its hash ring have its points since a resharding"),
  COVERED(Action.DELETE, "an in-sync replica has confirmed that it has all its writes");

  enum Action {
    /** The copy is this peer's replica. */
    SERVE,
    /** It serves, and the cluster must learn that it has lost points. */
    ANNOUNCE,
    /** It becomes the shard's only Active replica. */
    PROMOTE,
    /** It takes the place of this peer's replica, whose files move to {@code orphans/}. */
    REINSTALL,
    /** It stays, and is visited again. */
    WAIT,
    /** It stays, unless the peers' answer leads to another row. */
    ASK,
    /** It stays. */
    KEEP,
    TO_REPLACED,
    TO_SALVAGED,
    TO_ORPHANS,
    TO_DELETED,
    DELETE;

    /** Returns true if the copy leaves its folder. */
    boolean vacates() {
      return switch (this) {
        case SERVE, ANNOUNCE, PROMOTE, REINSTALL, WAIT, ASK, KEEP -> false;
        case TO_REPLACED, TO_SALVAGED, TO_ORPHANS, TO_DELETED, DELETE -> true;
      };
    }
  }

  private final Action action;
  private final String reason;

  CopyRule(Action action, String reason) {
    this.action = action;
    this.reason = reason;
  }

  Action action() {
    return action;
  }

  String reason() {
    return reason;
  }
}
