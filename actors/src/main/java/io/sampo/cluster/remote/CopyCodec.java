package io.sampo.cluster.remote;

import io.sampo.shard.model.ReplicaEvent.OperationTaken;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Refusal;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.operation.OperationCodec;
import io.sampo.storage.operation.OperationSize;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The little-endian wire format of replicated operations and their results. Operations are encoded
 * as in the WAL.
 */
final class CopyCodec {
  private static final byte VERSION = 1;
  private static final int HEAD_BYTES = 1 + 16 + 4 + 8 + 8 + 1 + 4;

  /** The operation number which means that the sending replica is not allowed to lead writes. */
  private static final long OUTDATED = -1;

  private CopyCodec() {}

  /**
   * Operations that a leader replicates to another replica.
   *
   * @param leader the peer whose replica stamped the operations
   * @param index the catalog index that the leader had applied
   * @param await whether the leader wants a second response once they are applied
   */
  record Batch(
      ReplicaId replica,
      PeerId leader,
      long index,
      boolean await,
      List<OperationTaken> operations) {
    Batch {
      operations = List.copyOf(operations);
    }
  }

  static byte[] write(Batch batch) {
    return OperationCodec.bytes(
        estimateBytes(batch.operations()), out -> write(batch, out.order(ByteOrder.LITTLE_ENDIAN)));
  }

  /** Estimates the encoded size of a batch with these operations. */
  static long estimateBytes(List<OperationTaken> operations) {
    return HEAD_BYTES
        + operations.stream().mapToLong(taken -> OperationSize.estimateBytes(taken.update())).sum();
  }

  private static void write(Batch batch, ByteBuffer out) {
    var id = batch.replica();
    out.put(VERSION)
        .putLong(id.collection().getMostSignificantBits())
        .putLong(id.collection().getLeastSignificantBits())
        .putInt(id.shard().value())
        .putLong(batch.leader().value())
        .putLong(batch.index())
        .put((byte) (batch.await() ? 1 : 0))
        .putInt(batch.operations().size());
    for (var taken : batch.operations()) {
      int at = out.position();
      out.putInt(0);
      OperationCodec.write(taken.update(), taken.stamp(), taken.operation(), out);
      out.putInt(at, out.position() - at - Integer.BYTES);
    }
  }

  static Batch batch(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    checkVersion(in.get());
    var id = new ReplicaId(new UUID(in.getLong(), in.getLong()), new ShardId(in.getInt()));
    var leader = new PeerId(in.getLong());
    long index = in.getLong();
    boolean await = in.get() != 0;
    var operations = new ArrayList<OperationTaken>();
    for (int left = in.getInt(); left > 0; left--) {
      int length = in.getInt();
      var logged = OperationCodec.read(in.slice(in.position(), length));
      in.position(in.position() + length);
      operations.add(new OperationTaken(logged.number(), logged.stamp(), logged.operation()));
    }
    return new Batch(id, leader, index, await, operations);
  }

  private static void checkVersion(byte version) {
    if (version != VERSION) {
      throw new IllegalArgumentException("unknown replication message version " + version);
    }
  }

  /** The result of one replicated operation: its number in the WAL, or an error. */
  record Result(long operation, Optional<Refusal> refusal) {
    static Result of(Refusal why) {
      return new Result(0, Optional.of(why));
    }

    static Result outdated(Refusal why) {
      return new Result(OUTDATED, Optional.of(why));
    }

    boolean isOutdated() {
      return operation == OUTDATED;
    }
  }

  static byte[] results(List<Result> results) {
    var refusals = new ArrayList<byte[]>();
    int size = 1 + Integer.BYTES;
    for (var result : results) {
      var refusal =
          result
              .refusal()
              .map(why -> ShardCodec.write(new ShardResponse.Refused(why), ShardResponse.class))
              .orElse(new byte[0]);
      refusals.add(refusal);
      size += Long.BYTES + Integer.BYTES + refusal.length;
    }
    var out =
        ByteBuffer.allocate(size)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(VERSION)
            .putInt(results.size());
    for (int i = 0; i < results.size(); i++) {
      out.putLong(results.get(i).operation()).putInt(refusals.get(i).length).put(refusals.get(i));
    }
    return out.array();
  }

  static List<Result> results(byte[] bytes) {
    var in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    checkVersion(in.get());
    var results = new ArrayList<Result>();
    for (int left = in.getInt(); left > 0; left--) {
      long operation = in.getLong();
      var refusal = new byte[in.getInt()];
      in.get(refusal);
      results.add(
          new Result(
              operation,
              refusal.length == 0
                  ? Optional.empty()
                  : Optional.of(
                      ((ShardResponse.Refused) ShardCodec.read(refusal, ShardResponse.class))
                          .why())));
    }
    return results;
  }
}
