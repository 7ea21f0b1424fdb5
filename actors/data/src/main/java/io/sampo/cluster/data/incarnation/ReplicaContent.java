package io.sampo.cluster.data.incarnation;

import io.sampo.shard.core.HlcPhysicalClock;
import io.sampo.shard.handle.ReplicaHandle;
import io.sampo.shard.model.ReplicaPosition;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionVector;
import io.sampo.storage.model.PeerId;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * What a replica holds, in any state. The field names are part of the peer protocol.
 *
 * @param damage why the replica is set aside, or {@code null} if it is open
 * @param lastWrite the time of its latest write, or {@code null} if it has none
 * @param writers its version vector
 */
public record ReplicaContent(
    @Nullable String damage, long points, @Nullable Instant lastWrite, List<Writer> writers) {

  /** The operations that a replica has from one writer. */
  public record Writer(long peer, int clock, SequenceNumberSet operations) {
    public static List<Writer> of(VersionVector vector) {
      return vector.clocks().entrySet().stream()
          .map(
              one -> new Writer(one.getKey().peer().value(), one.getKey().number(), one.getValue()))
          .toList();
    }

    public static VersionVector sum(List<Writer> writers) {
      var clocks = new HashMap<VersionVector.Clock, SequenceNumberSet>();
      writers.forEach(one ->
          clocks.put(
              new VersionVector.Clock(new PeerId(one.peer()), one.clock()), one.operations()));
      return new VersionVector(clocks);
    }
  }

  /** Reads a local replica's content on the given executor. */
  static CompletionStage<ReplicaContent> of(ReplicaHandle replica, Instant now, Executor executor) {
    var damage = replica.damage();
    return damage.isPresent()
        ? CompletableFuture.completedStage(new ReplicaContent(damage.get(), 0, null, List.of()))
        : replica
            .log()
            .position()
            .thenApplyAsync(state -> of(replica.stats().info().points(), state, now), executor);
  }

  private static ReplicaContent of(long points, ReplicaPosition state, Instant now) {
    var lastWrite = state.latestHlt() == 0 ? null : HlcPhysicalClock.timeOf(state.latestHlt(), now);
    return new ReplicaContent(null, points, lastWrite, Writer.of(state.versionVector()));
  }

  public VersionVector versionVector() {
    return Writer.sum(writers);
  }
}
