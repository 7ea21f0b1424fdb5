package io.sampo.cluster.control.catalog;

import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.ShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The events of one command, while the rules decide it. A rule adds events, or rejects the command
 * by throwing a {@link RejectedException}. Not thread-safe.
 */
final class CatalogDraft {
  private final CatalogState state;
  private final List<CatalogEvent> events;
  private boolean isConfirmed;

  CatalogDraft(CatalogState state) {
    this(state, List.of());
  }

  /** Creates a draft that goes on after these events. */
  CatalogDraft(CatalogState state, List<CatalogEvent> events) {
    this.state = state;
    this.events = new ArrayList<>(events);
  }

  static RejectedException gone() {
    return RejectedException.notFound("there is no such collection any more");
  }

  /** Returns the catalog before the first event. */
  CatalogState state() {
    return state;
  }

  /** Returns a collection as it is before the first event, or rejects the command. */
  CollectionEntry collection(UUID uuid) {
    return state.collection(uuid).orElseThrow(CatalogDraft::gone);
  }

  List<CatalogEvent> events() {
    return events;
  }

  /** Returns the catalog index of the next event. */
  long next() {
    return state.index() + events.size() + 1;
  }

  void add(CatalogEvent event) {
    assert event.index() == next() : event + " does not follow catalog index " + (next() - 1);
    events.add(event);
  }

  void setReplica(CollectionEntry entry, ShardId shard, PeerId peer, ReplicaState to) {
    add(new CatalogEvent.ReplicaStateSet(next(), entry.name(), shard.value(), peer.value(), to));
  }

  /** Sets a metadata key, or removes it if the value is null. */
  void setKey(String key, @Nullable String json) {
    add(
        json == null
            ? new CatalogEvent.KeyRemoved(next(), key)
            : new CatalogEvent.KeySet(next(), key, json));
  }

  /** Decides commands in order, each on the state that the earlier ones leave. Yields true. */
  <C> void addAll(List<C> commands, BiConsumer<CatalogDraft, C> rule) {
    var now = state.after(events);
    for (var command : commands) {
      var step = new CatalogDraft(now);
      rule.accept(step, command);
      step.events.forEach(this::add);
      now = now.after(step.events);
    }
    confirm();
  }

  /** Makes the command yield true even if it changes nothing. */
  void confirm() {
    isConfirmed = true;
  }

  /** Accepts the command. It yields true if it has events, or was confirmed. */
  CatalogCommandDecision accept() {
    return new CatalogCommandDecision(events, isConfirmed || !events.isEmpty(), Optional.empty());
  }
}
