package io.sampo.storage.shard;

import io.sampo.storage.model.PointId;
import java.util.List;

/** What a shard has done about values of a vector that an earlier release damaged or let in. */
public record VectorRepair(String vector, Outcome outcome, List<PointId> points) {
  public VectorRepair {
    points = List.copyOf(points);
  }

  public enum Outcome {
    /** The point has what was last written to it: a value, or none after a deletion. */
    REPAIRED("was damaged by an earlier release, and is repaired"),
    /** What was last written is unknown, so the point no longer has the vector. */
    REMOVED("was damaged by an earlier release beyond repair, and is removed"),
    /** The last write either repeated the value or deleted it without effect. The value stays. */
    DOUBTFUL("is kept, but an earlier release may have ignored its deletion"),

    /** The value has NaN or an infinity. It stays, so that replicas agree, but is never a hit. */
    NOT_FINITE("has a number that is not finite, so searches do not find it");

    private final String description;

    Outcome(String description) {
      this.description = description;
    }

    /** Returns the end of a sentence whose subject is the vector. */
    public String description() {
      return description;
    }
  }
}
