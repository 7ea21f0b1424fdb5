package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.RaftEndpoint;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.storage.keyvalue.KeyValueStore;
import java.util.Collection;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes Raft store values: a version byte, then a {@link RaftEntryAndSnapshotCodec} structure.
 */
final class RaftStoreCodec {
  private static final int VERSION = 1;

  private RaftStoreCodec() {}

  private static ByteWriter writer() {
    return new ByteWriter().int8(VERSION);
  }

  static ByteReader reader(byte[] value) {
    var in = new ByteReader(value);
    var version = in.int8();
    if (version != VERSION) {
      throw new IllegalArgumentException("written by a later version, " + version);
    }
    return in;
  }

  static byte[] identity(MemberId self, UUID cluster) {
    return writer().int64(self.value()).uuid(cluster).toBytes();
  }

  static byte[] voting(boolean votes) {
    return writer().flag(votes).toBytes();
  }

  static byte[] view(RaftGroupMembersView view) {
    return RaftEntryAndSnapshotCodec.write(writer(), view).toBytes();
  }

  /** Returns the initial membership, at log index 0. */
  static RaftGroupMembersView view(
      Collection<RaftEndpoint> members, Collection<RaftEndpoint> voters) {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(0)
        .setMembers(members)
        .setVotingMembers(voters)
        .build();
  }

  static byte[] term(int term, @Nullable RaftEndpoint votedFor) {
    return writer()
        .int32(term)
        .int64(votedFor == null ? 0 : MicroRaftMemberId.number(votedFor))
        .toBytes();
  }

  /** Reads the stored term and vote. The term is 0 for a learner that no leader has contacted. */
  static RaftTermPersistentState term(KeyValueStore store) {
    var value = store.get(RaftStoreKeys.TERM);
    var term = MODELS.createRaftTermPersistentStateBuilder();
    if (value == null) {
      return term.setTerm(0).build();
    }
    var in = reader(value);
    term.setTerm(in.count32());
    long votedFor = in.int64();
    return term.setVotedFor(votedFor == 0 ? null : MicroRaftMemberId.of(votedFor)).build();
  }

  static byte[] history(LogHistory history) {
    return history.writeTo(writer()).toBytes();
  }

  static byte[] entry(LogEntry entry) {
    return RaftEntryAndSnapshotCodec.write(writer(), entry).toBytes();
  }

  static byte[] chunk(SnapshotChunk chunk) {
    return RaftEntryAndSnapshotCodec.write(writer(), chunk).toBytes();
  }
}
