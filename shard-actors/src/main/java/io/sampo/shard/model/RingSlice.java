package io.sampo.shard.model;

import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The point ids that a shard owns in one hash ring.
 *
 * @param runs the ring's shards, as the first and last id of each run of consecutive ids
 */
public record RingSlice(int shard, List<Integer> runs) {

  public RingSlice {
    runs = List.copyOf(runs);
  }

  public static RingSlice of(ShardId shard, List<ShardId> ring) {
    var runs = new ArrayList<Integer>(2);
    for (var member : ring) {
      if (!runs.isEmpty() && runs.getLast() + 1 == member.value()) {
        runs.set(runs.size() - 1, member.value());
      } else {
        runs.add(member.value());
        runs.add(member.value());
      }
    }
    return new RingSlice(shard.value(), runs);
  }

  /** Returns true if the ring has no other shard, so that the slice holds all ids. */
  public boolean coversAll() {
    return runs.equals(List.of(shard, shard));
  }

  public List<ShardId> ring() {
    var shards = new ArrayList<ShardId>();
    for (int i = 0; i < runs.size(); i += 2) {
      IntStream.rangeClosed(runs.get(i), runs.get(i + 1))
          .forEach(id -> shards.add(new ShardId(id)));
    }
    return shards;
  }
}
