package io.sampo.cluster.control.catalog;

import io.sampo.storage.model.ShardId;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A collection that differs between two versions of the catalog. Both entries have the same id: a
 * reused name is one change that deletes and one that creates.
 *
 * @param before {@code null} if the collection was created
 * @param after {@code null} if the collection was deleted
 */
public record CollectionChange(@Nullable CollectionEntry before, @Nullable CollectionEntry after) {
  /** Returns the collection's latest entry. */
  public CollectionEntry entry() {
    return Objects.requireNonNull(after == null ? before : after);
  }

  /** Returns true if the collection was created or deleted, or this part of it differs. */
  public boolean affects(Function<CollectionEntry, ?> part) {
    return before == null
        || after == null
        || !Objects.equals(part.apply(before), part.apply(after));
  }

  /**
   * Returns the shards that were added or removed, or whose replicas, fencing tokens or transfers
   * differ, in ascending order.
   */
  public List<ShardId> shards() {
    if (before == null || after == null) {
      return entry().shardIds();
    }
    var shards = new TreeSet<Integer>();
    after.shards().changesSince(before.shards()).forEach(change -> shards.add(change.key()));
    after.epochs().changesSince(before.epochs()).forEach(change -> shards.add(change.key()));
    if (!before.transfers().equals(after.transfers())) {
      addShardsOfMissing(before.transfers(), after.transfers(), shards);
      addShardsOfMissing(after.transfers(), before.transfers(), shards);
    }
    return shards.stream().map(ShardId::new).toList();
  }

  /** Returns {@link #shards}, and all other shards too if this part of the collection differs. */
  public List<ShardId> shardsAffectedBy(Function<CollectionEntry, ?> part) {
    if (before == null || after == null || !affects(part)) {
      return shards();
    }
    var shards = new TreeSet<>(before.shards().keySet());
    shards.addAll(after.shards().keySet());
    return shards.stream().map(ShardId::new).toList();
  }

  private static void addShardsOfMissing(
      List<TransferEntry> transfers, List<TransferEntry> from, Set<Integer> shards) {
    var present = new HashSet<>(from);
    for (var transfer : transfers) {
      if (!present.contains(transfer)) {
        shards.add(transfer.shard());
        shards.add(transfer.target());
      }
    }
  }
}
