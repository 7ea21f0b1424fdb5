package io.sampo.cluster.data.collection.write;

import io.sampo.cluster.data.remote.codec.ShardCodec;
import io.sampo.shard.model.RequestId;
import io.sampo.storage.hash.SipHash;
import io.sampo.storage.model.UpdateRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Gives this peer's updates their identities, and tracks which are in flight. Thread-safe. */
final class RequestIds {

  private static final long[] BYTE_HASHES = LongStream.range(0, 256).map(SipHash::of).toArray();

  private final long origin;
  private final TreeSet<Long> running = new TreeSet<>();
  private long last;

  /** Creates the source; {@code origin} must differ between peers and between their runs. */
  RequestIds(long origin) {
    this.origin = origin;
  }

  /** Numbers an update, which is in flight until {@link #finish}. */
  synchronized RequestId begin() {
    running.add(++last);
    return new RequestId(origin, last, running.first(), null);
  }

  synchronized void finish(RequestId id) {
    running.remove(id.number());
  }

  /** Returns the identity of an update with an idempotency key, which is the same on all peers. */
  static RequestId of(String key, UpdateRequest request) {
    var hash = ByteBuffer.wrap(sha256(key.getBytes(StandardCharsets.UTF_8)));
    return new RequestId(hash.getLong(), hash.getLong(), 0, fingerprint(request));
  }

  /**
   * Hashes the update's bytes regardless of their order, because clients and this process order the
   * entries of maps and sets differently each time.
   */
  private static long fingerprint(UpdateRequest request) {
    long sum = 0;
    for (byte next : ShardCodec.write(request, UpdateRequest.class)) {
      sum += BYTE_HASHES[Byte.toUnsignedInt(next)];
    }
    return sum;
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }
}
