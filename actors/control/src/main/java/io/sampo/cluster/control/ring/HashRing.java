package io.sampo.cluster.control.ring;

import io.sampo.storage.filter.PointIdShardingHash;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.Condition;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ShardId;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Maps points to shards by consistent hashing, with 100 virtual nodes per shard. When a shard is
 * added, points move only to that shard. When a shard is removed, only its points move. The mapping
 * is the same on all peers and in all versions. Immutable.
 */
public final class HashRing {
  private static final int VIRTUAL_NODES = 100;

  /**
   * During a resharding, each change of the catalog and each retried write needs the same rings.
   */
  private static final AtomicReferenceArray<Recent> RECENT = new AtomicReferenceArray<>(32);

  private record Recent(List<ShardId> shards, HashRing ring) {}

  /**
   * The sorted hash positions of the virtual nodes. The hashes are unsigned, so their sign bit is
   * flipped to make Java's signed binary search work.
   */
  private final long[] positions;

  private final ShardId[] owners;

  /** The part of all hashes that each shard owns. */
  private final Map<ShardId, Double> fractions = new HashMap<>();

  /** Returns the ring of these shards, which may be one that was built recently. */
  public static HashRing of(List<ShardId> shards) {
    int slot = Math.floorMod(shards.hashCode(), RECENT.length());
    var known = RECENT.get(slot);
    if (known == null || !known.shards.equals(shards)) {
      known = new Recent(List.copyOf(shards), new HashRing(shards));
      RECENT.set(slot, known);
    }
    return known.ring;
  }

  public HashRing(Collection<ShardId> shards) {
    var ids = shards.toArray(ShardId[]::new);
    var hashes = new long[ids.length * VIRTUAL_NODES];
    for (int i = 0; i < hashes.length; i++) {
      long index = i % VIRTUAL_NODES;
      long word = Integer.toUnsignedLong(ids[i / VIRTUAL_NODES].value()) | index << 32;
      hashes[i] = SipHash.of(word) ^ Long.MIN_VALUE;
    }
    positions = hashes.clone();
    Arrays.sort(positions);
    owners = new ShardId[hashes.length];
    for (int i = 0; i < hashes.length; i++) {
      int at = Arrays.binarySearch(positions, hashes[i]);
      while (at > 0 && positions[at - 1] == hashes[i]) {
        at--;
      }
      while (owners[at] != null) { // equal hashes keep the order of their shards
        at++;
      }
      owners[at] = ids[i / VIRTUAL_NODES];
    }
    for (int i = 0; i < positions.length; i++) {
      long arc = positions[i] - positions[Math.floorMod(i - 1, positions.length)]; // unsigned
      fractions.merge(owners[i], (arc >>> 1) * 0x1p-63, Double::sum);
    }
  }

  /** Returns the part of all ids that a shard owns, or 1 if the ring lacks the shard. */
  public double fraction(ShardId shard) {
    return Math.min(1, fractions.getOrDefault(shard, 1.0));
  }

  /** Returns the shard that owns a point. The ring must not be empty. */
  public ShardId owner(PointId id) {
    int found = Arrays.binarySearch(positions, PointIdShardingHash.of(id));
    int at = found >= 0 ? found : -found - 1;
    return owners[at == owners.length ? 0 : at];
  }

  /** Returns a filter condition that matches the points in the shard's hash ranges. */
  public Condition.HashIn owns(ShardId shard) {
    var bounds = new long[owners.length + 1];
    int count = 0;
    boolean inside = owners[0].equals(shard);
    for (int i = 0; i < owners.length; i++) {
      boolean next = owners[i + 1 == owners.length ? 0 : i + 1].equals(shard);
      if (next != inside) {
        bounds[count++] = positions[i];
        inside = next;
      }
    }
    return new Condition.HashIn(owners[0].equals(shard), Arrays.copyOf(bounds, count));
  }
}
