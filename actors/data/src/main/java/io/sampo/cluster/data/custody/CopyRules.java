package io.sampo.cluster.data.custody;

import io.sampo.cluster.data.custody.CopyFacts.Answer;
import io.sampo.cluster.data.custody.CopyFacts.Fit;
import io.sampo.cluster.data.custody.CopyFacts.Role;
import io.sampo.cluster.data.custody.CopyFacts.Shard;

/// Decides what becomes of a copy. Pure.
///
/// | The copy | Is deleted when | Otherwise |
/// |---|---|---|
/// | Any | The user has deleted its shard | The rows below apply |
/// | A replica whose deletion can be undone | That has become final | It is kept in `deleted/` |
/// | An assigned replica | It is superseded, and being filled | It serves, or makes way for a repair |
/// | A moved or dropped one | It is superseded by a replica that responds, or covered and not retained | It is kept, or promoted |
/// | One of a shard that a resharding has ended | Its heirs are confirmed | It becomes an orphan |
/// | One of an unknown shard | Never | It becomes an orphan |
/// | In `resharded/` | Its heirs are confirmed, and it is not retained | It is reinstalled, or orphaned |
/// | In `replaced/` | It is superseded or covered | It moves to `salvaged/` |
/// | In `salvaged/` | It is superseded | It is kept |
/// | In `orphans/` or `former/` | Never | It is kept |
///
/// ## Invariants
///
/// - A deletion has positive evidence. Making an input unknown never turns a row into a deletion, a
///   promotion or a reinstallation.
/// - A replica that must have its shard's points never leaves its folder.
/// - Only a copy of the very shard serves, is promoted or is reinstalled.
///
/// See `docs/contributing/protocols.md#copies`.
final class CopyRules {
  private CopyRules() {}

  static CopyRule decide(CopyFacts copy) {
    if (copy.shard() == Shard.DELETED) {
      return CopyRule.DELETED;
    }
    if (copy.shard() == Shard.RESTORABLE) {
      return switch (copy.place()) {
        case COLLECTIONS -> CopyRule.SHELVED;
        case DELETED -> CopyRule.RESTORABLE;
        case RESHARDED, REPLACED, SALVAGED, ORPHANS, FORMER -> CopyRule.DELETED;
      };
    }
    if (copy.fit() == Fit.FOREIGN) {
      return foreign(copy);
    }
    return switch (copy.place()) {
      case COLLECTIONS -> inCollections(copy);
      case RESHARDED -> inResharded(copy);
      case REPLACED -> inReplaced(copy);
      case SALVAGED ->
          copy.shard() == Shard.EXISTS && copy.fit() == Fit.SUPERSEDED
              ? CopyRule.SUPERSEDED
              : CopyRule.KEPT;
      case ORPHANS, FORMER -> CopyRule.KEPT;
      case DELETED -> CopyRule.UNDECIDED;
    };
  }

  /** An unidentified copy is moved only if a replica needs its folder. */
  private static CopyRule foreign(CopyFacts copy) {
    return switch (copy.place()) {
      case SALVAGED, ORPHANS, FORMER -> CopyRule.KEPT;
      case RESHARDED, REPLACED -> CopyRule.UNCLAIMED;
      case DELETED -> CopyRule.UNDECIDED;
      case COLLECTIONS ->
          switch (copy.role()) {
            case NONE, SERVING, REWINDING, IDLE -> CopyRule.UNIDENTIFIED;
            case FILLED -> isHeld(copy) ? CopyRule.UNCLAIMED : CopyRule.UNCONFIRMED;
            case REFILLED, DISPLACED -> CopyRule.UNCLAIMED;
          };
    };
  }

  private static CopyRule inCollections(CopyFacts copy) {
    return switch (copy.shard()) {
      case UNKNOWN, DELETED, RESTORABLE -> CopyRule.UNDECIDED;
      case ABSENT -> CopyRule.UNCLAIMED;
      case RESHARDED -> {
        var rule = copy.fit() == Fit.UNKNOWN ? CopyRule.UNDECIDED : byHeirs(copy);
        yield rule == CopyRule.UNCONFIRMED && copy.role() == Role.DISPLACED
            ? CopyRule.UNCLAIMED
            : rule;
      }
      case EXISTS -> copy.role() == Role.NONE ? dropped(copy) : assigned(copy);
    };
  }

  private static CopyRule assigned(CopyFacts copy) {
    return switch (copy.fit()) {
      case UNKNOWN, FOREIGN -> CopyRule.UNDECIDED;
      case WHOLE, USABLE -> CopyRule.SERVE;
      case LOSSY -> copy.role() == Role.SERVING ? CopyRule.ANNOUNCE_LOSS : CopyRule.SERVE;
      case SUPERSEDED -> onceFilled(copy, CopyRule.SUPERSEDED);
      case UNUSABLE -> onceFilled(copy, CopyRule.REPAIRED);
      case DIVERGED ->
          copy.role() == Role.IDLE ? CopyRule.UNCLAIMED : onceFilled(copy, CopyRule.UNCLAIMED);
    };
  }

  /** A replica that cannot serve makes way only for a restore, or for a source that responds. */
  private static CopyRule onceFilled(CopyFacts copy, CopyRule rule) {
    return switch (copy.role()) {
      case NONE, SERVING, REWINDING, IDLE, DISPLACED -> CopyRule.UNFIT;
      case FILLED -> isHeld(copy) ? rule : CopyRule.UNCONFIRMED;
      case REFILLED -> rule;
    };
  }

  private static CopyRule dropped(CopyFacts copy) {
    return switch (copy.fit()) {
      case UNKNOWN, FOREIGN -> CopyRule.UNDECIDED;
      // A salvage or an automatic promotion replaces no points, and its replica may be rolled back.
      case SUPERSEDED -> isHeld(copy) ? CopyRule.SUPERSEDED : CopyRule.UNCONFIRMED;
      case DIVERGED -> CopyRule.UNCLAIMED;
      case UNUSABLE -> isHeld(copy) ? CopyRule.REPAIRED : CopyRule.UNCONFIRMED;
      case LOSSY, WHOLE, USABLE ->
          switch (copy.answer()) {
            case UNKNOWN -> CopyRule.UNCONFIRMED;
            case COVERED -> copy.isRetained() ? CopyRule.RETAINED : CopyRule.COVERED;
            case HELD -> CopyRule.UNMERGED;
            case LOST -> CopyRule.CONTESTED;
            case NEWEST -> copy.fit() == Fit.WHOLE ? CopyRule.LAST_COPY : CopyRule.UNCONFIRMED;
          };
    };
  }

  private static CopyRule inResharded(CopyFacts copy) {
    if (copy.shard() == Shard.UNKNOWN || copy.fit() == Fit.UNKNOWN) {
      return CopyRule.UNDECIDED;
    }
    if (copy.shard() == Shard.ABSENT) {
      return CopyRule.UNCLAIMED;
    }
    if (copy.shard() == Shard.EXISTS && copy.fit() == Fit.SUPERSEDED) {
      return CopyRule.SUPERSEDED;
    }
    if (copy.shard() == Shard.EXISTS && copy.role() == Role.REWINDING) {
      return copy.fit() == Fit.WHOLE ? CopyRule.REWIND : CopyRule.KEPT;
    }
    var rule = byHeirs(copy);
    return rule == CopyRule.INHERITED && copy.isRetained() ? CopyRule.RETAINED : rule;
  }

  private static CopyRule byHeirs(CopyFacts copy) {
    return switch (copy.answer()) {
      case UNKNOWN -> CopyRule.UNCONFIRMED;
      case HELD -> CopyRule.UNMERGED;
      case COVERED -> CopyRule.INHERITED;
      case LOST, NEWEST -> CopyRule.HEIR_LOST;
    };
  }

  private static CopyRule inReplaced(CopyFacts copy) {
    if (copy.shard() == Shard.UNKNOWN || copy.fit() == Fit.UNKNOWN) {
      return CopyRule.UNDECIDED;
    }
    if (copy.shard() != Shard.EXISTS) {
      return CopyRule.UNMATCHED;
    }
    if (copy.fit() == Fit.SUPERSEDED) {
      return CopyRule.SUPERSEDED;
    }
    return switch (copy.answer()) {
      case UNKNOWN, LOST, NEWEST -> CopyRule.UNCONFIRMED;
      case COVERED -> CopyRule.COVERED;
      case HELD -> CopyRule.UNMATCHED;
    };
  }

  private static boolean isHeld(CopyFacts copy) {
    return copy.answer() == Answer.COVERED || copy.answer() == Answer.HELD;
  }
}
