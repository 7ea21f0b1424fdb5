package io.sampo.cluster.data.salvage;

import io.sampo.cluster.data.hosting.ReshardingCopies;
import io.sampo.shard.codec.ReplicaStateCodec;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.engine.ShardSnapshotInstaller;
import io.sampo.storage.salvage.Inventory;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a diverged replica its files from before a resharding that the cluster's metadata have
 * lost. The files stand for the whole WAL, so that the resharding's writes are not replayed. The
 * replica counts as diverged until they are installed, so a crash only repeats the rewind.
 */
public record Rewinder(SalvageContext context, Consumer<LocalReplicaManager.Command> host)
    implements ReshardingCopies.Installer {
  private static final Logger LOG = LoggerFactory.getLogger(Rewinder.class);

  @Override
  public CompletionStage<Void> install(ReplicaId id, Path shard) {
    var held = new CompletableFuture<Void>();
    host.accept(new LocalReplicaManager.Command.Hold(id, held));
    return held.thenRunAsync(
        () -> {
          try {
            if (context.arrivals().isDiverged(id)) {
              replace(id, shard);
            }
          } finally {
            host.accept(new LocalReplicaManager.Command.Release(id));
          }
        },
        context.executor());
  }

  private void replace(ReplicaId id, Path shard) {
    var copies = context.copies();
    var folder = context.folder(id);
    var wal = copies.walOf(id, folder);
    var own = ReplicaStateCodec.write(new WalScan(wal).state());
    context.markers().markCurrent(id, folder);
    ShardSnapshotInstaller.rewind(
        folder,
        shard,
        wal.lastLogged(),
        Inventory.nextSegment(copies.disk(), folder),
        earlier -> ReplicaStateCodec.adopted(own, earlier));
    context.wal().truncate(id.persistenceId(), wal.lastLogged());
    context.arrivals().accept(id);
    LOG.warn(
        "Restored {} to its state before a resharding that the cluster's metadata lack", folder);
  }
}
