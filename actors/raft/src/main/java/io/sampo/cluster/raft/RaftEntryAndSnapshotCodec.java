package io.sampo.cluster.raft;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import java.util.Collection;
import java.util.List;

/**
 * Binary encoding of the structures shared by Raft messages and the log store.
 *
 * <pre>
 * members    count int32, then int64 each
 * operation  1 block          a state machine command
 *            2 members, voters, member int64, mode int8 (1 learner, 2 voter, 3 removed)
 *            3                the no-op of a new term
 *            4 id int64       the same with the id of its tenure, since 0.6.0
 * entry      index int64, term int32, operation
 * view       index int64, members, voters
 * chunk      index int64, term int32, number int32, count int32, view, block
 * </pre>
 */
final class RaftEntryAndSnapshotCodec {
  static final DefaultRaftModelFactory MODELS = new DefaultRaftModelFactory();

  private static final int OPERATION = 1;
  private static final int MEMBERS = 2;
  private static final int NEW_TERM = 3;
  private static final int NEW_TENURE = 4;

  /** The changes of members in the order of their codes, which start at 1. */
  private static final List<MembershipChangeMode> MODES =
      List.of(
          MembershipChangeMode.ADD_LEARNER,
          MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER,
          MembershipChangeMode.REMOVE_MEMBER);

  private RaftEntryAndSnapshotCodec() {}

  static ByteWriter write(ByteWriter out, LogEntry entry) {
    out.int64(entry.getIndex()).int32(entry.getTerm());
    operation(out, entry.getOperation());
    return out;
  }

  static LogEntry entry(ByteReader in) {
    return MODELS
        .createLogEntryBuilder()
        .setIndex(in.count())
        .setTerm(in.count32())
        .setOperation(operation(in))
        .build();
  }

  private static void operation(ByteWriter out, Object operation) {
    switch (operation) {
      case byte[] bytes -> out.int8(OPERATION).block(bytes);
      case UpdateRaftGroupMembersOp change -> {
        write(out.int8(MEMBERS), change.getMembers());
        write(out, change.getVotingMembers());
        out.int64(MicroRaftMemberId.number(change.getEndpoint()));
        out.int8(MODES.indexOf(change.getMode()) + 1);
      }
      case NoOpEntry entry when entry.equals(NoOpEntry.ENTRY) -> out.int8(NEW_TERM);
      case NoOpEntry(var tenure) -> out.int8(NEW_TENURE).int64(tenure);
      default -> throw new IllegalArgumentException("no operation: " + operation);
    }
  }

  private static Object operation(ByteReader in) {
    return switch (in.int8()) {
      case OPERATION -> in.block();
      case MEMBERS ->
          MODELS
              .createUpdateRaftGroupMembersOpBuilder()
              .setMembers(members(in))
              .setVotingMembers(members(in))
              .setEndpoint(MicroRaftMemberId.of(in.int64()))
              .setMode(mode(in.int8()))
              .build();
      case NEW_TERM -> NoOpEntry.ENTRY;
      case NEW_TENURE -> new NoOpEntry(in.int64());
      default -> throw new IllegalArgumentException("no operation");
    };
  }

  private static MembershipChangeMode mode(int code) {
    if (code < 1 || code > MODES.size()) {
      throw new IllegalArgumentException("no change of members: " + code);
    }
    return MODES.get(code - 1);
  }

  static ByteWriter write(ByteWriter out, Collection<RaftEndpoint> members) {
    return out.list(members, member -> out.int64(MicroRaftMemberId.number(member)));
  }

  static List<RaftEndpoint> members(ByteReader in) {
    return in.list(Long.BYTES, () -> MicroRaftMemberId.of(in.int64()));
  }

  static ByteWriter write(ByteWriter out, RaftGroupMembersView view) {
    write(out.int64(view.getLogIndex()), view.getMembers());
    return write(out, view.getVotingMembers());
  }

  static RaftGroupMembersView view(ByteReader in) {
    return MODELS
        .createRaftGroupMembersViewBuilder()
        .setLogIndex(in.count())
        .setMembers(members(in))
        .setVotingMembers(members(in))
        .build();
  }

  static ByteWriter write(ByteWriter out, SnapshotChunk chunk) {
    out.int64(chunk.getIndex())
        .int32(chunk.getTerm())
        .int32(chunk.getSnapshotChunkIndex())
        .int32(chunk.getSnapshotChunkCount());
    return write(out, chunk.getGroupMembersView()).block((byte[]) chunk.getOperation());
  }

  static SnapshotChunk chunk(ByteReader in) {
    return MODELS
        .createSnapshotChunkBuilder()
        .setIndex(in.count())
        .setTerm(in.count32())
        .setSnapshotChunkIndex(in.int32())
        .setSnapshotChunkCount(in.int32())
        .setGroupMembersView(view(in))
        .setOperation(in.block())
        .build();
  }
}
