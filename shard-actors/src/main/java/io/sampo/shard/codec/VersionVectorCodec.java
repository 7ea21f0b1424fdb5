package io.sampo.shard.codec;

import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.storage.model.PeerId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** Binary codec for a {@link VersionVector}, used on disk and between peers. */
public final class VersionVectorCodec {
  private VersionVectorCodec() {}

  public static byte[] write(VersionVector versionVector) {
    var buffer = ByteBuffer.allocate(size(versionVector)).order(ByteOrder.LITTLE_ENDIAN);
    put(buffer, versionVector);
    return buffer.array();
  }

  public static VersionVector read(byte[] bytes) {
    return read(ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN));
  }

  /** Returns the number of bytes that {@link #put} writes. */
  public static int size(VersionVector versionVector) {
    int size = Integer.BYTES;
    for (var ticks : versionVector.clocks().values()) {
      size += 8 + 4 + 8 + 4 + 16 * ticks.beyond().size();
    }
    return size;
  }

  public static void put(ByteBuffer buffer, VersionVector versionVector) {
    buffer.putInt(versionVector.clocks().size());
    versionVector
        .clocks()
        .forEach((clock, ticks) -> {
          buffer
              .putLong(clock.peer().value())
              .putInt(clock.number())
              .putLong(ticks.upTo())
              .putInt(ticks.beyond().size());
          ticks.beyond().forEach(run -> buffer.putLong(run.from()).putLong(run.to()));
        });
  }

  public static VersionVector read(ByteBuffer buffer) {
    var clocks = new HashMap<Clock, SequenceNumberSet>();
    for (int left = buffer.getInt(); left > 0; left--) {
      var clock = new Clock(new PeerId(buffer.getLong()), buffer.getInt());
      long upTo = buffer.getLong();
      List<SequenceNumberSet.Run> beyond = new ArrayList<>();
      for (int runs = buffer.getInt(); runs > 0; runs--) {
        beyond.add(new SequenceNumberSet.Run(buffer.getLong(), buffer.getLong()));
      }
      clocks.put(clock, new SequenceNumberSet(upTo, beyond));
    }
    return new VersionVector(clocks);
  }
}
