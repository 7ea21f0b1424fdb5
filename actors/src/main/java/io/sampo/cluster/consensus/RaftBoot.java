package io.sampo.cluster.consensus;

import static io.sampo.cluster.consensus.ModelCodec.MODELS;

import io.sampo.storage.keyvalue.Changes;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Offline operations on a member's store: initialize, inspect, reset and force a new cluster. All
 * Raft keys start with {@link #KEY_PREFIX}; the state machine uses other prefixes.
 */
public final class RaftBoot {

  private RaftBoot() {}

  /** Returns the identity of the member persisted in the store, if any. */
  public static Optional<RaftStart.Restored> held(KeyValueStore store) {
    return Optional.ofNullable(store.get(RaftKeys.identity()))
        .map(StoredValues::reader)
        .map(
            in ->
                new RaftStart.Restored(new MemberId(in.int64()), new UUID(in.int64(), in.int64())));
  }

  /** Durably deletes all Raft state: log, votes and member identity. */
  public static void forget(KeyValueStore store) {
    store.write(removal(store), true);
  }

  private static Changes removal(KeyValueStore store) {
    var changes = new Changes();
    store.scan(RaftKeys.all(), (key, _) -> changes.delete(key));
    return changes;
  }

  /**
   * Forces a new single-voter cluster from this peer's state. The new log starts with a snapshot of
   * that state, at a higher term than the peer has seen. Entries that were committed but not
   * applied here are lost, so only an operator should trigger this, after permanent loss of quorum.
   * Atomic, and durable on return.
   *
   * @param self a new incarnation of this peer
   * @param cluster a new cluster id, so that messages from old members are ignored
   */
  public static void reinit(
      KeyValueStore store, MemberId self, UUID cluster, ReplicatedState state) {
    var term = StoredValues.term(store).getTerm() + 1;
    var index = Math.max(1, state.applied());
    var only = List.<io.microraft.RaftEndpoint>of(new Endpoint(self));
    var changes = removal(store);
    begin(changes, new RaftStart.First(self, cluster));
    changes.put(RaftKeys.term(), StoredValues.term(term, null));
    var parts = StateBridge.chunks(index, state);
    for (var number = 0; number < parts.size(); number++) {
      var chunk =
          MODELS
              .createSnapshotChunkBuilder()
              .setIndex(index)
              .setTerm(term)
              .setSnapshotChunkIndex(number)
              .setSnapshotChunkCount(parts.size())
              .setGroupMembersView(StoredValues.view(only, only))
              .setOperation(parts.get(number))
              .build();
      changes.put(RaftKeys.chunk(index, number), StoredValues.chunk(chunk));
    }
    store.write(changes, true);
  }

  /** Writes the member's identity to an empty store, or verifies the identity already stored. */
  static void prepare(KeyValueStore store, RaftStart start) {
    var held = held(store);
    if (held.isPresent()) {
      if (!held.get().self().equals(start.self())
          || !held.get().cluster().equals(start.cluster())) {
        throw new IllegalStateException("the store holds %s, not %s".formatted(held.get(), start));
      }
      return;
    }
    var changes = removal(store);
    begin(changes, start);
    store.write(changes, true);
  }

  private static void begin(Changes changes, RaftStart start) {
    var first =
        switch (start) {
          case RaftStart.First(var self, var _) -> self;
          case RaftStart.Joiner(var _, var _, var initial) -> initial;
          case RaftStart.Restored restored ->
              throw new IllegalStateException("the store is empty and should hold " + restored);
        };
    var members = List.<io.microraft.RaftEndpoint>of(new Endpoint(first));
    changes
        .put(RaftKeys.identity(), StoredValues.identity(start.self(), start.cluster()))
        .put(RaftKeys.voting(), StoredValues.voting(first.equals(start.self())))
        .put(RaftKeys.firstMembers(), StoredValues.view(StoredValues.view(members, members)));
  }
}
