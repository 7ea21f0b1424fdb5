package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.shard.actor.LocalReplicaManager;
import io.sampo.shard.actor.ReplicaHandle;
import io.sampo.shard.actor.ReplicaRegistry;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the transitions from {@link LocalReplicaTransitionPlanner} for this peer's replicas to
 * the coordinator, and retries until they are committed.
 */
public final class ReplicaStateReporter {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateReporter.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Catalog catalog;
  private final MetadataCommandClient gateway;
  private final ActorRef<LocalReplicaManager.Command> host;
  private final PeerId self;
  private final boolean listener;
  private final boolean opensShards;
  private final ReplicaRegistry replicas;
  private final Executor executor;
  private final Set<UUID> busy = ConcurrentHashMap.newKeySet();

  public ReplicaStateReporter(
      Catalog catalog,
      MetadataCommandClient gateway,
      ActorRef<LocalReplicaManager.Command> host,
      PeerId self,
      boolean listener,
      boolean opensShards,
      ReplicaRegistry replicas,
      Executor executor) {
    this.catalog = catalog;
    this.gateway = gateway;
    this.host = host;
    this.self = self;
    this.listener = listener;
    this.opensShards = opensShards;
    this.replicas = replicas;
    this.executor = executor;
  }

  /** Proposes pending state changes of the local replicas. Call it after every catalog change. */
  public void reportAll() {
    catalog.state().collections().values().forEach(this::report);
  }

  private void report(CollectionEntry entry) {
    var due =
        LocalReplicaTransitionPlanner.due(entry, self, listener, shard -> isBroken(entry, shard));
    if (due.isEmpty() || !busy.add(entry.uuid())) {
      return;
    }
    var change = due.get();
    opened(entry, change)
        .thenComposeAsync(_ -> gateway.execute(change, LIMIT), executor)
        .whenComplete(
            (_, failure) -> {
              busy.remove(entry.uuid());
              if (failure == null) {
                again(entry.uuid());
              } else {
                LOG.debug(
                    "Cannot report replica states of collection {} yet: {}",
                    entry.name(),
                    failure.toString());
                CompletableFuture.delayedExecutor(PAUSE.toMillis(), TimeUnit.MILLISECONDS, executor)
                    .execute(this::reportAll);
              }
            });
  }

  private boolean isBroken(CollectionEntry entry, ShardId shard) {
    return opensShards
        && replicas.find(entry.replica(shard)).flatMap(ReplicaHandle::damage).isPresent();
  }

  /**
   * If the change makes replicas Active, waits until they are open. For any other change, completes
   * immediately.
   */
  private CompletableFuture<Void> opened(
      CollectionEntry entry, CatalogCommand.SetReplicaStates change) {
    var opened = new CompletableFuture<Void>();
    if (change.to().isActive()) {
      host.tell(
          new LocalReplicaManager.Command.Await(
              change.shards().stream().map(entry::replica).toList(), opened));
    } else {
      opened.complete(null);
    }
    return opened;
  }

  private void again(UUID collection) {
    catalog.state().collection(collection).ifPresent(this::report);
  }
}
