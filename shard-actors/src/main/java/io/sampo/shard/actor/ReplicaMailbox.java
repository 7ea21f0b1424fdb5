package io.sampo.shard.actor;

import io.sampo.runtime.Scheduler;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends commands to a replica's current actor, and fails the requests that no actor will handle.
 * Any thread may send. The actor's thread attaches it, and the host's thread detaches it.
 */
final class ReplicaMailbox {
  /** Timeout of a request to the actor; long enough for a slow disk. */
  private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);

  /** One run of the actor, from the end of its WAL replay. */
  private record Run(Consumer<ShardReplica.Command> actor, boolean hasEnded) {}

  private final LocalReplicaStatus status;
  private final Scheduler scheduler;

  /** Callbacks that fail the pending requests to the actor, one per request. */
  private final Set<Runnable> rejections = ConcurrentHashMap.newKeySet();

  /** The latest run; {@code null} before the first, and while the replica is closed as idle. */
  private volatile @Nullable Run run;

  ReplicaMailbox(LocalReplicaStatus status, Scheduler scheduler) {
    this.status = status;
    this.scheduler = scheduler;
  }

  void attach(Consumer<ShardReplica.Command> actor) {
    run = new Run(actor, false);
  }

  void detach() {
    run = null;
  }

  boolean isAttached() {
    return run != null;
  }

  /** Fails the requests that are left in the mailbox of an actor that has stopped. */
  void ended() {
    var last = run;
    if (last != null) {
      run = new Run(last.actor(), true);
    }
    rejections.forEach(Runnable::run);
  }

  /** Makes the actor compare its schema with the catalog's, and take the queued updates. */
  void drain() {
    var live = run;
    if (live != null) {
      live.actor().accept(new ShardReplica.Command.Drain());
    }
  }

  <T> CompletionStage<T> ask(Function<CompletableFuture<T>, ShardReplica.Command> command) {
    var response = new CompletableFuture<T>();
    Runnable reject =
        () -> response.completeExceptionally(new RejectedException(LocalReplicaStatus.CLOSED));
    rejections.add(reject);
    response.whenComplete((_, _) -> rejections.remove(reject));
    var live = run;
    if (status.isClosed() || status.isPaused() || live == null || live.hasEnded()) {
      reject.run();
    } else {
      live.actor().accept(command.apply(response));
    }
    return scheduler.within(ASK_TIMEOUT, response);
  }
}
