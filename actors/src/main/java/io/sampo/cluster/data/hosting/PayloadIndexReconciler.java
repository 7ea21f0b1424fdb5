package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.data.collection.write.InternalWriteService;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.UpdateOperation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and drops payload indexes on local replicas so that they match the catalog. This repairs
 * changes that were missed while the peer was down or in recovery mode. It runs a few seconds after
 * each catalog change, so that the client's request normally applies the change first. It examines
 * only the replicas that have changed or opened, and those that it could not confirm yet.
 */
public final class PayloadIndexReconciler {
  private static final Logger LOG = LoggerFactory.getLogger(PayloadIndexReconciler.class);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final Catalog catalog;
  private final ReplicaRegistry replicas;
  private final InternalWriteService updates;
  private final PeerId self;
  private final Executor executor;
  private final AtomicBoolean waiting = new AtomicBoolean();

  /** Guarded by {@code this}. */
  private final PendingShards pending =
      new PendingShards(change -> change.shardsAffectedBy(CollectionEntry::indexes));

  public PayloadIndexReconciler(
      Catalog catalog,
      ReplicaRegistry replicas,
      InternalWriteService updates,
      PeerId self,
      Executor executor) {
    this.catalog = catalog;
    this.replicas = replicas;
    this.updates = updates;
    this.self = self;
    this.executor = executor;
    replicas.onOpened(this::recheck);
  }

  private synchronized void recheck(ReplicaId id) {
    pending.add(id);
  }

  /** Schedules a reconciliation. Calls made before that reconciliation starts are coalesced. */
  public void schedule() {
    if (waiting.compareAndSet(false, true)) {
      CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, executor)
          .execute(this::reconcileAll);
    }
  }

  private void reconcileAll() {
    waiting.set(false);
    for (var shard : takePending()) {
      boolean confirmed = false;
      try {
        confirmed = reconcile(shard);
      } catch (RuntimeException e) {
        LOG.debug("Cannot check the payload indexes of {} yet: {}", shard, e.toString());
      }
      if (!confirmed) {
        recheck(shard);
      }
    }
  }

  private synchronized List<ReplicaId> takePending() {
    pending.follow(catalog.state());
    return pending.collections().stream()
        .flatMap(entry -> pending.take(entry).stream().map(entry::replica))
        .toList();
  }

  /**
   * Returns true if the replica's indexes already match the catalog, or it is not assigned here.
   */
  private boolean reconcile(ReplicaId id) {
    var shard = id.shard();
    var entry = catalog.state().collection(id.collection()).orElse(null);
    if (entry == null || entry.stateAt(self, shard).isEmpty()) {
      return true;
    }
    var replica = replicas.find(id).filter(found -> found.view().isPresent());
    if (replica.isEmpty()) {
      return false;
    }

    var made = replica.get().info().indexedPoints().keySet();
    entry
        .indexes()
        .forEach(
            (field, schema) -> {
              var path = JsonPath.of(field);
              if (!made.contains(path)) {
                LOG.info(
                    "Creating the missing payload index {} on shard {} of collection {}",
                    field,
                    shard,
                    entry.name());
                repair(id, new UpdateOperation.CreateFieldIndex(path, schema));
              }
            });
    // Read the catalog again, or an index that was created meanwhile would be dropped.
    var wanted = catalog.state().collection(entry.uuid()).orElse(entry).indexes().keySet();
    for (var field : made) {
      if (wanted.stream().map(JsonPath::of).noneMatch(field::equals)) {
        LOG.info(
            "Dropping the deleted payload index {} from shard {} of collection {}",
            field.text(),
            shard,
            entry.name());
        repair(id, new UpdateOperation.DeleteFieldIndex(field));
      }
    }
    return made.equals(wanted.stream().map(JsonPath::of).collect(Collectors.toSet()));
  }

  private void repair(ReplicaId id, UpdateOperation operation) {
    try {
      updates.repair(id, operation);
    } catch (RejectedExecutionException _) {
      LOG.debug("Skipping a payload index repair because the node is stopping");
    }
  }
}
