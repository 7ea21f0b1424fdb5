package io.sampo.cluster.data.custody;

import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ReshardingRules;
import io.sampo.cluster.control.catalog.ShardContent;
import io.sampo.cluster.data.custody.Copy.Place;
import io.sampo.cluster.data.custody.CopyRecord.Reason;
import io.sampo.cluster.data.hosting.ShardFolders;
import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps hard links to each local replica from just before a resharding changes its {@link
 * ShardContent}, in {@code resharded/}. A copy that fails is not repeated, and a diverged replica
 * then stays set aside. Thread-safe.
 */
record ReshardingCopier(Custody.Dependencies dependencies, Custodian custodian, Disposer disposer) {
  private static final Logger LOG = LoggerFactory.getLogger(ReshardingCopier.class);

  /**
   * Copies the replicas whose content a change alters. Does not block. It must run before the
   * change is visible, so that each replica gets the request ahead of the resharding's writes.
   */
  void follow(CollectionChange change) {
    var before = change.before();
    var after = change.after();
    var resharding = after == null ? null : after.resharding();
    if (before == null
        || after == null
        || resharding == null
        || before.hasSameReshardingState(after)
        || !dependencies.window().isOpen()) {
      return;
    }
    for (var shard : ReshardingRules.shards(before, resharding.key())) {
      if (before
              .stateAt(dependencies.probe().self(), shard)
              .filter(ReplicaState::isActive)
              .isPresent()
          && !ShardContent.of(before, shard).equals(ShardContent.of(after, shard))) {
        copy(before, shard, Place.RESHARDED);
      }
    }
  }

  /** Copies a replica that is in sync, and completes with false if that has failed. */
  CompletionStage<Boolean> copy(CollectionEntry entry, ShardId shard, Place place) {
    var replica = dependencies.probe().replicas().findOpen(entry.replica(shard));
    if (replica.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    var scratch = dependencies.contents().newScratch();
    return replica
        .get()
        .files()
        .freeze(scratch.resolve(shard.toString()))
        .thenRunAsync(() -> publish(entry, shard, scratch, place), dependencies.executor())
        .handleAsync(
            (_, failure) -> {
              if (failure != null) {
                LOG.warn(
                    "Cannot keep a copy of {}: {}",
                    dependencies.folders().of(entry, shard),
                    Futures.cause(failure).getMessage());
                dependencies.contents().discard(scratch);
              }
              return failure == null;
            },
            dependencies.executor());
  }

  private void publish(CollectionEntry entry, ShardId shard, Path scratch, Place place) {
    var disk = dependencies.records().disk();
    ShardFolders.subfolders(scratch.resolve(shard.toString())).forEach(disk::forceFolder);
    ShardFolders.describe(disk, dependencies.folders().of(entry, shard), scratch);
    var content = ShardContent.of(entry, shard);
    var record =
        CopyRecord.of(dependencies.lineage().cluster(), entry, shard)
            .withContent(content)
            .withReason(Reason.RESHARDED, dependencies.catalog().state().index());
    var earlier = dependencies.records().list(Place.RESHARDED);
    var copy = disposer.store().publish(scratch, record, place, content.toNumber());
    custodian.watch(copy.folder(), place);
    // Only the newest copy of a content may be reinstalled.
    var contents = dependencies.contents();
    earlier.stream()
        .filter(other -> other.isOf(record.id()) && other.known().isShardOf(entry))
        .filter(other -> place == Place.RESHARDED && other.known().content().equals(content))
        .filter(other ->
            contents.operationsIn(copy.folder()).covers(contents.operationsIn(other.folder())))
        .forEach(other -> disposer.dispose(other, CopyRule.COVERED, null));
  }
}
