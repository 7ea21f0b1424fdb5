package io.sampo.cluster.data.hosting;

import io.sampo.cluster.control.catalog.Catalog;
import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CollectionChange;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.MetadataCommandClient;
import io.sampo.runtime.Scheduler;
import io.sampo.shard.handle.ReplicaStatus;
import io.sampo.shard.hosting.LocalReplicaManager;
import io.sampo.shard.hosting.ReplicaRegistry;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.ShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits the transitions from {@link LocalReplicaTransitionPlanner} for this peer's replicas to
 * the coordinator, and retries until they are committed. It examines only the shards that have
 * changed or were set aside, or whose transition is still due. Thread-safe.
 */
public final class ReplicaStateReporter {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaStateReporter.class);
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Catalog catalog;
  private final MetadataCommandClient commands;
  private final ActorRef<LocalReplicaManager.Command> host;
  private final PeerId self;
  private final boolean listener;
  private final boolean opensShards;
  private final ReplicaRegistry replicas;
  private final Scheduler scheduler;
  private final Executor executor;
  private final PendingShards pending = new PendingShards(CollectionChange::shards);

  /** The collections with a command in flight. */
  private final Set<UUID> busy = new HashSet<>();

  public ReplicaStateReporter(
      Catalog catalog,
      MetadataCommandClient commands,
      ActorRef<LocalReplicaManager.Command> host,
      PeerId self,
      boolean listener,
      boolean opensShards,
      ReplicaRegistry replicas,
      Scheduler scheduler,
      Executor executor) {
    this.catalog = catalog;
    this.commands = commands;
    this.host = host;
    this.self = self;
    this.listener = listener;
    this.opensShards = opensShards;
    this.replicas = replicas;
    this.scheduler = scheduler;
    this.executor = executor;
    replicas.onOpened(this::recheck);
  }

  /** Notes a replica that was set aside, because it may have to become Dead. */
  private synchronized void recheck(ReplicaId id) {
    if (replicas.find(id).flatMap(ReplicaStatus::damage).isPresent()) {
      pending.add(id);
    }
  }

  /**
   * Proposes pending state changes of the local replicas. Call it after every catalog change, and
   * after a replica has opened.
   */
  public void reportAll() {
    takeDue().forEach(this::report);
  }

  /** Returns the next command of each collection that has none in flight. */
  private synchronized List<CatalogCommand.SetReplicaStates> takeDue() {
    pending.follow(catalog.state());
    var reports = new ArrayList<CatalogCommand.SetReplicaStates>();
    for (var entry : pending.collections()) {
      if (busy.contains(entry.uuid())) {
        continue;
      }
      var due =
          LocalReplicaTransitionPlanner.due(
              entry, pending.take(entry), self, listener, shard -> isBroken(entry, shard));
      due.forEach(change -> replicaIds(change).forEach(pending::add));
      if (!due.isEmpty()) {
        busy.add(entry.uuid());
        reports.add(due.getFirst());
      }
    }
    return reports;
  }

  private void report(CatalogCommand.SetReplicaStates change) {
    opened(change)
        .thenComposeAsync(_ -> commands.execute(change, LIMIT), executor)
        .whenComplete((_, failure) -> {
          finish(change.collection());
          if (failure == null) {
            reportAll();
          } else {
            LOG.debug(
                "Cannot report replica states of collection {} yet: {}",
                change.collection(),
                failure.toString());
            scheduler.later(PAUSE, executor, this::reportAll);
          }
        });
  }

  private synchronized void finish(UUID collection) {
    busy.remove(collection);
  }

  private static List<ReplicaId> replicaIds(CatalogCommand.SetReplicaStates change) {
    return change.shards().stream()
        .map(shard -> new ReplicaId(change.collection(), shard))
        .toList();
  }

  /** A blocked replica stays in sync, because the others may be down when it opens again. */
  private boolean isBroken(CollectionEntry entry, ShardId shard) {
    return opensShards
        && replicas
            .find(entry.replica(shard))
            .filter(replica -> !replica.isBlocked())
            .flatMap(ReplicaStatus::damage)
            .isPresent();
  }

  /**
   * If the change makes replicas Active, waits until they are open. For any other change, completes
   * immediately.
   */
  private CompletableFuture<Void> opened(CatalogCommand.SetReplicaStates change) {
    var opened = new CompletableFuture<Void>();
    if (change.to().isActive()) {
      host.tell(new LocalReplicaManager.Command.Await(replicaIds(change), opened));
    } else {
      opened.complete(null);
    }
    return opened;
  }
}
