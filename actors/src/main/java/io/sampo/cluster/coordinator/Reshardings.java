package io.sampo.cluster.coordinator;

import io.sampo.cluster.catalog.CatalogState;
import io.sampo.cluster.catalog.CollectionEntry;
import io.sampo.cluster.resharding.ReshardingActor;
import io.sampo.cluster.resharding.ReshardingEvent;
import io.sampo.cluster.resharding.ReshardingPort;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * The coordinator's children: one for each resharding in the metadata, no other. Used by the
 * coordinator's thread.
 */
final class Reshardings<T> {
  private final ActorContext<T> context;
  private final ReshardingPort port;
  private final Map<Long, Child> children = new HashMap<>();
  private long spawned;

  /** One of them, and what it was told last. */
  private record Child(ActorRef<ReshardingEvent> actor, CollectionEntry entry) {}

  Reshardings(ActorContext<T> context, ReshardingPort port) {
    this.context = context;
    this.port = port;
  }

  /** Begins and ends children so that they are what the metadata say, and tells them of changes. */
  void follow(CatalogState state) {
    Set<Long> wanted = new HashSet<>();
    for (var entry : state.collections().values()) {
      var resharding = entry.resharding();
      if (resharding != null) {
        wanted.add(resharding.number());
        follow(resharding.number(), entry);
      }
    }
    children
        .entrySet()
        .removeIf(
            child -> {
              boolean over = !wanted.contains(child.getKey());
              if (over) {
                context.stop(child.getValue().actor());
              }
              return over;
            });
  }

  private void follow(long number, CollectionEntry entry) {
    var child = children.get(number);
    if (child == null || !isRunning(child)) {
      var actor =
          context.spawn(
              ReshardingActor.create(entry, port), "resharding-" + number + "-" + ++spawned);
      children.put(number, new Child(actor, entry));
    } else if (!child.entry().equals(entry)) {
      child.actor().tell(new ReshardingEvent.CatalogUpdated(entry));
      children.put(number, new Child(child.actor(), entry));
    }
  }

  private boolean isRunning(Child child) {
    return context.getChildren().stream().anyMatch(ref -> ref.path().equals(child.actor().path()));
  }
}
