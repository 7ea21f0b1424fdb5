package io.sampo.storage.journal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A request to the WAL's commit thread, which completes its future exactly once. */
sealed interface Request {
  CompletableFuture<?> answer();

  /** Appends atomic writes of one persistence id. Completes with each write's error, if any. */
  record Append(
      List<List<Storable>> atomicWrites, CompletableFuture<List<Optional<Exception>>> answer)
      implements Request {}

  /** Deletes events up to a sequence number. */
  record Delete(String persistenceId, long upTo, CompletableFuture<Void> answer)
      implements Request {}

  /** Reads the highest sequence number, after all earlier requests are committed. */
  record Highest(String persistenceId, CompletableFuture<Long> answer) implements Request {}

  /** Syncs the log and stops the thread. */
  record Close(CompletableFuture<Void> answer) implements Request {}
}
