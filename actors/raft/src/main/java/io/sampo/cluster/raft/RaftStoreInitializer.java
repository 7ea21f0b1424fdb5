package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.sampo.storage.keyvalue.KeyValueBatch;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Operations on the Raft store while Raft is not running: initializing, inspecting or resetting it,
 * and forcing a new cluster. The store is shared with the state machine, so all Raft keys have a
 * common prefix.
 */
public final class RaftStoreInitializer {

  private RaftStoreInitializer() {}

  /** Returns the member id and cluster id persisted in the store, if any. */
  public static Optional<RaftStartMode.Restored> storedMember(KeyValueStore store) {
    return Optional.ofNullable(store.get(RaftStoreKeys.IDENTITY))
        .map(RaftStoreCodec::reader)
        .map(in -> new RaftStartMode.Restored(new MemberId(in.int64()), in.uuid()));
  }

  /** Returns the history of the entries that the state machine has applied, up to its index. */
  public static LogHistory storedHistory(KeyValueStore store, long appliedIndex) {
    return Optional.ofNullable(store.get(RaftStoreKeys.HISTORY))
        .map(RaftStoreCodec::reader)
        .map(LogHistory::readFrom)
        .orElse(LogHistory.UNKNOWN)
        .extendTo(appliedIndex);
  }

  /** Durably replaces all Raft state by a new member's identity, without a log or votes. */
  public static void reset(KeyValueStore store, RaftStartMode start) {
    var changes = removal(store);
    begin(changes, start);
    store.write(changes, true);
  }

  private static KeyValueBatch removal(KeyValueStore store) {
    var changes = new KeyValueBatch();
    store.scan(RaftStoreKeys.ALL, (key, _) -> changes.delete(key));
    return changes;
  }

  /**
   * Forces a new single-voter cluster from this peer's state. The new log starts with a snapshot of
   * that state, at a higher term than the peer has seen. Entries that were committed but not
   * applied here are lost, so only an operator should trigger this, after permanent loss of quorum.
   * Atomic, and durable on return.
   *
   * @param self a new member of this peer
   * @param cluster a new cluster id, so that messages from old members are ignored
   */
  public static void reinit(
      KeyValueStore store, MemberId self, UUID cluster, RaftStateMachine state) {
    var term = RaftStoreCodec.term(store).getTerm() + 1;
    var index = Math.max(1, state.applied());
    var only = List.<io.microraft.RaftEndpoint>of(new MicroRaftMemberId(self));
    var changes = removal(store);
    begin(changes, new RaftStartMode.Bootstrap(self, cluster));
    changes.put(RaftStoreKeys.TERM, RaftStoreCodec.term(term, null));
    var parts = StateMachineAdapter.chunks(index, state, LogHistory.UNKNOWN);
    for (var number = 0; number < parts.size(); number++) {
      var chunk =
          MODELS
              .createSnapshotChunkBuilder()
              .setIndex(index)
              .setTerm(term)
              .setSnapshotChunkIndex(number)
              .setSnapshotChunkCount(parts.size())
              .setGroupMembersView(RaftStoreCodec.view(only, only))
              .setOperation(parts.get(number))
              .build();
      changes.put(RaftStoreKeys.chunk(index, number), RaftStoreCodec.chunk(chunk));
    }
    store.write(changes, true);
  }

  /** Writes the member's identity to an empty store, or verifies the identity already stored. */
  static void prepare(KeyValueStore store, RaftStartMode start) {
    var storedMember = storedMember(store);
    if (storedMember.isPresent()) {
      if (!storedMember.get().self().equals(start.self())
          || !storedMember.get().cluster().equals(start.cluster())) {
        throw new IllegalStateException(
            "the store holds %s, not %s".formatted(storedMember.get(), start));
      }
      return;
    }
    reset(store, start);
  }

  private static void begin(KeyValueBatch changes, RaftStartMode start) {
    var first =
        switch (start) {
          case RaftStartMode.Bootstrap(var self, var _) -> self;
          case RaftStartMode.Joiner(var _, var _, var initial) -> initial;
          case RaftStartMode.Restored restored ->
              throw new IllegalStateException("the store is empty and should hold " + restored);
        };
    var members = List.<io.microraft.RaftEndpoint>of(new MicroRaftMemberId(first));
    changes
        .put(RaftStoreKeys.IDENTITY, RaftStoreCodec.identity(start.self(), start.cluster()))
        .put(RaftStoreKeys.VOTING, RaftStoreCodec.voting(first.equals(start.self())))
        .put(
            RaftStoreKeys.FIRST_MEMBERS,
            RaftStoreCodec.view(RaftStoreCodec.view(members, members)));
  }
}
