package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaId;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * The fact that a shard serves files which may lack acknowledged writes. It stays in a metadata
 * key, so that every peer reports it until an operator acknowledges it.
 *
 * @param cause completes "The shard may lack points, because"
 */
public record PossibleLoss(ReplicaId shard, String cause) {
  private static final String PREFIX = VolumeRules.PREFIX + "lost/";

  public static List<PossibleLoss> recordedIn(CatalogState state) {
    return VolumeRules.keys(state, PREFIX).stream()
        .flatMap(key -> state.value(key, PossibleLoss.class).stream())
        .toList();
  }

  /** Returns the keys of a collection's losses. */
  static Set<String> keys(CatalogState state, UUID collection) {
    return VolumeRules.keys(state, PREFIX + collection);
  }

  public CatalogCommand.SetKey record() {
    return new CatalogCommand.SetKey(key(), CatalogCodec.text(this));
  }

  public CatalogCommand acknowledge() {
    return new CatalogCommand.SetKey(key(), null);
  }

  private String key() {
    return PREFIX + shard.collection() + "/" + shard.shard();
  }
}
