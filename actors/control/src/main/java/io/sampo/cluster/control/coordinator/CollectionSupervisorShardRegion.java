package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.coordinator.CollectionSupervisor.Command;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityContext;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * This peer's Cluster Sharding region for {@link CollectionSupervisor} entities, whose ids are
 * collection UUIDs. It lives as long as its actor system. Thread-safe.
 */
public final class CollectionSupervisorShardRegion {
  /** The path in {@code reference.conf} of the Cluster Sharding settings for supervisors. */
  public static final String CONFIG_PATH = "sampo.supervisor-region";

  /**
   * The paths of the Cluster Sharding actors that other members send messages to. Pekko remoting
   * must be configured to trust these paths.
   */
  public static final List<String> REMOTE_PATHS =
      List.of(
          "/system/sharding/collectionCoordinator",
          "/system/sharding/collectionCoordinator/singleton/coordinator",
          "/system/sharding/workflowsReplicator");

  private static final EntityTypeKey<Command> TYPE =
      EntityTypeKey.create(Command.class, "collection");

  private final ClusterSharding sharding;
  private final CollectionSupervisor.Dependencies dependencies;

  public CollectionSupervisorShardRegion(
      ActorSystem<?> system, CollectionSupervisor.Dependencies dependencies) {
    this.sharding = ClusterSharding.get(system);
    this.dependencies = dependencies;
    sharding.init(
        Entity.of(TYPE, entity -> supervisor(entity, dependencies))
            .withStopMessage(CollectionSupervisor.Stop.STOP));
  }

  private static Behavior<Command> supervisor(
      EntityContext<Command> entity, CollectionSupervisor.Dependencies dependencies) {
    return CollectionSupervisor.create(
        UUID.fromString(entity.getEntityId()),
        dependencies,
        self -> entity.getShard().tell(new ClusterSharding.Passivate<>(self)));
  }

  /** Starts the collection's supervisor if necessary; completes when it acknowledges. */
  CompletionStage<Done> wake(UUID collection, long catalogIndex) {
    return sharding
        .entityRefFor(TYPE, collection.toString())
        .ask(replyTo -> new Command.Wake(catalogIndex, replyTo), dependencies.idleTimeout());
  }

  CollectionSupervisor.Dependencies dependencies() {
    return dependencies;
  }
}
