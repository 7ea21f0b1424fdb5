package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.ConsensusException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.MemberId;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerCall;
import io.sampo.cluster.wire.PeerClient;
import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerRequestException;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.runtime.Futures;
import io.sampo.storage.model.PeerId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Forwards Raft proposals to the leader. A response is the byte 0 followed by the log index and the
 * result, or a single error code byte.
 */
public final class RaftProposalForwarder {
  private static final byte DONE = 0;

  /** The errors in the order of their codes, which start at 1. */
  private static final List<Kind> ERRORS =
      List.of(Kind.NOT_LEADER, Kind.NOT_NOW, Kind.UNKNOWN, Kind.REFUSED);

  private static final PeerCall<byte[], RaftGroup.Applied> PROPOSE =
      PeerCall.of(
          PeerRpcService.PROPOSE,
          PeerCodec.<byte[]>of(operation -> operation, body -> body),
          new ResponseCodec());

  private RaftProposalForwarder() {}

  /** Starts proposing the operations that other peers forward. */
  public static void serve(PeerClient peers, RaftGroup group) {
    peers.serve(PROPOSE, group::propose);
  }

  /** Sends an operation to the leader. Fails with a {@link ConsensusException}. */
  public static CompletionStage<RaftGroup.Applied> ask(
      PeerClient peers, MemberId leader, byte[] operation, Duration limit) {
    return peers
        .askMember(leader.value(), PROPOSE, operation, limit)
        .exceptionally(failure -> {
          throw switch (Futures.cause(failure)) {
            case ConsensusException rejected ->
                new ConsensusException(rejected.kind(), "refused by peer " + leader);
            case PeerRequestException lost when !lost.mayHaveArrived() ->
                new ConsensusException(Kind.NOT_NOW, "cannot reach peer " + leader);
            default -> new ConsensusException(Kind.UNKNOWN, "no answer of peer " + leader);
          };
        });
  }

  private static final class ResponseCodec implements PeerCodec<RaftGroup.Applied> {
    @Override
    public byte[] write(RaftGroup.Applied applied) {
      var result = RaftLogEntryCodec.write((RaftApplyResult) applied.answer());
      return new ByteWriter().int8(DONE).int64(applied.index()).raw(result).toBytes();
    }

    @Override
    public Optional<byte[]> writeFailure(PeerId self, Throwable cause) {
      var kind = cause instanceof ConsensusException consensus ? consensus.kind() : Kind.UNKNOWN;
      return Optional.of(new byte[] {(byte) (ERRORS.indexOf(kind) + 1)});
    }

    @Override
    public RaftGroup.Applied read(byte[] body) {
      var in = new ByteReader(body);
      int code = in.int8();
      if (code != DONE) {
        boolean isKnown = code > 0 && code <= ERRORS.size();
        throw new ConsensusException(isKnown ? ERRORS.get(code - 1) : Kind.UNKNOWN, "refused");
      }
      return new RaftGroup.Applied(in.int64(), RaftLogEntryCodec.readResponse(in.rest()));
    }
  }
}
