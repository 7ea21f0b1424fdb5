package io.sampo.cluster.control.metadata;

import io.sampo.cluster.raft.ConsensusException;
import io.sampo.cluster.raft.ConsensusException.Kind;
import io.sampo.cluster.raft.RaftGroup;
import io.sampo.cluster.wire.PeerAddress;
import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.cluster.wire.PeerRpcService;
import io.sampo.runtime.Futures;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletionStage;

/**
 * Forwards Raft proposals to the leader. A response is the byte 0 followed by the log index and the
 * result, or a single error code byte.
 */
public final class RaftProposalForwarder {
  private static final byte DONE = 0;

  private RaftProposalForwarder() {}

  /** Proposes a forwarded operation on the leader and encodes the response. */
  public static CompletionStage<byte[]> serve(RaftGroup group, byte[] operation) {
    return group
        .propose(operation)
        .handle(
            (applied, failure) -> {
              if (failure == null) {
                var response = RaftLogEntryCodec.write((RaftApplyResult) applied.answer());
                return ByteBuffer.allocate(1 + Long.BYTES + response.length)
                    .put(DONE)
                    .putLong(applied.index())
                    .put(response)
                    .array();
              }
              var cause = Futures.cause(failure);
              var kind =
                  cause instanceof ConsensusException consensus ? consensus.kind() : Kind.UNKNOWN;
              return new byte[] {code(kind)};
            });
  }

  /** Sends an operation to the leader and decodes the response. */
  public static CompletionStage<RaftGroup.Applied> ask(
      PeerNetwork network, PeerAddress leader, byte[] operation, Duration limit) {
    return network
        .ask(leader, PeerRpcService.PROPOSE, operation, limit)
        .handle(
            (body, failure) -> {
              if (failure != null) {
                throw new ConsensusException(Kind.UNKNOWN, "no answer of " + leader);
              }
              if (body[0] != DONE) {
                throw new ConsensusException(kind(body[0]), "refused by " + leader);
              }
              var in = ByteBuffer.wrap(body, 1, body.length - 1);
              long index = in.getLong();
              var response = Arrays.copyOfRange(body, 1 + Long.BYTES, body.length);
              return new RaftGroup.Applied(index, RaftLogEntryCodec.readResponse(response));
            });
  }

  private static byte code(Kind kind) {
    return switch (kind) {
      case NOT_LEADER -> 1;
      case NOT_NOW -> 2;
      case UNKNOWN -> 3;
      case REFUSED -> 4;
    };
  }

  private static Kind kind(byte code) {
    return switch (code) {
      case 1 -> Kind.NOT_LEADER;
      case 2 -> Kind.NOT_NOW;
      case 4 -> Kind.REFUSED;
      default -> Kind.UNKNOWN;
    };
  }
}
