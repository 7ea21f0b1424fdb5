package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.RaftStateMachine;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The metadata state machine: applies each log entry, persists the state with its index, and
 * publishes it. Confined to the Raft thread.
 */
public final class MetadataStateMachine implements RaftStateMachine {
  /**
   * Raft keeps its snapshot on the heap, which takes over a kilobyte per collection unless it is
   * compressed. Release 0.2.0 reads only uncompressed ones.
   */
  static final int MAX_UNCOMPRESSED_COLLECTIONS = 10_000;

  private final MetadataStore store;
  private final ClusterStateHolder metadata;
  private final Optional<JoiningPeerInitialState> admission;
  private ClusterState state;
  private long applied;

  /** The Raft snapshot sent to a lagging member. */
  private record Snapshot(long applied, ClusterState state) {}

  /** Loads the persisted state and publishes it. */
  public MetadataStateMachine(KeyValueStore store, ClusterStateHolder metadata) {
    this.store = new MetadataStore(store);
    this.metadata = metadata;
    var stored = this.store.load(metadata.state().catalog());
    this.state = stored.state();
    this.applied = stored.applied();
    this.admission = this.store.admission();
    publish();
  }

  @Override
  public Object apply(long index, byte[] operation) {
    if (index <= applied) {
      // Skip a replayed entry. It is already applied, and no caller waits for its result.
      return new RaftApplyResult.Done();
    }
    var step = ClusterStateTransitions.apply(state, RaftLogEntryCodec.readOperation(operation));
    take(index, step.state());
    return step.response();
  }

  @Override
  public long applied() {
    return applied;
  }

  @Override
  public List<byte[]> snapshot() {
    var snapshot = new Snapshot(applied, state);
    var bytes =
        state.catalog().collections().size() > MAX_UNCOMPRESSED_COLLECTIONS
            ? RaftLogEntryCodec.compressed(snapshot, Snapshot.class)
            : RaftLogEntryCodec.bytes(snapshot, Snapshot.class);
    var chunks = new ArrayList<byte[]>();
    for (int from = 0; from < bytes.length; from += MAX_CHUNK_BYTES) {
      chunks.add(Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + MAX_CHUNK_BYTES)));
    }
    return chunks;
  }

  @Override
  public void install(long index, List<byte[]> chunks) {
    if (index <= applied) {
      return;
    }
    var bytes = new ByteArrayOutputStream();
    chunks.forEach(bytes::writeBytes);
    var snapshot = RaftLogEntryCodec.readCompressedOrPlain(bytes.toByteArray(), Snapshot.class);
    take(Math.max(index, snapshot.applied()), snapshot.state());
  }

  /**
   * Overwrites the state directly, without a Raft log entry. Used when an operator reinitializes
   * this peer as a new cluster.
   */
  public void replace(ClusterState next) {
    take(Math.max(1, applied), next);
  }

  private void take(long index, ClusterState next) {
    store.save(state, next, index);
    state = next;
    applied = index;
    publish();
  }

  private void publish() {
    metadata.publish(admission.map(joined -> joined.visible(state)).orElse(state));
  }
}
