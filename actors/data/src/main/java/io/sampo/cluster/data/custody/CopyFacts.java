package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.shard.model.VersionVector;
import java.util.List;

/**
 * The inputs of {@link CopyRules}. Each can be unknown.
 *
 * @param isRetained true within the {@link RetentionWindow} of a copy that was in sync
 */
record CopyFacts(Place place, Shard shard, Role role, Fit fit, Answer answer, boolean isRetained) {

  /** What the catalog says of the copy's own shard: that of its collection, number and key. */
  enum Shard {
    /** The copy has no record, or the catalog lacks the shard and may be behind. */
    UNKNOWN,
    EXISTS,
    /** The user has deleted its collection or its shard key, for good. */
    DELETED,
    /** The user has deleted it, and may still undo that. */
    RESTORABLE,
    /** A resharding has ended, and given all its points to other shards. */
    RESHARDED,
    /** The current catalog lacks it, and records no deletion. */
    ABSENT
  }

  /** What the catalog wants of this peer's replica of that shard. */
  enum Role {
    /** It assigns none to this peer. */
    NONE,
    /** The replica must have the shard's points. */
    SERVING,
    /** The replica must have the shard's points, but its files are from a lost history. */
    REWINDING,
    /** The replica is out of sync, and nothing fills it. */
    IDLE,
    /** A transfer fills the replica from another one. */
    FILLED,
    /** A restore or a resharding fills the replica. */
    REFILLED,
    /** Another shard needs the copy's folder. */
    DISPLACED
  }

  /** How the copy's files relate to their shard. */
  enum Fit {
    /** An error that may pass hides the files, or the catalog cannot tell yet. */
    UNKNOWN,
    /** The copy has no record, or is in another folder than that of its shard. */
    FOREIGN,
    /** A committed restore or promotion has replaced its points. */
    SUPERSEDED,
    /** Its points were changed in a history that the cluster has lost. */
    DIVERGED,
    /** It is damaged or rolled back, or it is spare and must not give its writes to a transfer. */
    UNUSABLE,
    /** It has lost points in a salvage, which the cluster has yet to learn. */
    LOSSY,
    /** It was in sync when it was set aside, and its shard still has that {@link ShardContent}. */
    WHOLE,
    USABLE
  }

  /** What the peers say of the shard's in-sync replicas or, after a resharding, its heirs. */
  enum Answer {
    /** No peer was queried, or the relevant peers have not responded. */
    UNKNOWN,
    /** One has all acknowledged writes of the copy. */
    COVERED,
    /** One holds the shard, but may lack writes of the copy. */
    HELD,
    /** All have responded that they are rolled back. */
    LOST,
    /** They are lost, every peer has responded, and none has a write that the copy lacks. */
    NEWEST;

    /** Compares a copy's operations with those of the in-sync replicas that have responded. */
    static Answer ofReplicas(List<VersionVector> replicas, VersionVector copy) {
      if (replicas.isEmpty()) {
        return UNKNOWN;
      }
      return replicas.stream().anyMatch(replica -> replica.covers(copy)) ? COVERED : HELD;
    }

    /** Returns the answer about a hash ring from those about its shards. */
    static Answer ofHeirs(List<Answer> shards) {
      if (shards.contains(LOST)) {
        return LOST;
      }
      return !shards.isEmpty() && shards.stream().allMatch(COVERED::equals) ? COVERED : UNKNOWN;
    }
  }

  /** Returns true for a replica that was moved or dropped from this peer. */
  boolean isDropped() {
    return place == Place.COLLECTIONS
        && shard == Shard.EXISTS
        && role == Role.NONE
        && fit != Fit.FOREIGN;
  }

  /** Returns true if an answer about the other facts still holds for these. */
  boolean hasSameQuestion(CopyFacts other) {
    return place == other.place && shard == other.shard && role == other.role && fit == other.fit;
  }

  CopyFacts with(Answer given) {
    return new CopyFacts(place, shard, role, fit, given, isRetained);
  }

  CopyFacts retained(boolean inWindow) {
    return new CopyFacts(place, shard, role, fit, answer, inWindow);
  }
}
