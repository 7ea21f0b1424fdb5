package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The persistent Raft log. Changes are buffered in call order and written atomically by {@link
 * #flush}, which returns once they are durable. Term, vote and membership are flushed immediately,
 * together with the buffer. After one failure, every call fails. Confined to the Raft thread.
 *
 * <p>The latest complete snapshot is deleted only after a newer one is durable, even if MicroRaft
 * asks earlier.
 */
final class MicroRaftStore implements RaftStore {
  private final KeyValueStore store;
  private final MicroRaftWorkarounds guards;
  private final RaftMetrics metrics;
  private final LongSupplier nanoTime;
  private final Consumer<RuntimeException> failed;

  private KeyValueBatch collected = new KeyValueBatch();
  private @Nullable RuntimeException failure;

  /** The first log index, counting unflushed entries; {@code last + 1} if the log is empty. */
  private long first = 1;

  private long last;
  private final NavigableMap<Long, SnapshotChunks> snapshots = new TreeMap<>();
  private byte[] voting = {};

  private static final class SnapshotChunks {
    final TreeMap<Integer, SnapshotChunk> chunks = new TreeMap<>();

    /** Returns true if all chunks are present and belong to the same snapshot. */
    boolean complete() {
      var any = chunks.firstEntry().getValue();
      return chunks.size() == any.getSnapshotChunkCount()
          && chunks.lastKey() == chunks.size() - 1
          && chunks.values().stream()
              .allMatch(chunk ->
                  chunk.getSnapshotChunkCount() == any.getSnapshotChunkCount()
                      && chunk.getTerm() == any.getTerm());
    }

    SnapshotEntry entry() {
      var any = chunks.firstEntry().getValue();
      return MODELS
          .createSnapshotEntryBuilder()
          .setIndex(any.getIndex())
          .setTerm(any.getTerm())
          .setSnapshotChunks(new ArrayList<>(chunks.values()))
          .setGroupMembersView(any.getGroupMembersView())
          .build();
    }
  }

  MicroRaftStore(
      KeyValueStore store,
      MicroRaftWorkarounds guards,
      RaftMetrics metrics,
      LongSupplier nanoTime,
      Consumer<RuntimeException> failed) {
    this.store = store;
    this.guards = guards;
    this.metrics = metrics;
    this.nanoTime = nanoTime;
    this.failed = failed;
  }

  /**
   * Loads the persisted state. Must be called once, before any other method.
   *
   * @throws IllegalStateException if the log has a gap
   */
  RestoredRaftState load() {
    var start = RaftStoreInitializer.storedMember(store).orElseThrow();
    voting = stored(RaftStoreKeys.VOTING);
    var firstMembers =
        RaftEntryAndSnapshotCodec.view(RaftStoreCodec.reader(stored(RaftStoreKeys.FIRST_MEMBERS)));
    store.scan(
        RaftStoreKeys.CHUNKS,
        (_, value) -> add(RaftEntryAndSnapshotCodec.chunk(RaftStoreCodec.reader(value))));
    dropAllButNewestSnapshot();
    var snapshot = snapshots.isEmpty() ? null : snapshots.lastEntry().getValue().entry();
    var entries = entries(snapshot == null ? 0 : snapshot.getIndex());
    var local =
        MODELS
            .createRaftEndpointPersistentStateBuilder()
            .setLocalEndpoint(new MicroRaftMemberId(start.self()))
            .setVoting(votes(new MicroRaftMemberId(start.self()), firstMembers, snapshot))
            .build();
    return new RestoredRaftState(
        local,
        initialMembers(local.getLocalEndpoint(), firstMembers, snapshot),
        RaftStoreCodec.term(store),
        snapshot,
        entries);
  }

  /**
   * Hides from MicroRaft that this member founded the group, if the snapshot shows it demoted.
   * MicroRaft would repeat the demotion while restoring, before it can write to its store.
   */
  private static RaftGroupMembersView initialMembers(
      RaftEndpoint self, RaftGroupMembersView firstMembers, @Nullable SnapshotEntry snapshot) {
    if (snapshot == null || !firstMembers.getVotingMembers().contains(self)) {
      return firstMembers;
    }
    var voters = List.copyOf(snapshot.getGroupMembersView().getVotingMembers());
    return voters.contains(self) ? firstMembers : RaftStoreCodec.view(voters, voters);
  }

  private byte[] stored(byte[] key) {
    var value = store.get(key);
    if (value == null) {
      throw new IllegalStateException("the store lacks " + Arrays.toString(key));
    }
    return value;
  }

  /**
   * Returns true if this member is a voter. A crash after persisting a snapshot can leave the
   * stored voting flag out of date. The snapshot's membership then takes precedence, because
   * MicroRaft cannot repair the flag itself.
   */
  private boolean votes(
      MicroRaftMemberId self, RaftGroupMembersView firstMembers, @Nullable SnapshotEntry snapshot) {
    var noted = RaftStoreCodec.reader(voting).flag();
    if (snapshot == null) {
      return noted;
    }
    var before = firstMembers.getVotingMembers().contains(self);
    var votes = snapshot.getGroupMembersView().getVotingMembers().contains(self);
    boolean isOutdated = votes != noted && (votes || before);
    return guards.needed(MicroRaftWorkaroundFlag.VOTER_BY_SNAPSHOT, isOutdated) ? votes : noted;
  }

  private void add(SnapshotChunk chunk) {
    snapshots
        .computeIfAbsent(chunk.getIndex(), _ -> new SnapshotChunks())
        .chunks
        .put(chunk.getSnapshotChunkIndex(), chunk);
  }

  /**
   * Deletes all snapshot data except the newest complete snapshot. Otherwise, chunks left by an
   * aborted snapshot transfer could be mixed with those of a later transfer for the same log index.
   */
  private void dropAllButNewestSnapshot() {
    var newest = newestComplete();
    for (var index : List.copyOf(snapshots.keySet())) {
      if (!index.equals(newest)) {
        drop(index);
      }
    }
    if (!collected.isEmpty()) {
      store.write(collected, false);
      collected = new KeyValueBatch();
    }
  }

  private @Nullable Long newestComplete() {
    for (var snapshot : snapshots.descendingMap().entrySet()) {
      if (snapshot.getValue().complete()) {
        return snapshot.getKey();
      }
    }
    return null;
  }

  private List<LogEntry> entries(long snapshotIndex) {
    var entries = new ArrayList<LogEntry>();
    store.scan(
        RaftStoreKeys.ENTRIES,
        (_, value) -> entries.add(RaftEntryAndSnapshotCodec.entry(RaftStoreCodec.reader(value))));
    first = entries.isEmpty() ? snapshotIndex + 1 : entries.getFirst().getIndex();
    last = first - 1;
    for (var entry : entries) {
      if (entry.getIndex() != last + 1) {
        throw new IllegalStateException("the log has a hole after entry " + last);
      }
      last++;
    }
    if (first > snapshotIndex + 1) {
      throw new IllegalStateException(
          "the log begins with entry %d, the snapshot ends with %d"
              .formatted(first, snapshotIndex));
    }
    if (last < snapshotIndex) {
      // Drop the log: the snapshot covers it, and it would leave a gap before the next entry.
      truncate(first, last);
      first = snapshotIndex + 1;
      last = snapshotIndex;
      return List.of();
    }
    return entries;
  }

  @Override
  public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) throws IOException {
    check();
    var value = RaftStoreCodec.voting(state.isVoting());
    if (!Arrays.equals(value, voting)) {
      voting = value;
      collected.put(RaftStoreKeys.VOTING, value);
      flush();
    }
  }

  /**
   * Does nothing, because {@link RaftStoreInitializer#prepare} has already stored the initial
   * members.
   */
  @Override
  public void persistAndFlushInitialGroupMembers(RaftGroupMembersView members) throws IOException {
    check();
  }

  @Override
  public void persistAndFlushTerm(RaftTermPersistentState state) throws IOException {
    check();
    collected.put(RaftStoreKeys.TERM, RaftStoreCodec.term(state.getTerm(), state.getVotedFor()));
    flush();
  }

  @Override
  public void persistLogEntries(List<LogEntry> entries) throws IOException {
    check();
    for (var entry : entries) {
      if (entry.getIndex() != last + 1) {
        throw new IOException("entry %d after %d".formatted(entry.getIndex(), last));
      }
      last = entry.getIndex();
      collected.put(RaftStoreKeys.entry(last), RaftStoreCodec.entry(entry));
    }
  }

  @Override
  public void truncateLogEntriesFrom(long index) throws IOException {
    check();
    truncate(Math.max(index, first), last);
    last = Math.min(last, index - 1);
  }

  @Override
  public void truncateLogEntriesUntil(long index) throws IOException {
    check();
    var newest = newestComplete();
    if (newest == null || newest < index) {
      throw new IOException("no snapshot holds the entries up to " + index);
    }
    truncate(first, Math.min(index, last));
    first = Math.max(first, index + 1);
    last = Math.max(last, first - 1);
    for (var older : List.copyOf(snapshots.headMap(newest).keySet())) {
      drop(older);
    }
  }

  private void truncate(long from, long to) {
    for (var index = from; index <= to; index++) {
      collected.delete(RaftStoreKeys.entry(index));
    }
  }

  private void drop(long snapshot) {
    var parts = snapshots.remove(snapshot);
    if (parts != null) {
      parts.chunks.keySet().forEach(n -> collected.delete(RaftStoreKeys.chunk(snapshot, n)));
    }
  }

  @Override
  public void persistSnapshotChunk(SnapshotChunk chunk) throws IOException {
    check();
    add(chunk);
    collected.put(
        RaftStoreKeys.chunk(chunk.getIndex(), chunk.getSnapshotChunkIndex()),
        RaftStoreCodec.chunk(chunk));
  }

  @Override
  public void deleteSnapshotChunks(long index, int count) throws IOException {
    check();
    var newest = newestComplete();
    if (newest == null || newest != index) {
      drop(index);
    }
  }

  @Override
  public void flush() throws IOException {
    check();
    if (collected.isEmpty()) {
      return;
    }
    long beginNanos = nanoTime.getAsLong();
    try {
      store.write(collected, true);
      collected = new KeyValueBatch();
    } catch (RuntimeException e) {
      if (guards.isEnabled(MicroRaftWorkaroundFlag.FAIL_STOP)) {
        failure = e;
      }
      failed.accept(e);
      throw new IOException(e);
    }
    metrics.appended(nanoTime.getAsLong() - beginNanos);
  }

  private void check() throws IOException {
    if (failure != null) {
      throw new IOException("the store failed before", failure);
    }
  }
}
