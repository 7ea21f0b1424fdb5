package io.sampo.shard.handle;

import io.sampo.storage.shard.LinkLender;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The files of a local replica, which are closed while it is idle. Thread-safe. */
public interface ReplicaFiles {
  /** Opens the replica, and keeps it open until the result of {@code work} completes. */
  <T> CompletionStage<T> whileOpen(Supplier<CompletionStage<T>> work);

  /** Takes a point-in-time copy of the shard's files in {@code folder}, with all logged writes. */
  CompletionStage<Path> freeze(Path folder);

  /**
   * Opens the replica, and has it verify a block that a copy has found damaged, and act on the
   * result. A replica that is set aside has nothing more to do.
   */
  default CompletionStage<Void> verifyBlock(String relativeFile, long offsetBytes) {
    return CompletableFuture.completedStage(null);
  }

  /** Opens the replica, and rewrites the segments that hold any deleted or overwritten data. */
  CompletionStage<Void> vacuum();

  /**
   * Opens the replica, and purges the tombstones that have expired, even if nothing was written.
   */
  default CompletionStage<?> purgeTombstones() {
    return CompletableFuture.completedStage(null);
  }

  /** Opens the replica, and starts a graph build that is waiting for more points. */
  CompletionStage<Void> startIndexing();

  /** Runs a request for graph links on this thread. Returns empty if the replica is closed. */
  default <T> Optional<T> lend(Function<LinkLender, T> request) {
    return Optional.empty();
  }
}
