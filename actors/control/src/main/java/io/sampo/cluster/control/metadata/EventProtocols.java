package io.sampo.cluster.control.metadata;

import io.sampo.cluster.control.catalog.CatalogEvent;
import io.sampo.cluster.wire.PeerProtocolVersions;

/** Tells which catalog events an older peer cannot read, or would read without obeying them. */
final class EventProtocols {
  private EventProtocols() {}

  /** Returns the peer protocol version that an event needs, or 0 for a type from before 0.5.0. */
  static int neededBy(CatalogEvent event) {
    return switch (event) {
      case CatalogEvent.PeerRemovalStarted _ -> PeerProtocolVersions.RELEASE_0_5;
      case CatalogEvent.PeerReplaced _ -> PeerProtocolVersions.RELEASE_0_6;
      case CatalogEvent.DeletionKept _, CatalogEvent.DeletionUndone _ ->
          PeerProtocolVersions.RELEASE_0_7;
      case CatalogEvent.CollectionCreated _,
          CatalogEvent.CollectionReconfigured _,
          CatalogEvent.CollectionDeleted _,
          CatalogEvent.IndexCreated _,
          CatalogEvent.IndexDropped _,
          CatalogEvent.ShardKeyCreated _,
          CatalogEvent.ShardKeyDropped _,
          CatalogEvent.AliasSet _,
          CatalogEvent.AliasRemoved _,
          CatalogEvent.ReplicaStateSet _,
          CatalogEvent.TransferStarted _,
          CatalogEvent.TransferFinished _,
          CatalogEvent.TransferAborted _,
          CatalogEvent.ReshardingStarted _,
          CatalogEvent.MultiShardReshardingStarted _,
          CatalogEvent.ReshardingAdvanced _,
          CatalogEvent.ReshardingEnded _,
          CatalogEvent.PeerRemoved _,
          CatalogEvent.LeaderElected _,
          CatalogEvent.IncarnationRaised _,
          CatalogEvent.RestoreChanged _,
          CatalogEvent.CollectionForked _,
          CatalogEvent.KeySet _,
          CatalogEvent.KeyRemoved _ ->
          0;
    };
  }
}
