package io.sampo.cluster.standby;

import io.sampo.cluster.api.standby.StandbyStatus;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster's link to another. The component names are part of the peer protocol.
 *
 * @param remote {@code null} unless the cluster is a standby
 * @param selected the names that are followed; empty for all
 * @param peer the peer that runs the followers, or {@code null} if none has responded
 * @param error why the remote cannot be followed now
 * @param switchoverError why the last switchover was aborted
 * @param differences as of the last contact with the remote
 * @param ownCollections the writable collections that would be followed if the remote had them
 */
public record LinkStatus(
    @Nullable String remote,
    List<String> selected,
    boolean switching,
    @Nullable Long peer,
    @Nullable String error,
    @Nullable String switchoverError,
    List<Copy> collections,
    List<Difference> differences,
    List<String> ownCollections) {
  public static final LinkStatus PRIMARY =
      new LinkStatus(null, List.of(), false, null, null, null, List.of(), List.of(), List.of());

  public enum State {
    /** Its points are being compared with the source's, and copied. */
    COPYING,
    FOLLOWING,
    /** It waits for the end of a switchover. */
    FENCED,
    /** It may have writes that the promoted remote lacks. */
    DIVERGED,
    /** Its source is gone, or no longer followed. */
    STOPPED,
    /** It is not a copy of the remote's collection of the same name. */
    CONFLICT,
    /** It is to be followed, but does not exist here yet. */
    MISSING
  }

  /**
   * One collection.
   *
   * @param lagMillis the time since the collection last had all of the source's writes
   * @param copiedPoints the points that the running follower has copied or deleted, instead of
   *     receiving their operations
   * @param unsent where the export of its writes begins, if it has diverged and its replicas are
   *     level
   */
  public record Copy(
      String name,
      State state,
      @Nullable Long lagMillis,
      long copiedPoints,
      @Nullable String error,
      StandbyStatus.@Nullable Unsent unsent) {
    private StandbyStatus.Copy describe() {
      return new StandbyStatus.Copy(
          name,
          state.name().toLowerCase(Locale.ROOT),
          lagMillis == null ? null : lagMillis / 1e3,
          copiedPoints,
          error,
          unsent);
    }
  }

  /** Describes the link for clients. */
  StandbyStatus describe() {
    return new StandbyStatus(
        remote == null ? "primary" : "standby",
        remote,
        switching,
        peer,
        error,
        collections.stream().map(Copy::describe).toList(),
        remote == null ? null : differences.stream().map(Difference::describe).toList(),
        selected,
        ownCollections);
  }
}
