package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.scheduling.Tenant;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The prefix with which a shard request names its tenant, after that of {@link ProfileCodec}. Its
 * first byte differs from those of all other shard messages.
 */
public final class TenantCodec {
  /** Followed by {@link Tenant#keys}. Only a peer of 0.6.0 sends it. */
  private static final byte KEYS = 20;

  /** Followed by {@link Tenant#keys} and {@link Tenant#values}. */
  private static final byte KEYS_AND_VALUES = 21;

  private static final int KEYS_BYTES = 1 + Long.BYTES;
  private static final int KEYS_AND_VALUES_BYTES = KEYS_BYTES + Long.BYTES;

  private TenantCodec() {}

  /** Adds the prefix, unless the request has no tenant. */
  public static byte[] write(byte[] request, Tenant tenant) {
    if (tenant.equals(Tenant.NONE)) {
      return request;
    }
    return ByteBuffer.allocate(KEYS_AND_VALUES_BYTES + request.length)
        .put(KEYS_AND_VALUES)
        .putLong(tenant.keys())
        .putLong(tenant.values())
        .put(request)
        .array();
  }

  public static Tenant readTenant(byte[] message) {
    int bytes = prefixBytes(message);
    if (bytes == 0) {
      return Tenant.NONE;
    }
    var prefix = ByteBuffer.wrap(message);
    return new Tenant(prefix.getLong(1), bytes == KEYS_BYTES ? 0 : prefix.getLong(KEYS_BYTES));
  }

  /** Returns the request without the prefix, if it has one. */
  public static byte[] readRequest(byte[] message) {
    int bytes = prefixBytes(message);
    return bytes == 0 ? message : Arrays.copyOfRange(message, bytes, message.length);
  }

  private static int prefixBytes(byte[] message) {
    if (message.length >= KEYS_AND_VALUES_BYTES && message[0] == KEYS_AND_VALUES) {
      return KEYS_AND_VALUES_BYTES;
    }
    return message.length >= KEYS_BYTES && message[0] == KEYS ? KEYS_BYTES : 0;
  }
}
