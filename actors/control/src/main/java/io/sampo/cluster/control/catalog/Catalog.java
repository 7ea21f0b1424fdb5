package io.sampo.cluster.control.catalog;

import io.sampo.runtime.Futures;
import io.sampo.runtime.Scheduler;
import io.sampo.storage.io.StorageException;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * This peer's copy of the catalog, the cluster's metadata about collections, aliases and replicas.
 * It is available immediately at startup. A change made through this peer is visible here before it
 * is acknowledged. Any thread may read; a single thread publishes committed states.
 */
public final class Catalog {
  private final List<Consumer<CatalogState>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<CatalogState>> collectionListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<CatalogState>> guards = new ArrayList<>();
  private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> waiting =
      new ConcurrentSkipListMap<>();
  private final Scheduler scheduler;
  private volatile CatalogState state;

  /** The index of the last state that all listeners have received. It trails that of the state. */
  private volatile long notifiedIndex;

  public Catalog(CatalogState state, Scheduler scheduler) {
    this.state = state;
    this.scheduler = scheduler;
    notifiedIndex = state.index();
  }

  public CatalogState state() {
    return state;
  }

  /**
   * Registers a listener for each new catalog state. The listener runs on the publishing thread.
   */
  public void listen(Consumer<CatalogState> listener) {
    listeners.add(listener);
  }

  /**
   * Registers a listener that receives the new catalog state whenever a collection is created,
   * changed or deleted. To examine only what has changed, it compares that state with the last one
   * that it saw, using {@link CatalogState#changesSince}.
   */
  public void listenToCollections(Consumer<CatalogState> listener) {
    collectionListeners.add(listener);
  }

  /**
   * Passes the current state to {@code guard}, and then each state with changed collections before
   * any thread can read it. The guard must not block or throw.
   */
  public synchronized void guardCollections(Consumer<CatalogState> guard) {
    guards.add(guard);
    guard.accept(state);
  }

  /**
   * Makes {@code next} the current state, unless it is older than the current one. Listeners are
   * notified only if the catalog index advances.
   */
  public void publish(CatalogState next) {
    var before = state;
    if (next.index() < before.index()) {
      return;
    }
    boolean collectionsChanged = !next.collections().equals(before.collections());
    synchronized (this) {
      if (collectionsChanged) {
        guards.forEach(guard -> guard.accept(next));
      }
      state = next;
    }
    if (next.index() > before.index()) {
      if (collectionsChanged) {
        MetadataListenerNotifier.notifyEach(collectionListeners, next);
      }
      MetadataListenerNotifier.notifyEach(listeners, next);
      notifiedIndex = next.index();
      waiting
          .headMap(next.index(), true)
          .values()
          .forEach(waiter -> waiter.completeAsync(() -> null, scheduler));
      waiting.headMap(next.index(), true).clear();
    }
  }

  /**
   * Runs a request to a collection. A deletion closes the collection's replicas under its requests,
   * which looks like an outage to them, so their errors then become "not found".
   *
   * @param name the name or alias by which the client has asked for {@code entry}
   */
  public <T> CompletionStage<T> unlessDeleted(
      String name, CollectionEntry entry, Supplier<CompletionStage<T>> request) {
    var response = RejectedException.catching(request);
    return response.exceptionallyCompose(failure ->
        state.collection(entry.uuid()).isEmpty()
                && StorageException.rejectionOf(Futures.cause(failure)).isRetryableElsewhere()
            ? RejectedException.failed(Rejection.NotFound.collection(name))
            : response);
  }

  /** Completes when the state satisfies the condition, or fails with a {@code TimeoutException}. */
  public CompletionStage<Void> await(Predicate<CatalogState> condition, Duration limit) {
    var met = new CompletableFuture<Void>();
    Consumer<CatalogState> listener =
        now -> {
          if (condition.test(now)) {
            met.completeAsync(() -> null, scheduler);
          }
        };
    listeners.add(listener);
    listener.accept(state);
    return scheduler.within(limit, met).whenComplete((_, _) -> listeners.remove(listener));
  }

  /**
   * Completes when the listeners have received the state at {@code index}, or fails with a {@code
   * TimeoutException}. The caller can then use what they derive from it, such as the local
   * replicas.
   */
  public CompletionStage<Void> await(long index, Duration limit) {
    if (notifiedIndex >= index) {
      return CompletableFuture.completedFuture(null);
    }
    var waiter = waiting.computeIfAbsent(index, _ -> new CompletableFuture<>());
    if (notifiedIndex >= index) {
      waiter.complete(null);
      waiting.remove(index, waiter);
    }
    return scheduler.within(limit, waiter.copy());
  }

  /**
   * Fails the current waits for an index as if they had timed out. A peer that is behind calls this
   * at each heartbeat: other peers' fences, transfers and backups wait for its responses, and can
   * go on without it once it has answered.
   */
  public void expireWaits() {
    for (var index : waiting.keySet()) {
      var waiter = waiting.remove(index);
      if (waiter != null) {
        scheduler.execute(
            () -> waiter.completeExceptionally(new TimeoutException("this peer is behind")));
      }
    }
  }
}
