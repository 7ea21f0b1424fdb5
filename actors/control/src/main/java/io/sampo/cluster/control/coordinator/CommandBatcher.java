package io.sampo.cluster.control.coordinator;

import io.sampo.cluster.control.catalog.CatalogCommand;
import io.sampo.cluster.control.catalog.CatalogCommand.Batchable;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Group commit for commands about single replicas: those that arrive while a commit is in flight
 * share the next one. If a batch is rejected, its commands are submitted singly, so that each gets
 * its own outcome. Callers bound the queue, because each awaits its command. Thread-safe.
 */
public final class CommandBatcher {
  /** Keeps a change far below the size limit of a Raft entry. */
  private static final int MAX_COMMANDS = 64;

  private record Waiting(Batchable command, CompletableFuture<Boolean> result) {}

  private final Function<CatalogCommand, CompletionStage<Boolean>> commit;
  private final Queue<Waiting> queue = new ArrayDeque<>();
  private boolean committing;

  /** Creates the batcher; {@code commit} must complete within a time limit. */
  public CommandBatcher(Function<CatalogCommand, CompletionStage<Boolean>> commit) {
    this.commit = commit;
  }

  /** Commits a command. The result of one that was part of a batch is always true. */
  public CompletionStage<Boolean> submit(CatalogCommand command) {
    if (!(command instanceof Batchable batchable)) {
      return commit.apply(command);
    }
    var result = new CompletableFuture<Boolean>();
    if (enqueue(new Waiting(batchable, result))) {
      commitNext();
    }
    return result;
  }

  /** Returns true if the caller must start the commit. */
  private synchronized boolean enqueue(Waiting waiting) {
    queue.add(waiting);
    boolean wasIdle = !committing;
    committing = true;
    return wasIdle;
  }

  private synchronized List<Waiting> take() {
    var batch = new ArrayList<Waiting>();
    while (!queue.isEmpty() && batch.size() < MAX_COMMANDS) {
      batch.add(queue.remove());
    }
    committing = !batch.isEmpty();
    return batch;
  }

  private void commitNext() {
    var batch = take();
    if (!batch.isEmpty()) {
      commit(batch).whenComplete((_, _) -> commitNext());
    }
  }

  private CompletableFuture<Void> commit(List<Waiting> batch) {
    var commands = batch.stream().map(Waiting::command).toList();
    CatalogCommand command =
        commands.size() == 1 ? commands.getFirst() : new CatalogCommand.Batch(commands);
    CompletableFuture.completedFuture(command)
        .thenCompose(commit)
        .whenComplete((result, failure) -> {
          for (var waiting : batch) {
            if (failure == null) {
              waiting.result().complete(result);
            } else if (batch.size() > 1 && isRejection(failure)) {
              commit(List.of(waiting));
            } else {
              waiting.result().completeExceptionally(failure);
            }
          }
        });
    return Futures.all(batch.stream().map(Waiting::result));
  }

  /** Returns false for a timeout, which the single commands would only repeat. */
  private static boolean isRejection(Throwable failure) {
    return Futures.cause(failure) instanceof RejectedException rejected
        && !(rejected.rejection() instanceof Rejection.Internal
            || rejected.rejection() instanceof Rejection.Unavailable);
  }
}
