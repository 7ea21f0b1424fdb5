package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogState;
import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.coordinator.CollectionSupervisor.Command;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;

/**
 * Sends wake-up messages to the {@link CollectionSupervisor} of each collection with pending work,
 * both periodically and when the collection changes. A message also restarts a supervisor whose
 * peer has died.
 *
 * <p>If a supervisor does not acknowledge, the coordinator runs a local substitute as a child
 * actor. This can happen if the catalog on the supervisor's peer lags, or if Cluster Sharding
 * routes to a region that is gone. Pekko may not notice the loss of a region, because untrusted
 * mode drops death watch messages. {@link LocalSupervisors} runs all supervisors that way. Used on
 * its actor's thread only.
 */
final class CollectionSupervisorKeepAlive {
  /**
   * The number of keep-alive messages sent to a supervisor within its idle timeout. Several are
   * sent, so that a few lost messages do not stop the supervisor.
   */
  private static final int WAKES_PER_TIMEOUT = 5;

  /**
   * How long to wait before replacing an unresponsive supervisor with a local one, while resharding
   * is blocking writes.
   */
  private static final Duration BLOCKED_WRITES_DELAY = Duration.ofSeconds(2);

  private final ActorContext<?> context;
  private final Optional<CollectionSupervisorShardRegion> region;
  private final CollectionSupervisor.Dependencies dependencies;
  private final LongSupplier nanoTime;
  private final Duration wakeInterval;

  /**
   * How long to wait before replacing an unresponsive supervisor with a local one. This is twice
   * the supervisor's idle timeout.
   */
  private final Duration fallbackDelay;

  private Map<UUID, Contact> contacts = Map.of();

  /**
   * Tracks the wake-up messages sent to one supervisor. It holds the send times of the most recent
   * message and of the oldest unacknowledged one.
   */
  private static final class Contact {
    CollectionEntry entry;
    long wokenNanos;
    long silentSinceNanos;
    volatile boolean acknowledged = true;

    Contact(CollectionEntry entry) {
      this.entry = entry;
    }
  }

  CollectionSupervisorKeepAlive(ActorContext<?> context, CollectionSupervisorShardRegion region) {
    this(context, Optional.of(region), region.dependencies());
  }

  /** Runs the supervisors as children of the calling actor if there is no region. */
  CollectionSupervisorKeepAlive(
      ActorContext<?> context,
      Optional<CollectionSupervisorShardRegion> region,
      CollectionSupervisor.Dependencies dependencies) {
    this.context = context;
    this.region = region;
    this.dependencies = dependencies;
    this.nanoTime = dependencies.nanoTime();
    this.wakeInterval = dependencies.idleTimeout().dividedBy(WAKES_PER_TIMEOUT);
    this.fallbackDelay = dependencies.idleTimeout().multipliedBy(2);
  }

  /**
   * Sends a wake-up message to each supervisor that has work, if its collection has changed or the
   * wake-up interval has elapsed. Call this after each catalog change and periodically.
   */
  void follow(CatalogState state) {
    long now = nanoTime.getAsLong();
    var busy = new HashMap<UUID, Contact>();
    var entries = new LinkedHashMap<UUID, CollectionEntry>();
    state.busyCollections().forEach(entry -> entries.put(entry.uuid(), entry));
    for (var job : dependencies.jobs()) {
      for (var due : job.dueCollections(state)) {
        state.collection(due).ifPresent(entry -> entries.put(due, entry));
      }
    }
    for (var entry : entries.values()) {
      var known = contacts.get(entry.uuid());
      var contact = known == null ? new Contact(entry) : known;
      busy.put(entry.uuid(), contact);
      if (known == null
          || !entry.equals(known.entry)
          || now - known.wokenNanos >= wakeInterval(entry).toNanos()) {
        contact.entry = entry;
        contact.wokenNanos = now;
        wake(contact, state.index());
      }
    }

    contacts = busy;
  }

  private Duration fallbackDelay(CollectionEntry entry) {
    var resharding = entry.resharding();
    return resharding != null && resharding.stage().blocksWrites()
        ? BLOCKED_WRITES_DELAY
        : fallbackDelay;
  }

  private Duration wakeInterval(CollectionEntry entry) {
    return Collections.min(List.of(wakeInterval, fallbackDelay(entry).dividedBy(2)));
  }

  private void wake(Contact contact, long index) {
    var collection = contact.entry.uuid();
    if (contact.acknowledged) {
      contact.acknowledged = false;
      contact.silentSinceNanos = contact.wokenNanos;
    }
    region.ifPresent(
        sharded -> sharded.wake(collection, index).thenRun(() -> contact.acknowledged = true));
    var name = "supervisor-" + collection;
    var fallback = context.getChild(name).map(ActorRef::<Command>unsafeUpcast);
    if (region.isPresent()
        && contact.wokenNanos - contact.silentSinceNanos < fallbackDelay(contact.entry).toNanos()) {
      fallback.ifPresent(context::stop);
    } else {
      fallback
          .orElseGet(() -> spawnFallback(contact.entry, name))
          .tell(new Command.Wake(index, context.getSystem().ignoreRef()));
    }
  }

  private ActorRef<Command> spawnFallback(CollectionEntry entry, String name) {
    if (region.isPresent()) {
      context
          .getLog()
          .warn(
              "The supervisor of collection {} has not responded for {} s; running its workflows here",
              entry.name(),
              fallbackDelay(entry).toSeconds());
    }
    return context.spawn(
        CollectionSupervisor.create(
            entry.uuid(), dependencies, self -> self.tell(CollectionSupervisor.Stop.STOP)),
        name);
  }
}
