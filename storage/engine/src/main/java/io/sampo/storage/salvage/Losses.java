package io.sampo.storage.salvage;

import io.sampo.storage.model.PointId;
import java.util.List;
import java.util.OptionalLong;

/**
 * The outcome of a merge of remnants.
 *
 * @param saved the live points that are certain
 * @param lost the points of which no source has the last version
 * @param uncertain the points whose best version may be deleted, outdated or corrupt
 * @param unnamed the most points that are lost with their ids; empty if that is unknown
 * @param sourcesAgree true if no source is stale, and two list all saved points and have no
 *     unreadable row. Without their manifests, both may still lack the same points
 */
public record Losses(
    long saved, Ids lost, Ids uncertain, OptionalLong unnamed, boolean sourcesAgree) {
  /** The number of some points, and the first {@value #MAX_LISTED} of their ids. */
  public record Ids(long count, List<PointId> first) {
    public static final int MAX_LISTED = 1000;
  }
}
