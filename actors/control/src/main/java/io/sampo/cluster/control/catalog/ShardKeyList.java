package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonCreator;
import io.sampo.storage.model.ShardKey;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The shard keys of a collection in creation order, indexed by key and by shard. Immutable; its
 * versions share their unchanged parts.
 *
 * <p>Creation order is the order of the keys' first shards, because shard ids only grow and
 * resharding never removes the first shard of a key.
 */
public final class ShardKeyList extends AbstractList<ShardKeyEntry> {
  static final ShardKeyList EMPTY =
      new ShardKeyList(
          PersistentMap.empty(), PersistentMap.empty(ShardKeyList::compare), PersistentMap.empty());

  private final PersistentMap<Integer, ShardKeyEntry> byFirstShard;
  private final PersistentMap<ShardKey, ShardKeyEntry> byKey;
  private final PersistentMap<Integer, ShardKey> byShard;

  private ShardKeyList(
      PersistentMap<Integer, ShardKeyEntry> byFirstShard,
      PersistentMap<ShardKey, ShardKeyEntry> byKey,
      PersistentMap<Integer, ShardKey> byShard) {
    this.byFirstShard = byFirstShard;
    this.byKey = byKey;
    this.byShard = byShard;
  }

  @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
  static ShardKeyList copyOf(List<ShardKeyEntry> keys) {
    var list = EMPTY;
    for (var key : keys) {
      list = list.with(key);
    }
    return list;
  }

  private static int compare(ShardKey first, ShardKey second) {
    return switch (first) {
      case ShardKey.Name(var name) ->
          second instanceof ShardKey.Name(var other) ? name.compareTo(other) : 1;
      case ShardKey.Num(var number) ->
          second instanceof ShardKey.Num(var other) ? Long.compare(number, other) : -1;
    };
  }

  /** Returns the keys by the id of their first shard, which never changes. */
  public PersistentMap<Integer, ShardKeyEntry> byFirstShard() {
    return byFirstShard;
  }

  Optional<ShardKeyEntry> find(ShardKey key) {
    return Optional.ofNullable(byKey.get(key));
  }

  Optional<ShardKey> keyOf(int shard) {
    return Optional.ofNullable(byShard.get(shard));
  }

  /** Adds a key, or replaces its shards. */
  ShardKeyList with(ShardKeyEntry entry) {
    var others = without(entry.key());
    var owners = others.byShard;
    for (int shard : entry.shards()) {
      owners = owners.with(shard, entry.key());
    }
    return new ShardKeyList(
        others.byFirstShard.with(entry.firstShard(), entry),
        others.byKey.with(entry.key(), entry),
        owners);
  }

  ShardKeyList without(ShardKey key) {
    var entry = byKey.get(key);
    if (entry == null) {
      return this;
    }
    var owners = byShard;
    for (int shard : entry.shards()) {
      owners = owners.without(shard);
    }
    return new ShardKeyList(byFirstShard.without(entry.firstShard()), byKey.without(key), owners);
  }

  @Override
  public ShardKeyEntry get(int position) {
    return byFirstShard.valueAt(position);
  }

  @Override
  public Iterator<ShardKeyEntry> iterator() {
    return byFirstShard.values().iterator();
  }

  @Override
  public int size() {
    return byFirstShard.size();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ShardKeyList list
        ? byFirstShard.equals(list.byFirstShard)
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
