package io.sampo.cluster.raft;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * This peer's member of the Raft group. All methods are thread-safe and non-blocking. Stages fail
 * with a {@link ConsensusException}, whose kind says whether the operation can still take effect.
 * They complete on the Raft thread, so callers must move non-trivial work to another executor.
 */
public interface RaftGroup {
  /** Returns the member's latest Raft status without blocking. */
  RaftMemberStatus view();

  /** Returns the history of the entries that this member has applied. */
  default LogHistory history() {
    return LogHistory.UNKNOWN;
  }

  /**
   * Registers a listener for changes of role, term, leader, membership or health. The listener runs
   * on the Raft thread.
   */
  void listen(Consumer<RaftMemberStatus> listener);

  /**
   * Appends an operation to the log; leader only. Completes with the state machine's result once
   * the entry is committed and applied locally.
   *
   * @param operation rejected if larger than {@link #MAX_OPERATION_BYTES}
   */
  CompletionStage<Applied> propose(byte[] operation);

  /**
   * Confirms with a quorum that this member is still the leader, without writing to the log
   * (ReadIndex). Completes with the commit index at that time.
   */
  CompletionStage<Long> confirmLeadership(Duration limit);

  /** Completes once this member has applied the entry at {@code index}. */
  CompletionStage<Void> awaitApplied(long index, Duration limit);

  /**
   * Changes the membership; leader only, one change at a time. A leader asked to remove itself
   * transfers leadership and fails with {@code NOT_LEADER}, so that the caller retries on the new
   * leader.
   */
  CompletionStage<Void> change(MembershipChange change);

  /** Transfers leadership to another voter; leader only. */
  CompletionStage<Void> transferLeadership(MemberId to);

  /**
   * Snapshots the state machine and compacts the log. Does nothing if the log index is within a few
   * entries of the previous snapshot or of the next automatic snapshot.
   */
  CompletionStage<Void> snapshot();

  /** Accepts a message from another member. Misaddressed and malformed messages are dropped. */
  void receive(byte[] message);

  /** Stops this member. The stage completes once its store is closed. */
  CompletionStage<Void> stop();

  /** Maximum operation size, chosen so that a batch of entries fits in one transport frame. */
  int MAX_OPERATION_BYTES = 128 << 10;

  /** An applied entry's log index and the result of {@link RaftStateMachine#apply}. */
  record Applied(long index, Object answer) {}
}
