package io.sampo.shard.actor;

import io.sampo.shard.model.Draft;
import io.sampo.shard.port.Copy;
import io.sampo.shard.port.Progress;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.operation.OperationPieces;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The remaining chunks of an update that is too large for one WAL write. They are logged
 * consecutively. The update completes with its last chunk, and no chunk starts after one has
 * failed. Confined to the replica's actor.
 */
final class UpdatePieces {
  private final ArrayDeque<PendingUpdate> waiting = new ArrayDeque<>();

  /**
   * Splits the update if it is too large, and returns its first chunk. {@link #next} returns the
   * rest.
   */
  PendingUpdate begin(PendingUpdate update, long mostBytes) {
    if (update.bytes() <= mostBytes || !(update.draft() instanceof Draft.Resolved(var operation))) {
      return update;
    }
    var operations = OperationPieces.of(operation, mostBytes);
    if (operations.size() == 1) {
      return update;
    }
    var pieces = new ArrayList<PendingUpdate>();
    for (var piece : operations) {
      var before = pieces.isEmpty() ? null : pieces.getLast();
      pieces.add(
          PendingUpdate.of(
              new Draft.Resolved(piece),
              update.await(),
              before == null
                  ? update.mayBegin()
                  : () ->
                      !before.logged().isCompletedExceptionally()
                          && update.mayBegin().getAsBoolean()));
    }
    join(pieces, update);
    waiting.addAll(pieces.subList(1, pieces.size()));
    return pieces.getFirst();
  }

  /** Returns the next chunk to log, or {@code null} if none is left. */
  @Nullable PendingUpdate next() {
    return waiting.poll();
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Fails all remaining chunks. */
  void fail(Refusal why) {
    for (var piece = waiting.poll(); piece != null; piece = waiting.poll()) {
      piece.fail(why);
    }
  }

  private static void join(List<PendingUpdate> pieces, PendingUpdate whole) {
    var logged = all(pieces.stream().map(PendingUpdate::logged).toList());
    logged.whenComplete(
        (operation, failure) -> {
          whole.copies().complete(copies(pieces));
          end(whole.logged(), operation, failure);
        });
    all(pieces.stream().map(PendingUpdate::applied).toList())
        .whenComplete((operation, failure) -> end(whole.applied(), operation, failure));
  }

  private static void end(
      CompletableFuture<Long> whole, @Nullable Long operation, @Nullable Throwable failure) {
    if (failure == null) {
      whole.complete(operation);
    } else {
      whole.completeExceptionally(failure);
    }
  }

  /**
   * Combines the progress of the chunks for each replica that was sent all of them. Other replicas
   * joined or left the replica set in between.
   */
  private static List<Copy> copies(List<PendingUpdate> pieces) {
    var sent =
        pieces.stream()
            .map(piece -> piece.copies().getNow(List.of()))
            .filter(copies -> !copies.isEmpty())
            .toList();
    Map<PeerId, List<Progress>> progress = new HashMap<>();
    for (var copies : sent) {
      for (var copy : copies) {
        progress.computeIfAbsent(copy.peer(), _ -> new ArrayList<>()).add(copy.progress());
      }
    }
    progress.values().removeIf(some -> some.size() < sent.size());
    return progress.entrySet().stream()
        .map(
            entry ->
                new Copy(
                    entry.getKey(),
                    new Progress(
                        all(entry.getValue(), Progress::logged),
                        all(entry.getValue(), Progress::applied))))
        .toList();
  }

  private static CompletionStage<Long> all(
      List<Progress> pieces, Function<Progress, CompletionStage<Long>> stage) {
    return all(pieces.stream().map(piece -> stage.apply(piece).toCompletableFuture()).toList());
  }

  /** Completes when all chunks have, with the last result or the first failure. */
  private static CompletableFuture<Long> all(List<CompletableFuture<Long>> pieces) {
    return pieces.stream()
        .reduce((before, next) -> before.thenCombine(next, (_, last) -> last))
        .orElseThrow();
  }
}
