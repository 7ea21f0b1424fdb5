package io.sampo.cluster.raft;

import static io.sampo.cluster.raft.RaftEntryAndSnapshotCodec.MODELS;

import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Wire format of Raft messages: version int8, cluster id 2 × int64, receiver int64, kind int8,
 * sender int64, term int32, then the body. Messages for another cluster or another member of this
 * peer are detected before the body is read. In version 2, the sender's {@link LogHistory} follows
 * the body. Immutable.
 */
record RaftCodec(UUID cluster, MemberId self) {
  /** The MicroRaft group id. Each process runs exactly one group. */
  static final String GROUP = "catalog";

  private static final int VERSION = 1;
  private static final int VERSION_WITH_HISTORY = 2;

  private static final int APPEND = 1;
  private static final int APPENDED = 2;
  private static final int NOT_APPENDED = 3;
  private static final int SNAPSHOT = 4;
  private static final int SNAPSHOT_WANTED = 5;
  private static final int PRE_VOTE = 6;
  private static final int PRE_VOTED = 7;
  private static final int TAKE_OVER = 8;
  private static final int VOTE = 9;
  private static final int VOTED = 10;

  /** Minimum size of an encoded entry: index, term and operation type. */
  private static final int MIN_ENTRY_BYTES = 13;

  sealed interface Incoming {
    record Message(RaftMessage message, @Nullable LogHistory history) implements Incoming {}

    /** A message from another cluster or addressed to another member. */
    record Foreign() implements Incoming {}

    record Damaged(String reason) implements Incoming {}
  }

  /** Encodes a message. A response has no history. */
  byte[] encode(MemberId to, RaftMessage message, @Nullable LogHistory history) {
    var out = new ByteWriter();
    out.int8(history == null ? VERSION : VERSION_WITH_HISTORY).uuid(cluster).int64(to.value());
    switch (message) {
      case AppendEntriesRequest m -> {
        head(out, APPEND, m).int32(m.getPreviousLogTerm()).int64(m.getPreviousLogIndex());
        out.int64(m.getCommitIndex());
        out.list(m.getLogEntries(), entry -> RaftEntryAndSnapshotCodec.write(out, entry));
        out.int64(m.getQuerySequenceNumber()).int64(m.getFlowControlSequenceNumber());
      }
      case AppendEntriesSuccessResponse m ->
          head(out, APPENDED, m)
              .int64(m.getLastLogIndex())
              .int64(m.getQuerySequenceNumber())
              .int64(m.getFlowControlSequenceNumber());
      case AppendEntriesFailureResponse m ->
          head(out, NOT_APPENDED, m)
              .int64(m.getExpectedNextIndex())
              .int64(m.getQuerySequenceNumber())
              .int64(m.getFlowControlSequenceNumber());
      case InstallSnapshotRequest m -> snapshot(head(out, SNAPSHOT, m), m);
      case InstallSnapshotResponse m ->
          head(out, SNAPSHOT_WANTED, m)
              .int64(m.getSnapshotIndex())
              .int32(m.getRequestedSnapshotChunkIndex())
              .int64(m.getQuerySequenceNumber())
              .int64(m.getFlowControlSequenceNumber());
      case PreVoteRequest m ->
          head(out, PRE_VOTE, m).int32(m.getLastLogTerm()).int64(m.getLastLogIndex());
      case PreVoteResponse m -> head(out, PRE_VOTED, m).flag(m.isGranted());
      case TriggerLeaderElectionRequest m ->
          head(out, TAKE_OVER, m).int32(m.getLastLogTerm()).int64(m.getLastLogIndex());
      case VoteRequest m ->
          head(out, VOTE, m)
              .int32(m.getLastLogTerm())
              .int64(m.getLastLogIndex())
              .flag(m.isSticky());
      case VoteResponse m -> head(out, VOTED, m).flag(m.isGranted());
      default -> throw new IllegalArgumentException("no message: " + message);
    }
    return (history == null ? out : history(out, history)).toBytes();
  }

  /** This is shorter than the stored form, because each heartbeat to each learner has a history. */
  private static ByteWriter history(ByteWriter out, LogHistory history) {
    out.varint(history.tenures().size());
    for (var tenure : history.tenures()) {
      out.varint(tenure.start()).varint(tenure.term()).int64(tenure.id());
    }
    return out.varint(history.end());
  }

  private static ByteWriter head(ByteWriter out, int kind, RaftMessage message) {
    return out.int8(kind)
        .int64(MicroRaftMemberId.number(message.getSender()))
        .int32(message.getTerm());
  }

  private static void snapshot(ByteWriter out, InstallSnapshotRequest m) {
    var chunk = m.getSnapshotChunk();
    out.flag(m.isSenderLeader())
        .int32(m.getSnapshotTerm())
        .int64(m.getSnapshotIndex())
        .int32(m.getTotalSnapshotChunkCount())
        .flag(chunk != null);
    if (chunk != null) {
      RaftEntryAndSnapshotCodec.write(out, chunk);
    }
    RaftEntryAndSnapshotCodec.write(out, m.getSnapshottedMembers());
    RaftEntryAndSnapshotCodec.write(out, m.getGroupMembersView());
    out.int64(m.getQuerySequenceNumber()).int64(m.getFlowControlSequenceNumber());
  }

  /** Decodes a message. Malformed input yields {@code Damaged} instead of an exception. */
  Incoming decode(byte[] bytes) {
    try {
      var in = new ByteReader(bytes);
      int version = in.int8();
      if (version != VERSION && version != VERSION_WITH_HISTORY) {
        return new Incoming.Damaged("version " + version);
      }
      var from = in.uuid();
      if (!from.equals(cluster) || in.int64() != self.value()) {
        return new Incoming.Foreign();
      }
      var message = message(in);
      var history = version == VERSION ? null : history(in);
      in.end();
      return MicroRaftMemberId.member(message.getSender()).equals(self)
          ? new Incoming.Foreign()
          : new Incoming.Message(message, history);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      return new Incoming.Damaged(String.valueOf(e));
    }
  }

  private static RaftMessage message(ByteReader in) {
    int kind = in.int8();
    var sender = MicroRaftMemberId.of(in.int64());
    var term = in.count32();
    return switch (kind) {
      case APPEND ->
          MODELS
              .createAppendEntriesRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setPreviousLogTerm(in.count32())
              .setPreviousLogIndex(in.count())
              .setCommitIndex(in.count())
              .setLogEntries(in.list(MIN_ENTRY_BYTES, () -> RaftEntryAndSnapshotCodec.entry(in)))
              .setQuerySequenceNumber(in.count())
              .setFlowControlSequenceNumber(in.count())
              .build();
      case APPENDED ->
          MODELS
              .createAppendEntriesSuccessResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogIndex(in.count())
              .setQuerySequenceNumber(in.count())
              .setFlowControlSequenceNumber(in.count())
              .build();
      case NOT_APPENDED ->
          MODELS
              .createAppendEntriesFailureResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setExpectedNextIndex(in.count())
              .setQuerySequenceNumber(in.count())
              .setFlowControlSequenceNumber(in.count())
              .build();
      case SNAPSHOT ->
          MODELS
              .createInstallSnapshotRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setSenderLeader(in.flag())
              .setSnapshotTerm(in.count32())
              .setSnapshotIndex(in.count())
              .setTotalSnapshotChunkCount(in.int32())
              .setSnapshotChunk(in.flag() ? RaftEntryAndSnapshotCodec.chunk(in) : null)
              .setSnapshottedMembers(RaftEntryAndSnapshotCodec.members(in))
              .setGroupMembersView(RaftEntryAndSnapshotCodec.view(in))
              .setQuerySequenceNumber(in.count())
              .setFlowControlSequenceNumber(in.count())
              .build();
      case SNAPSHOT_WANTED ->
          MODELS
              .createInstallSnapshotResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setSnapshotIndex(in.count())
              .setRequestedSnapshotChunkIndex(in.int32())
              .setQuerySequenceNumber(in.count())
              .setFlowControlSequenceNumber(in.count())
              .build();
      case PRE_VOTE ->
          MODELS
              .createPreVoteRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(in.count32())
              .setLastLogIndex(in.count())
              .build();
      case PRE_VOTED ->
          MODELS
              .createPreVoteResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.flag())
              .build();
      case TAKE_OVER ->
          MODELS
              .createTriggerLeaderElectionRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(in.count32())
              .setLastLogIndex(in.count())
              .build();
      case VOTE ->
          MODELS
              .createVoteRequestBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setLastLogTerm(in.count32())
              .setLastLogIndex(in.count())
              .setSticky(in.flag())
              .build();
      case VOTED ->
          MODELS
              .createVoteResponseBuilder()
              .setGroupId(GROUP)
              .setSender(sender)
              .setTerm(term)
              .setGranted(in.flag())
              .build();
      default -> throw new IllegalArgumentException("no message of kind " + kind);
    };
  }

  private static LogHistory history(ByteReader in) {
    var tenures = new ArrayList<LogHistory.Tenure>();
    for (long left = in.varint(LogHistory.MAX_TENURES); left > 0; left--) {
      long start = in.varint(Long.MAX_VALUE);
      tenures.add(new LogHistory.Tenure(start, (int) in.varint(Integer.MAX_VALUE), in.int64()));
    }
    return new LogHistory(tenures, in.varint(Long.MAX_VALUE));
  }
}
