package io.sampo.cluster.data.remote.codec;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;

/**
 * Tells a peer which of a holder's {@link ViewLease}s are still in use. All its others up to {@code
 * lastNumber} have ended.
 */
public record LeaseRenewal(long holder, long lastNumber, Set<Long> numbers) {
  public byte[] encode() {
    var out = ByteBuffer.allocate((2 + numbers.size()) * Long.BYTES);
    out.putLong(holder).putLong(lastNumber);
    numbers.forEach(out::putLong);
    return out.array();
  }

  public static LeaseRenewal decode(byte[] message) {
    var in = ByteBuffer.wrap(message);
    long holder = in.getLong();
    long lastNumber = in.getLong();
    var numbers = new HashSet<Long>();
    while (in.hasRemaining()) {
      numbers.add(in.getLong());
    }
    return new LeaseRenewal(holder, lastNumber, numbers);
  }
}
