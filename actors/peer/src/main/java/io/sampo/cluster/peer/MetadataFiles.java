package io.sampo.cluster.peer;

import io.sampo.cluster.control.metadata.ClusterStateHolder;
import io.sampo.cluster.control.metadata.Lineage;
import io.sampo.cluster.control.metadata.StoredMembership;
import io.sampo.cluster.raft.MemberId;
import io.sampo.storage.io.ScrubCursor;
import io.sampo.storage.io.ScrubTarget;
import io.sampo.storage.io.StorageFailure;
import io.sampo.storage.keyvalue.KeyValueStore;
import io.sampo.storage.keyvalue.LevelDbStore;
import io.sampo.storage.keyvalue.LostStoreException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft store of a running node, and the small files that copy parts of it. Keeps those current,
 * scrubs them all, and reports the store's damage. Thread-safe.
 */
final class MetadataFiles implements ScrubTarget {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataFiles.class);

  private final PeerVolume volume;
  private final CompletableFuture<Consumer<StorageFailure>> listener = new CompletableFuture<>();
  private volatile @Nullable LevelDbStore store;
  private volatile Runnable writeCopies = () -> {};

  MetadataFiles(PeerVolume volume) {
    this.volume = volume;
  }

  /** Opens the Raft store. Its user closes it before the next call. */
  KeyValueStore openStore() {
    try {
      var opened = LevelDbStore.open(volume.raftFolder(), this::report);
      store = opened;
      return opened;
    } catch (LostStoreException e) {
      reportLoss(e);
      throw e;
    }
  }

  /** Writes the small files now, and on {@code writes} whenever the registry has changed. */
  void follow(StoredMembership self, ClusterStateHolder metadata, Executor writes) {
    var member = self.member();
    var lineage = self.lineage();
    writeCopies = () -> writeCopies(member, lineage, metadata);
    writeCopies.run();
    var known = new AtomicReference<>(self.state().peers());
    metadata.listen(state -> {
      if (!known.getAndSet(state.peers()).equals(state.peers())) {
        writes.execute(writeCopies);
      }
    });
  }

  private synchronized void writeCopies(
      MemberId member, Lineage lineage, ClusterStateHolder metadata) {
    volume.members().write(member, lineage, metadata.state().peers());
    volume.peerId().write(member.peer());
  }

  /** Verifies and repairs all files, in one step because they are small. */
  @Override
  public void scrub(ScrubCursor cursor) {
    try {
      Optional.ofNullable(store).ifPresent(LevelDbStore::scrub);
    } catch (LostStoreException e) {
      reportLoss(e);
    }
    writeCopies.run();
  }

  private void reportLoss(LostStoreException loss) {
    var advice = loss.getMessage() + ". Restart this node: only a start can refill it";
    LOG.error("{}", advice);
    report(new StorageFailure.Lost(volume.raftFolder(), advice));
  }

  /** Passes all damage to a listener, also what the start has found. */
  void reportTo(Consumer<StorageFailure> damage) {
    listener.complete(damage);
  }

  void report(StorageFailure damage) {
    listener.thenAccept(to -> to.accept(damage));
  }
}
