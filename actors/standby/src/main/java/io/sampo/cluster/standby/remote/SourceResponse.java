package io.sampo.cluster.standby.remote;

import io.sampo.cluster.control.catalog.model.SwitchoverPoint;
import io.sampo.cluster.data.feed.Gap;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ReplicatedPoint;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.Stamp;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.operation.LoggedOperation;
import io.sampo.storage.operation.OperationCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The responses about one collection's points. */
public final class SourceResponse {
  private SourceResponse() {}

  /**
   * A cursor at the end of the feed.
   *
   * @param latestHlt no operation in the cursor has a later stamp
   * @param index the source's catalog index
   */
  public record Head(String cursor, long latestHlt, long index) {}

  /**
   * The response to a read, which has a definition, a gap or operations.
   *
   * @param definition the current one, if the standby has another
   * @param fingerprint that definition's fingerprint. The standby sends it back instead of
   *     computing it, because another release may compute another.
   * @param gap why the operations after the cursor are not available
   * @param rollback what the source has lost, if there is a gap
   */
  public record Next(
      @Nullable Definition definition,
      @Nullable String fingerprint,
      @Nullable String gap,
      Gap.@Nullable Rollback rollback,
      @Nullable Operations operations) {
    public static Next of(Definition changed) {
      return new Next(changed, changed.fingerprint(), null, null, null);
    }

    public static Next of(Operations read) {
      return new Next(null, null, null, null, read);
    }

    public static Next ofGap(String reason, Gap.Rollback rollback) {
      return new Next(null, null, reason, rollback, null);
    }
  }

  /**
   * A part of the feed.
   *
   * @param deletedKeys shard keys that have lost their points before these operations
   * @param complete false if the responding peer cannot reach a shard or a majority
   * @param more true if the size limit has ended the read, or the source is still copying its own
   * @param fence the switchover for which the collection was read-only before the read
   * @param millis the source's clock
   * @param waitedMillis how long the source took to respond
   */
  public record Operations(
      List<ShardKey> deletedKeys,
      List<Operation> operations,
      String cursor,
      boolean complete,
      boolean more,
      @Nullable UUID fence,
      long millis,
      long waitedMillis) {}

  /**
   * An operation with its stamp, in the format of the WAL.
   *
   * @param copied true if the standby must copy the operation's points instead of merging it
   */
  public record Operation(@Nullable ShardKey key, boolean copied, byte[] encoded) {
    public LoggedOperation decode() {
      return OperationCodec.read(ByteBuffer.wrap(encoded));
    }
  }

  /**
   * Points that exist, in the format of the WAL, and the ids of those that do not.
   *
   * @param last where a comparison has ended; {@code null} after the shard key's last point
   * @param nextLimit a number of points like these that fits a page
   */
  public record Points(
      byte[] encoded, List<PointId> absent, @Nullable PointId last, int nextLimit) {
    public static Points of(
        List<ReplicatedPoint> alive, List<PointId> absent, @Nullable PointId last, int nextLimit) {
      return new Points(
          OperationCodec.toBytes(new UpdateOperation.MergePoints(alive), Stamp.BEGINNING, 0),
          absent,
          last,
          nextLimit);
    }

    public List<ReplicatedPoint> decode() {
      return ((UpdateOperation.MergePoints)
              OperationCodec.read(ByteBuffer.wrap(encoded)).operation())
          .points();
    }
  }

  /**
   * How far a collection had come when it was promoted.
   *
   * @param received a cursor in its former source's feed, up to which it has every write; {@code
   *     null} if its copy was incomplete
   * @param switchover the end of its own feed at that time
   */
  public record History(@Nullable String received, @Nullable SwitchoverPoint switchover) {}
}
