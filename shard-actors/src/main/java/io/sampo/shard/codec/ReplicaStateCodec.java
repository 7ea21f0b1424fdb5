package io.sampo.shard.codec;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.model.Receipt;
import io.sampo.shard.model.Receipts;
import io.sampo.shard.model.ReplicaFsmState;
import io.sampo.shard.model.ReplicaState;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionToWalOffsetIndex;
import io.sampo.shard.model.VersionToWalOffsetIndex.Checkpoint;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.storage.model.PeerId;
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

  private ReplicaStateCodec() {}

  public static byte[] write(ReplicaFsmState replica) {
    var coverage = replica.coverage();
    var out = ByteWriter.littleEndian().int8(VERSION).int8(replica.state().code());
    out.int64(replica.lastOperation()).int64(replica.latestHlt());
    VersionVectorCodec.put(out, replica.versionVector());
    VersionVectorCodec.put(out, coverage.merged());
    out.list(
        coverage.marks(),
        mark -> VersionVectorCodec.put(out.int64(mark.operation()), mark.versionVector()));
    var receipts = replica.receipts();
    return (receipts.equals(Receipts.NONE) ? out : out.raw(ReceiptCodec.writeAll(receipts)))
        .toBytes();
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
    var in = ByteReader.littleEndian(bytes);
    byte version = in.int8();
    if (version != VERSION && version != WITHOUT_GAPS) {
      throw new IllegalStateException("replica state of version " + version + " is not known");
    }
    var state = ReplicaState.ofCode(in.int8());
    long lastOperation = in.int64();
    long latestHlt = in.int64();
    if (version == WITHOUT_GAPS) {
      var versionVector = withoutGaps(in);
      var coverage =
          new VersionToWalOffsetIndex(
              List.of(new Checkpoint(lastOperation, versionVector)), VersionVector.NONE);
      return new ReplicaFsmState(
          state, versionVector, latestHlt, lastOperation, coverage, Receipts.NONE);
    }
    var versionVector = VersionVectorCodec.read(in);
    var merged = VersionVectorCodec.read(in);
    var marks = in.list(Long.BYTES, () -> new Checkpoint(in.int64(), VersionVectorCodec.read(in)));
    return new ReplicaFsmState(
        state,
        versionVector,
        latestHlt,
        lastOperation,
        new VersionToWalOffsetIndex(marks, merged),
        in.hasRemaining() ? ReceiptCodec.readAll(in.rest()) : Receipts.NONE);
  }

  private static VersionVector withoutGaps(ByteReader in) {
    var clocks = new HashMap<Clock, SequenceNumberSet>();
    for (int left = in.int32(); left > 0; left--) {
      var clock = new Clock(new PeerId(in.int64()), in.int32());
      clocks.put(clock, SequenceNumberSet.upTo(in.int64()));
    }
    return new VersionVector(clocks);
  }
}
