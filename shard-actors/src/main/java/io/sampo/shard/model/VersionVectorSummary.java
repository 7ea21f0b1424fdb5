package io.sampo.shard.model;

import io.sampo.storage.model.ShardId;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * A summary of a replica's version vector, for telemetry.
 *
 * @param version the number of replicated operations that the replica has
 * @param generation a hash that is equal for replicas of a shard that have the same operations
 */
public record VersionVectorSummary(long version, UUID generation) {
  public static VersionVectorSummary of(UUID collection, ShardId shard, VersionVector operations) {
    var clocks =
        operations.clocks().entrySet().stream()
            .filter(clock -> clock.getValue().size() > 0)
            .map(clock -> text(clock.getKey(), clock.getValue()))
            .sorted()
            .toList();
    var name = collection + "/" + shard.value() + "/" + String.join("/", clocks);
    return new VersionVectorSummary(
        operations.size(), UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  private static String text(VersionVector.Clock clock, SequenceNumberSet ticks) {
    return clock.peer().value()
        + ":"
        + clock.number()
        + ":"
        + ticks.upTo()
        + ticks.beyond().stream().map(run -> run.from() + "-" + run.to()).toList();
  }
}
