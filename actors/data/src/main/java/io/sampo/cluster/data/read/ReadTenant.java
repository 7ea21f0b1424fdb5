package io.sampo.cluster.data.read;

import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.points.FacetRequest;
import io.sampo.cluster.api.points.MatrixRequest;
import io.sampo.cluster.api.points.PointRead;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.ShardKeySelector;
import io.sampo.storage.scheduling.ReadTicket;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Identifies the tenant in whose turns a read runs: the set of shard keys to which its token is
 * bound, or else the set that it selects. A read of many keys so gets one share, not one per key.
 */
final class ReadTenant {
  private ReadTenant() {}

  /** Returns a hash of the keys, which is the same on all peers. */
  static long of(String collection, PointRead<?> request, Rights rights) {
    long tenant = ReadTicket.NO_TENANT;
    for (var key : rights.shardKeys(collection).orElseGet(() -> selectedKeys(request))) {
      tenant +=
          switch (key) {
            case ShardKey.Name(var name) -> SipHash.of(0, name.hashCode());
            case ShardKey.Num(var number) -> SipHash.of(1, number);
          };
    }
    return tenant;
  }

  private static Set<ShardKey> selectedKeys(PointRead<?> request) {
    var keys = new HashSet<ShardKey>();
    switch (request) {
      case PointRead.Retrieve retrieve -> keys.addAll(keys(retrieve.shardKey()));
      case PointRead.Scroll scroll -> keys.addAll(keys(scroll.shardKey()));
      case PointRead.Count count -> keys.addAll(keys(count.shardKey()));
      case FacetRequest facet -> keys.addAll(keys(facet.shardKey()));
      case MatrixRequest matrix -> keys.addAll(keys(matrix.shardKey()));
      case PointRead.Search<?> search ->
          search.queries().forEach(query -> keys.addAll(keys(query.shardKey())));
    }
    return keys;
  }

  private static List<ShardKey> keys(@Nullable ShardKeySelector selector) {
    return selector == null ? List.of() : selector.keys();
  }
}
