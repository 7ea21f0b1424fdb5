package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.shard.actor.LocalReplica;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.io.Disk;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.journal.WalOwner;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** This node's replicas, as the WAL sees them when it has found damage. */
public record LocalWalOwner(
    Disk disk,
    ShardFolders folders,
    Supplier<CatalogState> catalog,
    ReplicaRegistry registry,
    Consumer<StorageFailure> issues)
    implements WalOwner {

  /** Lists the folders, because the catalog may be behind when the WAL opens. */
  @Override
  public Set<String> persistenceIds() {
    return new StoredReplicas(disk, folders, catalog.get())
        .ids()
        .map(ReplicaId::persistenceId)
        .collect(Collectors.toSet());
  }

  @Override
  public void onDamage(StorageFailure.Corrupt damage) {
    issues.accept(damage);
    for (var replica : registry.resident().values()) {
      if (replica instanceof LocalReplica local) {
        local.flushSoon();
      }
    }
  }
}
