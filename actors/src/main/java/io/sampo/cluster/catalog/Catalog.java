package io.sampo.cluster.catalog;

import io.sampo.shard.actor.SystemScheduler;
import io.sampo.shard.port.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The metadata as this peer knows them: served at once after a start, and never behind what was
 * acknowledged to a caller of this peer. Any thread reads; one publishes, what is durable.
 */
public final class Catalog {
  private final List<Consumer<CatalogState>> listeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<CatalogState>> collectionListeners = new CopyOnWriteArrayList<>();
  private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> waiting =
      new ConcurrentSkipListMap<>();
  private final Scheduler scheduler;
  private volatile CatalogState state;

  public Catalog(CatalogState state) {
    this(state, SystemScheduler.INSTANCE);
  }

  /** In another time than that of this process. */
  public Catalog(CatalogState state, Scheduler scheduler) {
    this.state = state;
    this.scheduler = scheduler;
  }

  public CatalogState state() {
    return state;
  }

  /** Is told of every state after the present one, on the thread that publishes it. */
  public void listen(Consumer<CatalogState> listener) {
    listeners.add(listener);
  }

  /** The same for those states alone in which a collection has come, changed or gone. */
  public void listenToCollections(Consumer<CatalogState> listener) {
    collectionListeners.add(listener);
  }

  /** Makes the state visible. One that has nothing new is ignored. */
  public void publish(CatalogState next) {
    var before = state;
    if (next.index() < before.index()) {
      return;
    }
    state = next;
    if (next.index() > before.index()) {
      if (!next.collections().equals(before.collections())) {
        Listeners.notifyEach(collectionListeners, next);
      }
      Listeners.notifyEach(listeners, next);
      waiting
          .headMap(next.index(), true)
          .values()
          .forEach(waiter -> waiter.completeAsync(() -> null, scheduler));
      waiting.headMap(next.index(), true).clear();
    }
  }

  /** Completes when the state is as asked; fails with a {@code TimeoutException}. */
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

  /** Completes when the state has that index; fails with a {@code TimeoutException}. */
  public CompletionStage<Void> await(long index, Duration limit) {
    if (state.index() >= index) {
      return CompletableFuture.completedFuture(null);
    }
    var waiter = waiting.computeIfAbsent(index, _ -> new CompletableFuture<>());
    if (state.index() >= index) {
      waiter.complete(null);
      waiting.remove(index, waiter);
    }
    return scheduler.within(limit, waiter.copy());
  }
}
