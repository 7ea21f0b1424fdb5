package io.sampo.cluster.raft;

import java.util.List;

/**
 * The Raft state machine. It must be deterministic and is called only on the Raft thread. Applied
 * entries are replayed after a restart, so the implementation persists its applied index and skips
 * them. An exception signals a local storage failure and restarts the member; an invalid operation
 * must be reported as a result instead.
 */
public interface RaftStateMachine {
  /** Applies the operation at a log index and returns the result for its proposer. */
  Object apply(long index, byte[] operation);

  /** Returns the index of the last applied entry. */
  long applied();

  /** Serializes the whole state into chunks of at most {@link #MAX_CHUNK_BYTES}. */
  List<byte[]> snapshot();

  /** Replaces the state with a snapshot, unless the state is already at or past {@code index}. */
  void install(long index, List<byte[]> chunks);

  /** Maximum snapshot chunk size, chosen to fit in one transport frame. */
  int MAX_CHUNK_BYTES = 256 << 10;
}
