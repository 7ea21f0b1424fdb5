package io.sampo.cluster.data.remote.codec;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.codec.ReceiptCodec;
import io.sampo.shard.model.ReplicaEvent.OperationLogged;
import io.sampo.shard.model.ReplicaId;
import io.sampo.shard.model.WriteTag;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.operation.OperationSizeEstimator;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Encodes replicated operations and their results for the network, in little-endian order.
 * Operations use the same encoding as in the WAL.
 */
public final class ReplicationCodec {
  private static final byte VERSION = 1;

  /** The version of a batch in which each operation follows its tag. */
  private static final byte TAGGED = 2;

  private static final int HEAD_BYTES = 1 + 16 + 4 + 8 + 8 + 1 + 4;

  /**
   * A sentinel that replaces the sequence number in a replication result. It means that the write
   * was rejected because its sender may no longer act as leader.
   */
  private static final long OUTDATED = -1;

  private ReplicationCodec() {}

  /**
   * Operations that a leader replicates to another replica.
   *
   * @param leader the peer whose replica accepted and versioned the operations
   * @param index the catalog index that the leader had applied
   * @param await whether the leader wants a second response once they are applied
   */
  public record Batch(
      ReplicaId replica,
      PeerId leader,
      long index,
      boolean await,
      List<OperationLogged> operations) {
    public Batch {
      operations = List.copyOf(operations);
    }
  }

  public static byte[] write(Batch batch) {
    return OperationCodec.bytes(
        estimateBytes(batch.operations()), out -> write(batch, out.order(ByteOrder.LITTLE_ENDIAN)));
  }

  /** Estimates the encoded size of a batch with these operations. */
  public static long estimateBytes(List<OperationLogged> operations) {
    return HEAD_BYTES
        + operations.stream()
            .mapToLong(taken ->
                OperationSizeEstimator.estimateBytes(taken.update())
                    + (long) ReceiptCodec.RECEIPT_BYTES * taken.tag().receipts().size())
            .sum();
  }

  private static void write(Batch batch, ByteBuffer out) {
    var id = batch.replica();
    boolean tagged =
        batch.operations().stream().anyMatch(taken -> !taken.tag().equals(WriteTag.NONE));
    out.put(tagged ? TAGGED : VERSION)
        .putLong(id.collection().getMostSignificantBits())
        .putLong(id.collection().getLeastSignificantBits())
        .putInt(id.shard().value())
        .putLong(batch.leader().value())
        .putLong(batch.index())
        .put((byte) (batch.await() ? 1 : 0))
        .putInt(batch.operations().size());
    for (var taken : batch.operations()) {
      if (tagged) {
        ReceiptCodec.putTag(out, taken.tag());
      }
      int at = out.position();
      out.putInt(0);
      OperationCodec.write(taken.update(), taken.stamp(), taken.operation(), out);
      out.putInt(at, out.position() - at - Integer.BYTES);
    }
  }

  public static Batch batch(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    byte version = in.get();
    if (version != TAGGED) {
      checkVersion(version);
    }
    var id = new ReplicaId(new UUID(in.getLong(), in.getLong()), new ShardId(in.getInt()));
    var leader = new PeerId(in.getLong());
    long index = in.getLong();
    boolean await = in.get() != 0;
    var operations = new ArrayList<OperationLogged>();
    for (int left = in.getInt(); left > 0; left--) {
      var tag = version == TAGGED ? ReceiptCodec.readTag(in) : WriteTag.NONE;
      int length = in.getInt();
      var logged = OperationCodec.read(in.slice(in.position(), length));
      in.position(in.position() + length);
      operations.add(new OperationLogged(logged.number(), logged.stamp(), logged.operation(), tag));
    }
    return new Batch(id, leader, index, await, operations);
  }

  private static void checkVersion(byte version) {
    if (version != VERSION) {
      throw new IllegalArgumentException("unknown replication message version " + version);
    }
  }

  /** The result of one replicated operation: its number in the WAL, or an error. */
  public record Result(long operation, Optional<Rejection> refusal) {
    public static Result of(Rejection rejection) {
      return new Result(0, Optional.of(rejection));
    }

    public static Result outdated(Rejection rejection) {
      return new Result(OUTDATED, Optional.of(rejection));
    }

    public boolean isOutdated() {
      return operation == OUTDATED;
    }
  }

  public static byte[] results(List<Result> results) {
    var out = ByteWriter.littleEndian().int8(VERSION).int32(results.size());
    for (var result : results) {
      var rejection =
          result
              .refusal()
              .map(
                  error -> ShardCodec.write(new ShardResponse.Rejected(error), ShardResponse.class))
              .orElse(new byte[0]);
      out.int64(result.operation()).block(rejection);
    }
    return out.toBytes();
  }

  public static List<Result> results(byte[] bytes) {
    var in = ByteReader.littleEndian(bytes);
    checkVersion(in.int8());
    var results = new ArrayList<Result>();
    for (int left = in.int32(); left > 0; left--) {
      long operation = in.int64();
      var rejection = in.block();
      results.add(
          new Result(
              operation,
              rejection.length == 0
                  ? Optional.empty()
                  : Optional.of(
                      ((ShardResponse.Rejected) ShardCodec.read(rejection, ShardResponse.class))
                          .rejection())));
    }
    return results;
  }
}
