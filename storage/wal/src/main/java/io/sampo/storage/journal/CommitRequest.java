package io.sampo.storage.journal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A request to the WAL's commit loop. */
sealed interface CommitRequest {
  CompletableFuture<?> response();

  /** Appends atomic batches of one replica's events. Completes with each batch's error, if any. */
  record Append(
      List<List<WalSerializableEvent>> atomicWrites,
      CompletableFuture<List<Optional<Exception>>> response)
      implements CommitRequest {}

  /** A request to truncate one replica's WAL events up to sequence number {@code upTo}. */
  record Delete(String persistenceId, long upTo, CompletableFuture<Void> response)
      implements CommitRequest {}

  /** Reads the highest sequence number, after all earlier requests are committed. */
  record Highest(String persistenceId, CompletableFuture<Long> response) implements CommitRequest {}

  /** Stops relying on a damaged segment: see {@link GroupCommitAppender#retire}. */
  record Retire(int segment, CompletableFuture<Void> response) implements CommitRequest {}

  /** Fsyncs the WAL and stops its commit loop. The caller waits for that, not for a response. */
  record Close(CompletableFuture<Void> response) implements CommitRequest {}
}
