package io.sampo.cluster.standby.core;

import io.sampo.storage.model.PointId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a {@link FollowerAction}. */
public sealed interface FollowerEvent {
  /** A save, a merge or a pause has ended. */
  record Done() implements FollowerEvent {}

  /** The action failed, and may have had an effect. */
  record Failed() implements FollowerEvent {}

  /**
   * The source has given a new cursor.
   *
   * @param latestHlt no operation in the cursor and no local point has a later stamp
   */
  record Opened(String cursor, long latestHlt, long localIndex, long sourceIndex)
      implements FollowerEvent {}

  /** The operations after the cursor are gone, or would not make the collections equal. */
  record Gap() implements FollowerEvent {}

  /** The source has lost catalog changes in a rollback, but has all writes in the cursor. */
  record RolledBack() implements FollowerEvent {}

  /** The collection now has the definition that the source had at this catalog index. */
  record Redefined(long sourceIndex) implements FollowerEvent {}

  /**
   * The next operations, converted to states.
   *
   * @param unresolved states whose points must be copied, because the states may not show all that
   *     their operations wrote
   * @param unresolvedHlt the latest stamp of those operations
   */
  record Changes(
      List<KeyedPoints> points, List<KeyedPoints> unresolved, long unresolvedHlt, Position end)
      implements FollowerEvent {}

  /**
   * Where a read has ended.
   *
   * @param caughtUp true if the source had no further operation
   * @param fenced true if the source had stopped accepting writes before the read began
   * @param sourceMillis the time of the read on the source's clock
   * @param localMillis the time of the read on the local clock, or an earlier one
   */
  record Position(
      String cursor, boolean caughtUp, boolean fenced, long sourceMillis, long localMillis) {}

  /**
   * The present state of some points, from a replica of the source that has applied all operations
   * in the cursor.
   *
   * @param absent the points that do not exist there
   * @param next where a comparison continues; {@code null} at its end
   */
  record States(KeyedPoints alive, List<PointId> absent, @Nullable String next)
      implements FollowerEvent {}
}
