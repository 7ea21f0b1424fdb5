package io.sampo.shard.codec;

import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** Binary codec for the {@link ReplicaFsmState} state that the engine stores with every flush. */
public final class ReplicaStateCodec {
  /** The format. Receipts, if there are any, follow the other fields; 0.2.0 ignores them. */
  private static final byte VERSION = 2;

  /**
   * The old format version, whose version vector has only each writer's highest sequence number.
   */
  private static final byte WITHOUT_GAPS = 1;

  private static final int HEAD_BYTES = 1 + 1 + 8 + 8;

  private ReplicaStateCodec() {}

  public static byte[] write(ReplicaFsmState replica) {
    var coverage = replica.coverage();
    int size =
        HEAD_BYTES
            + VersionVectorCodec.size(replica.versionVector())
            + VersionVectorCodec.size(coverage.merged())
            + Integer.BYTES;
    for (var mark : coverage.marks()) {
      size += Long.BYTES + VersionVectorCodec.size(mark.versionVector());
    }
    var receipts = replica.receipts().toList();
    var trailer = receipts.isEmpty() ? new byte[0] : ReceiptCodec.write(receipts);
    var buffer =
        ByteBuffer.allocate(size + trailer.length)
            .order(ByteOrder.LITTLE_ENDIAN)
            .put(VERSION)
            .put(replica.state().code())
            .putLong(replica.lastOperation())
            .putLong(replica.latestHlt());
    VersionVectorCodec.put(buffer, replica.versionVector());
    VersionVectorCodec.put(buffer, coverage.merged());
    buffer.putInt(coverage.marks().size());
    for (var mark : coverage.marks()) {
      buffer.putLong(mark.operation());
      VersionVectorCodec.put(buffer, mark.versionVector());
    }
    return buffer.put(trailer).array();
  }

  /** Returns true if the FSM state stored in a shard snapshot is usable for a restore. */
  public static boolean isValid(byte[] bytes) {
    try {
      adopted(new byte[0], bytes);
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  /**
   * Computes the encoded state of a replica whose data is replaced by a copy of another replica.
   * {@code own} and {@code other} are the encoded states of the two replicas.
   */
  public static byte[] adopted(byte[] own, byte[] other) {
    return write(read(own).adopting(read(other)));
  }

  /** Returns the stored state for a restore or a fork, which inherits no idempotency keys. */
  public static byte[] withoutReceipts(byte[] bytes) {
    return bytes.length == 0 ? bytes : write(read(bytes).with(Receipts.NONE));
  }

  public static List<Receipt> receipts(byte[] bytes) {
    return read(bytes).receipts().toList();
  }

  /** Returns the operations that a shard with this stored state has. */
  public static VersionVector versionVector(byte[] bytes) {
    return read(bytes).versionVector();
  }

  /** Decodes a state. Empty input gives the state of a new replica. */
  public static ReplicaFsmState read(byte[] bytes) {
    if (bytes.length == 0) {
      return ReplicaFsmState.NEW;
    }
    var buffer = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    byte version = buffer.get();
    if (version != VERSION && version != WITHOUT_GAPS) {
      throw new IllegalStateException("replica state of version " + version + " is not known");
    }
    var state = ReplicaState.ofCode(buffer.get());
    long lastOperation = buffer.getLong();
    long latestHlt = buffer.getLong();
    if (version == WITHOUT_GAPS) {
      var versionVector = withoutGaps(buffer);
      var coverage =
          new VersionToWalOffsetIndex(
              List.of(new VersionToWalOffsetIndex.Checkpoint(lastOperation, versionVector)),
              VersionVector.NONE);
      return new ReplicaFsmState(state, versionVector, latestHlt, lastOperation, coverage);
    }
    var versionVector = VersionVectorCodec.read(buffer);
    var merged = VersionVectorCodec.read(buffer);
    var marks = new ArrayList<VersionToWalOffsetIndex.Checkpoint>();
    for (int left = buffer.getInt(); left > 0; left--) {
      marks.add(
          new VersionToWalOffsetIndex.Checkpoint(
              buffer.getLong(), VersionVectorCodec.read(buffer)));
    }
    return new ReplicaFsmState(
        state,
        versionVector,
        latestHlt,
        lastOperation,
        new VersionToWalOffsetIndex(marks, merged),
        buffer.hasRemaining() ? Receipts.NONE.with(ReceiptCodec.readAll(buffer)) : Receipts.NONE);
  }

  private static VersionVector withoutGaps(ByteBuffer buffer) {
    var clocks = new HashMap<Clock, SequenceNumberSet>();
    for (int left = buffer.getInt(); left > 0; left--) {
      var clock = new Clock(new PeerId(buffer.getLong()), buffer.getInt());
      clocks.put(clock, SequenceNumberSet.upTo(buffer.getLong()));
    }
    return new VersionVector(clocks);
  }
}
