package io.sampo.cluster.raft;

import io.microraft.impl.state.RaftState;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a member's {@link LogHistory}. Confined to the Raft thread.
///
/// A majority that starts from old copies of its disks commits new entries at indexes that another
/// member has already applied. That member has *forked*.
///
/// 1. Each request carries the history of its sender's log.
/// 2. {@link InboundRaftMessageFilter} ignores a candidate or leader that lacks an entry which the
///    receiver has applied. So no vote, entry or term passes between a forked member and the
///    others.
/// 3. The forked member stays without a leader, until its peer replaces it by a new member.
///
/// Invariant: a tenure is stored in the same batch as the first state that depends on it. So the
/// last stored tenure covers the applied index after any crash.
final class HistoryTracker {
  private final KeyValueStore store;
  private final Supplier<RaftState> raft;
  private final LongSupplier tenureIds;
  private LogHistory applied;
  private LogHistory stored;

  HistoryTracker(KeyValueStore store, Supplier<RaftState> raft, LongSupplier tenureIds) {
    this.store = store;
    this.raft = raft;
    this.tenureIds = tenureIds;
    stored = RaftStoreInitializer.storedHistory(store, 0);
    applied = stored;
  }

  /** Opens the state machine on a store that adds new tenures to its writes. */
  RaftStateMachine open(Function<KeyValueStore, RaftStateMachine> factory) {
    var machine = factory.apply(new StateStore());
    applied = applied.extendTo(machine.applied());
    return machine;
  }

  /** Returns the first entry of a new tenure. */
  NoOpEntry beginTenure() {
    return new NoOpEntry(tenureIds.getAsLong());
  }

  /** Records a committed entry, before the state machine applies it. */
  void beforeApply(long index) {
    if (index > applied.end()) {
      applied = append(applied, raft.get().log().getLogEntry(index));
    }
  }

  /** Takes over the history of a snapshot, before the state machine installs it. */
  void beforeInstall(LogHistory ofSnapshot) {
    if (ofSnapshot.end() > applied.end()) {
      applied = ofSnapshot;
    }
  }

  /** Returns the history of the applied entries, including changes of the membership. */
  LogHistory applied() {
    return applied.extendTo(raft.get().lastApplied());
  }

  /** Returns the history of the applied entries and of those that follow them in the log. */
  LogHistory logged() {
    var log = raft.get().log();
    var history = applied();
    while (log.containsLogEntry(history.end() + 1)) {
      history = append(history, log.getLogEntry(history.end() + 1));
    }
    return history;
  }

  /** Returns the history that goes with a message, or null for a response. */
  @Nullable LogHistory attachedTo(RaftMessage message, MemberId to) {
    return switch (message) {
      case AppendEntriesRequest append when hasMatched(to) ->
          logged().since(append.getPreviousLogIndex());
      case AppendEntriesRequest _,
          InstallSnapshotRequest _,
          PreVoteRequest _,
          VoteRequest _,
          TriggerLeaderElectionRequest _ ->
          logged();
      default -> null;
    };
  }

  private boolean hasMatched(MemberId member) {
    var leader = raft.get().leaderState();
    var follower =
        leader == null ? null : leader.getFollowerStateOrNull(new MicroRaftMemberId(member));
    return follower != null && follower.matchIndex() > 0;
  }

  private static LogHistory append(LogHistory history, LogEntry entry) {
    long id =
        entry.getOperation() instanceof NoOpEntry(var tenure) ? tenure : LogHistory.Tenure.NO_ID;
    return history.append(entry.getIndex(), entry.getTerm(), id);
  }

  private final class StateStore implements KeyValueStore {
    @Override
    public byte @Nullable [] get(byte[] key) {
      return store.get(key);
    }

    @Override
    public void scan(byte[] prefix, BiConsumer<byte[], byte[]> visitor) {
      store.scan(prefix, visitor);
    }

    @Override
    public void write(KeyValueBatch changes, boolean sync) {
      if (!applied.tenures().equals(stored.tenures())) {
        changes.put(RaftStoreKeys.HISTORY, RaftStoreCodec.history(applied));
      }
      store.write(changes, sync);
      stored = applied;
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
