package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.TransferEntry;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.ShardId;
import io.sampo.transfer.actor.ReplicaTransferActor;
import io.sampo.transfer.actor.TransferActor;
import io.sampo.transfer.model.Transfer;
import io.sampo.transfer.port.ShardTransferClusterClient;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one child actor of the coordinator per transfer in the catalog, and respawns a child that
 * has stopped. Confined to the coordinator's thread.
 */
final class TransferActorManager<T> {
  private static final Logger LOG = LoggerFactory.getLogger(TransferActorManager.class);

  private final ActorContext<T> context;
  private final ShardTransferClusterClient port;
  private final Map<Long, Child> children = new HashMap<>();
  private long spawned;

  private record Child(Transfer transfer, ShardId target, ActorRef<TransferActor.Command> actor) {}

  TransferActorManager(ActorContext<T> context, ShardTransferClusterClient port) {
    this.context = context;
    this.port = port;
  }

  /**
   * Starts an actor for each transfer in {@code state} that has none, and stops the actors of
   * transfers that have ended.
   */
  void follow(CatalogState state) {
    var ended = new HashMap<>(children);
    for (var collection : state.busyCollections()) {
      for (var entry : collection.transfers()) {
        var child = ended.remove(entry.number());
        if (child == null || context.getChild(child.actor().path().name()).isEmpty()) {
          children.put(entry.number(), spawn(collection, entry));
        }
      }
    }
    children.keySet().removeAll(ended.keySet());
    for (var child : ended.values()) {
      context.stop(child.actor());
      state
          .collection(child.transfer().replica().collection())
          .ifPresent(collection -> logEnd(child, collection));
    }
  }

  private Child spawn(CollectionEntry collection, TransferEntry entry) {
    var transfer = entry.of(collection);
    var target = new ShardId(entry.target());
    var targetState = collection.stateAt(transfer.to(), target).orElse(ReplicaState.DEAD);
    LOG.info("Starting {}", transfer.describe());
    var behavior = ReplicaTransferActor.of(transfer, targetState, port).behavior();
    return new Child(
        transfer,
        target,
        context.spawn(behavior, "transfer-" + transfer.number() + "-" + ++spawned));
  }

  /**
   * Logs how a transfer ended. The transfer's own actor cannot log this, because a client or a
   * replica failure can also abort the transfer.
   */
  private static void logEnd(Child child, CollectionEntry collection) {
    var to = child.transfer().to();
    if (collection.stateAt(to, child.target()).filter(ReplicaState::isActive).isPresent()) {
      LOG.info("Finished {}", child.transfer().describe());
    } else if (collection.transfers().stream()
        .noneMatch(next -> next.target() == child.target().value() && next.to() == to.value())) {
      LOG.warn("Aborted {}", child.transfer().describe());
    }
  }
}
