package io.sampo.cluster.api.standby;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of a cluster's link to another.
 *
 * @param role {@code primary} or {@code standby}
 * @param remote {@code null} for a primary
 * @param peerId the peer that runs the followers, or {@code null} if none has responded
 * @param error why the remote cannot be followed now
 * @param differences as of the last contact with the remote; {@code null} for a primary
 * @param selected the names that are followed; empty for all
 * @param ownCollections the writable collections that would be followed if the remote had them
 */
public record StandbyStatus(
    String role,
    @Nullable String remote,
    boolean switching,
    @Nullable Long peerId,
    @Nullable String error,
    List<Copy> collections,
    @Nullable List<Difference> differences,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> selected,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> ownCollections) {

  /**
   * One collection.
   *
   * @param lagSec the time since it had all of the source's writes
   * @param copiedPoints the points that the running follower has copied or deleted, instead of
   *     receiving their operations
   * @param unsent present once a diverged collection can be exported
   */
  public record Copy(
      String name,
      String state,
      @Nullable Double lagSec,
      long copiedPoints,
      @Nullable String error,
      @Nullable Unsent unsent) {
    public boolean is(String wanted) {
      return state.equals(wanted);
    }
  }

  /** The writes that the remote may lack: those after a cursor, or any if that is {@code null}. */
  public record Unsent(@Nullable String cursor) {}

  /**
   * A way in which the standby differs from its source. It needs an operator if it has a remedy.
   */
  public record Difference(String kind, String name, String description, @Nullable String remedy) {}
}
