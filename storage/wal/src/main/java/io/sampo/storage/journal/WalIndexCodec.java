package io.sampo.storage.journal;

import java.nio.ByteBuffer;
import java.util.OptionalLong;

/** Encodes the keys and values of the {@link LogIndex}. */
final class WalIndexCodec {
  static final byte EVENT = 'e';
  static final byte NAME = 'n';
  static final byte STATE = 's';
  static final int EVENT_KEY_BYTES = 13;
  private static final int CHECKPOINT_BYTES = 24;

  private WalIndexCodec() {}

  static byte[] pidKey(byte kind, int number) {
    return ByteBuffer.allocate(5).put(kind).putInt(number).array();
  }

  static byte[] eventKey(int number, long sequenceNumber) {
    return ByteBuffer.allocate(EVENT_KEY_BYTES)
        .put(EVENT)
        .putInt(number)
        .putLong(sequenceNumber)
        .array();
  }

  static byte[] bytesOf(RecordLocation location) {
    return ByteBuffer.allocate(12)
        .putInt(location.segment())
        .putInt(location.offset())
        .putInt(location.length())
        .array();
  }

  static RecordLocation location(byte[] value) {
    var in = ByteBuffer.wrap(value);
    return new RecordLocation(in.getInt(), in.getInt(), in.getInt());
  }

  static byte[] bytesOf(WalIndexCheckpoint checkpoint, long tally) {
    var out = ByteBuffer.allocate(CHECKPOINT_BYTES + Long.BYTES);
    putPosition(out, checkpoint.indexed());
    out.putInt(checkpoint.lastOffset()).putInt(checkpoint.lastCrc());
    putPosition(out, checkpoint.forced());
    return out.putLong(tally).array();
  }

  /** Returns the tally that follows a checkpoint. Releases up to 0.5.0 wrote none. */
  static OptionalLong tally(ByteBuffer in) {
    return in.limit() > CHECKPOINT_BYTES
        ? OptionalLong.of(in.getLong(CHECKPOINT_BYTES))
        : OptionalLong.empty();
  }

  static void putPosition(ByteBuffer out, LogPosition position) {
    out.putInt(position.segment()).putInt(position.offset());
  }

  static WalIndexCheckpoint checkpoint(ByteBuffer in) {
    return new WalIndexCheckpoint(position(in), in.getInt(), in.getInt(), position(in));
  }

  static LogPosition position(ByteBuffer in) {
    return new LogPosition(in.getInt(), in.getInt());
  }

  static byte[] bytesOf(LogPosition position) {
    var out = ByteBuffer.allocate(8);
    putPosition(out, position);
    return out.array();
  }

  static byte[] bytesOf(PersistenceIdSequenceNumbers state) {
    return ByteBuffer.allocate(28)
        .putLong(state.highest)
        .putLong(state.deletedTo)
        .putInt(state.deletionSegment)
        .putLong(state.keptFrom)
        .array();
  }

  /**
   * Decodes a replica's sequence number watermarks from the WAL index. {@code number} is the
   * integer that identifies the replica in index keys.
   */
  static PersistenceIdSequenceNumbers state(int number, byte[] saved) {
    var state = new PersistenceIdSequenceNumbers(number);
    var fields = ByteBuffer.wrap(saved);
    state.highest = fields.getLong();
    state.deletedTo = fields.getLong();
    state.deletionSegment = fields.getInt();
    state.keptFrom = fields.hasRemaining() ? fields.getLong() : state.deletedTo + 1;
    return state;
  }
}
