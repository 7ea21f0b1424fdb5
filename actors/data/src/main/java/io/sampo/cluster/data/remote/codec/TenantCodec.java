package io.sampo.cluster.data.remote.codec;

import io.sampo.storage.scheduling.ReadTicket;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The prefix with which a shard request names its tenant, after that of {@link ProfileCodec}. Its
 * first byte differs from those of all other shard messages. Peers of 0.4.0 cannot read it.
 */
public final class TenantCodec {
  private static final byte TENANT = 20;
  private static final int PREFIX_BYTES = 1 + Long.BYTES;

  private TenantCodec() {}

  public static byte[] write(byte[] request, long tenant) {
    return ByteBuffer.allocate(PREFIX_BYTES + request.length)
        .put(TENANT)
        .putLong(tenant)
        .put(request)
        .array();
  }

  public static long readTenant(byte[] message) {
    return hasPrefix(message) ? ByteBuffer.wrap(message).getLong(1) : ReadTicket.NO_TENANT;
  }

  /** Returns the request without the prefix, if it has one. */
  public static byte[] readRequest(byte[] message) {
    return hasPrefix(message) ? Arrays.copyOfRange(message, PREFIX_BYTES, message.length) : message;
  }

  private static boolean hasPrefix(byte[] message) {
    return message.length >= PREFIX_BYTES && message[0] == TENANT;
  }
}
