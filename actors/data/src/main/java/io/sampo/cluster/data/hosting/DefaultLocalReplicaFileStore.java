package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.port.FreeDiskSpaceProvider;
import io.sampo.storage.io.DiskBudget;
import io.sampo.storage.model.PeerId;
import io.sampo.transfer.files.LocalReplicaFileStore;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Gives transfers and snapshot restores access to the files of local replicas. */
public record DefaultLocalReplicaFileStore(
    Path frozen,
    Catalog catalog,
    ShardFolders folders,
    PeerId self,
    FreeDiskSpaceProvider space,
    Consumer<LocalReplicaManager.Command.Adopt> host)
    implements LocalReplicaFileStore {
  @Override
  public Optional<Path> folder(ReplicaId replica) {
    return catalog
        .state()
        .collection(replica.collection())
        .filter(entry -> entry.stateAt(self, replica.shard()).isPresent())
        .map(entry -> folders.of(entry, replica.shard()));
  }

  @Override
  public boolean isComplete(ReplicaId replica) {
    return catalog.state().stateAt(self, replica).filter(ReplicaState::holdsData).isPresent();
  }

  @Override
  public boolean isTransferTarget(ReplicaId replica) {
    return catalog.state().stateAt(self, replica).filter(ReplicaState.RECOVERY::equals).isPresent();
  }

  @Override
  public long freeBytes() {
    return space.claim(DiskBudget.Use.BULK, 0);
  }

  @Override
  public CompletionStage<Void> adopt(ReplicaId replica, Path frozen, BooleanSupplier wanted) {
    var done = new CompletableFuture<Void>();
    host.accept(new LocalReplicaManager.Command.Adopt(replica, frozen, wanted, done));
    return done;
  }
}
