package io.sampo.cluster.raft;

import io.microraft.statemachine.StateMachine;
import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adapts the replicated state to MicroRaft's state machine interface. After a failure, no more
 * entries are applied.
 *
 * <p>A snapshot's first chunk holds the state's applied index. It can exceed the snapshot's index,
 * because after a restart MicroRaft replays from its last snapshot while the persisted state does
 * not roll back. The {@link LogHistory} follows, except in a snapshot of 0.5.0 or earlier.
 */
final class StateMachineAdapter implements StateMachine {
  private final RaftStateMachine state;
  private final HistoryTracker history;
  private final boolean failStop;
  private final Consumer<RuntimeException> failed;
  private long applied;
  private long snapshotBytes;
  private @Nullable RuntimeException failure;

  /**
   * Wraps a state machine.
   *
   * @param failStop true to reject all calls after the first failure; false only in tests
   * @param failed notified of a failure before MicroRaft, which would ignore it
   */
  StateMachineAdapter(
      RaftStateMachine state,
      HistoryTracker history,
      boolean failStop,
      Consumer<RuntimeException> failed) {
    this.state = state;
    this.history = history;
    this.failStop = failStop;
    this.failed = failed;
    this.applied = state.applied();
  }

  long applied() {
    return applied;
  }

  @Override
  public Object runOperation(long index, Object operation) {
    history.beforeApply(index);
    return switch (operation) {
      case byte[] bytes -> {
        var response = guarded("apply entry", index, () -> state.apply(index, bytes));
        applied = Math.max(applied, index);
        yield response;
      }
      case NoOpEntry entry -> entry;
      default -> throw new IllegalArgumentException("no operation: " + operation);
    };
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> parts) {
    var chunks = guarded("make the snapshot", index, () -> chunks(index, state, history.applied()));
    snapshotBytes = chunks.stream().mapToLong(chunk -> chunk.length).sum();
    chunks.forEach(parts);
  }

  /** Returns the size of the last snapshot that this instance has taken, or 0. */
  long snapshotBytes() {
    return snapshotBytes;
  }

  private <T> T guarded(String what, long index, Supplier<T> call) {
    if (failure != null) {
      throw failure;
    }
    try {
      return call.get();
    } catch (RuntimeException e) {
      var told = new IllegalStateException("Failed to %s %d: %s".formatted(what, index, e), e);
      failure = failStop ? told : null;
      failed.accept(told);
      throw told;
    }
  }

  static List<byte[]> chunks(long index, RaftStateMachine state, LogHistory history) {
    var parts = state.snapshot();
    var chunks = new ArrayList<byte[]>(parts.size() + 1);
    var reached = Math.max(index, state.applied());
    chunks.add(history.writeTo(new ByteWriter().int64(reached)).toBytes());
    for (var part : parts) {
      if (part.length > RaftStateMachine.MAX_CHUNK_BYTES) {
        throw new IllegalStateException("a part of a snapshot has " + part.length + " bytes");
      }
      chunks.add(part);
    }
    return chunks;
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    var parts = chunks.stream().map(byte[].class::cast).toList();
    applied =
        guarded(
            "install the snapshot",
            index,
            () -> {
              var head = new ByteReader(parts.getFirst());
              long reached = head.int64();
              var known = head.hasRemaining() ? LogHistory.readFrom(head) : LogHistory.UNKNOWN;
              history.beforeInstall(known.extendTo(reached));
              state.install(reached, parts.subList(1, parts.size()));
              return Math.max(applied, Math.max(index, state.applied()));
            });
  }

  @Override
  public Object getNewTermOperation() {
    return history.beginTenure();
  }
}
