package io.sampo.shard.replication;

import io.sampo.runtime.Futures;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteOutcome;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The unfinished writes that this peer orders as a leader. Another replica may log them in any
 * order, and become the next leader. A result can depend on earlier writes, so it holds on that
 * replica only if they have arrived too. Thread-safe.
 */
final class WritesInFlight {
  private final Queue<Write> writes = new ConcurrentLinkedQueue<>();

  /** One write, with the outcome of logging it at each other replica. */
  static final class Write {
    final ReplicaId id;
    final CompletableFuture<List<WriteOutcome>> logged = new CompletableFuture<>();

    private Write(ReplicaId id) {
      this.id = id;
    }
  }

  /** Registers a write before it is submitted. */
  Write begin(ReplicaId id) {
    var write = new Write(id);
    writes.add(write);
    return write;
  }

  void end(Write write) {
    write.logged.complete(List.of());
    boolean wasInFlight = writes.remove(write);
    assert wasInFlight : "a write has ended twice";
  }

  /**
   * Returns the outcomes of a write that has just been stamped. It counts as failed at a replica
   * that fails to log another unfinished write.
   */
  CompletionStage<List<WriteOutcome>> merge(Write write, CompletionStage<List<WriteOutcome>> own) {
    assert writes.contains(write) : "later writes would not see this one";
    var others =
        writes.stream()
            .filter(other -> other != write && other.id.equals(write.id))
            .map(other -> other.logged)
            .toList();
    return Futures.all(others)
        .thenCombine(
            own,
            (_, outcomes) ->
                merge(
                    outcomes,
                    others.stream()
                        .flatMap(other -> other.join().stream())
                        .filter(WritesInFlight::isFailure)
                        .toList()));
  }

  private static List<WriteOutcome> merge(List<WriteOutcome> own, List<WriteOutcome> failures) {
    return own.stream()
        .map(outcome ->
            failures.stream()
                .filter(failure -> failure.peer().equals(outcome.peer()))
                .findFirst()
                .orElse(outcome))
        .toList();
  }

  private static boolean isFailure(WriteOutcome outcome) {
    return outcome instanceof WriteOutcome.Failed || outcome instanceof WriteOutcome.Outdated;
  }
}
