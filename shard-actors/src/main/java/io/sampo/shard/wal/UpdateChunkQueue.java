package io.sampo.shard.wal;

import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaWriteRequest;
import io.sampo.shard.model.WriteEffect;
import io.sampo.shard.model.WriteTerms;
import io.sampo.shard.port.RemoteWriteCompletionFutures;
import io.sampo.shard.port.WriteCompletionFutures;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.operation.OperationSplitter;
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
public final class UpdateChunkQueue {
  private final ArrayDeque<PendingUpdate> waiting = new ArrayDeque<>();

  /** Splits an oversized update and returns its first chunk. {@link #next} returns the rest. */
  public PendingUpdate begin(PendingUpdate update, long maxBytes) {
    if (update.bytes() <= maxBytes
        || !(update.draft() instanceof ReplicaWriteRequest.Resolved(var operation, var effect))) {
      return update;
    }
    var operations = OperationSplitter.of(operation, maxBytes);
    if (operations.size() == 1) {
      return update;
    }
    var chunks = new ArrayList<PendingUpdate>();
    for (var part : operations) {
      boolean isLast = chunks.size() == operations.size() - 1;
      var terms = isLast ? update.terms() : leadingTerms(update, chunks.size() + 1, effect);
      if (!chunks.isEmpty()) {
        var before = chunks.getLast();
        terms = terms.and(() -> !before.logged().isCompletedExceptionally());
      }
      var chunk =
          PendingUpdate.of(new ReplicaWriteRequest.Resolved(part, effect), update.await(), terms);
      chunks.add(update.startMillis() == null ? chunk : chunk.startedAt(update.startMillis()));
    }
    join(chunks, update);
    waiting.addAll(chunks.subList(1, chunks.size()));
    return chunks.getFirst();
  }

  /**
   * Returns the terms of a chunk before the last one, which carries the receipt of the whole
   * update. A condition selects other points when it is evaluated again, so its chunks get none.
   */
  private static WriteTerms leadingTerms(PendingUpdate update, int number, WriteEffect effect) {
    var id = update.terms().id();
    return update
        .terms()
        .withId(id == null || effect.changed() != null ? null : id.withChunk(number));
  }

  /** Returns the next chunk to log, or {@code null} if none is left. */
  public @Nullable PendingUpdate next() {
    return waiting.poll();
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  /** Fails all remaining chunks. */
  public void fail(Rejection rejection) {
    for (var chunk = waiting.poll(); chunk != null; chunk = waiting.poll()) {
      chunk.fail(rejection);
    }
  }

  private static void join(List<PendingUpdate> chunks, PendingUpdate whole) {
    var logged = all(chunks.stream().map(PendingUpdate::logged).toList());
    logged.whenComplete((operation, failure) -> {
      whole.effect().complete(chunks.getLast().effect().getNow(WriteEffect.NONE));
      whole.copies().complete(copies(chunks));
      Futures.complete(whole.logged(), operation, failure);
    });
    all(chunks.stream().map(PendingUpdate::applied).toList())
        .whenComplete(
            (operation, failure) -> Futures.complete(whole.applied(), operation, failure));
  }

  /**
   * Merges the per-chunk replication progress into one entry per remote replica. Replicas that were
   * not sent every chunk are omitted.
   */
  private static List<RemoteWriteCompletionFutures> copies(List<PendingUpdate> chunks) {
    var sent =
        chunks.stream()
            .map(chunk -> chunk.copies().getNow(List.of()))
            .filter(copies -> !copies.isEmpty())
            .toList();
    Map<PeerId, List<WriteCompletionFutures>> progress = new HashMap<>();
    for (var copies : sent) {
      for (var copy : copies) {
        progress.computeIfAbsent(copy.peer(), _ -> new ArrayList<>()).add(copy.progress());
      }
    }
    progress.values().removeIf(some -> some.size() < sent.size());
    return progress.entrySet().stream()
        .map(entry ->
            new RemoteWriteCompletionFutures(
                entry.getKey(),
                new WriteCompletionFutures(
                    all(entry.getValue(), WriteCompletionFutures::logged),
                    all(entry.getValue(), WriteCompletionFutures::applied))))
        .toList();
  }

  private static CompletionStage<Long> all(
      List<WriteCompletionFutures> chunks,
      Function<WriteCompletionFutures, CompletionStage<Long>> stage) {
    return all(chunks.stream().map(chunk -> stage.apply(chunk).toCompletableFuture()).toList());
  }

  private static CompletableFuture<Long> all(List<CompletableFuture<Long>> chunks) {
    return chunks.stream()
        .reduce((before, next) -> before.thenCombine(next, (_, last) -> last))
        .orElseThrow();
  }
}
