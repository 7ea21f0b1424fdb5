package io.sampo.shard.codec;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
import io.sampo.shard.model.SequenceNumberSet;
import io.sampo.shard.model.VersionVector;
import io.sampo.shard.model.VersionVector.Clock;
import io.sampo.storage.model.PeerId;
import java.util.HashMap;

/** Binary codec for a {@link VersionVector}, used on disk and between peers. */
public final class VersionVectorCodec {
  private VersionVectorCodec() {}

  public static byte[] write(VersionVector versionVector) {
    var out = ByteWriter.littleEndian();
    put(out, versionVector);
    return out.toBytes();
  }

  public static VersionVector read(byte[] bytes) {
    return read(ByteReader.littleEndian(bytes));
  }

  public static void put(ByteWriter out, VersionVector versionVector) {
    out.int32(versionVector.clocks().size());
    versionVector
        .clocks()
        .forEach((clock, ticks) -> {
          out.int64(clock.peer().value()).int32(clock.number()).int64(ticks.upTo());
          out.list(ticks.beyond(), run -> out.int64(run.from()).int64(run.to()));
        });
  }

  public static VersionVector read(ByteReader in) {
    var clocks = new HashMap<Clock, SequenceNumberSet>();
    for (int left = in.int32(); left > 0; left--) {
      var clock = new Clock(new PeerId(in.int64()), in.int32());
      long upTo = in.int64();
      var beyond = in.list(2 * Long.BYTES, () -> new SequenceNumberSet.Run(in.int64(), in.int64()));
      clocks.put(clock, new SequenceNumberSet(upTo, beyond));
    }
    return new VersionVector(clocks);
  }
}
