package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.model.ProfileStep;
import io.sampo.storage.scheduling.Tenant;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a peer reads of a shard request before it decodes it. Both parts are optional prefixes,
 * whose first bytes differ from those of all other shard messages.
 *
 * @param level the profile that the sender asks for; {@code null} for none
 * @param tenant the tenant in whose turns the request runs
 */
public record RequestHeader(ProfileStep.@Nullable Level level, Tenant tenant) {
  /** Followed by the level's index in {@link #LEVELS}. */
  private static final byte PROFILE = 9;

  /** Followed by {@link Tenant#keys}. Only a peer of 0.6.0 sends it. */
  private static final byte KEYS = 20;

  /** Followed by {@link Tenant#keys} and {@link Tenant#values}. */
  private static final byte KEYS_AND_VALUES = 21;

  private static final List<ProfileStep.Level> LEVELS =
      List.of(ProfileStep.Level.BASIC, ProfileStep.Level.DETAILED, ProfileStep.Level.EXPLAINED);
  private static final int PROFILE_BYTES = 2;
  private static final int TENANT_BYTES = 1 + 2 * Long.BYTES;

  /** A prefix copies the message, which for a large one is done only on demand. */
  private static final int MAX_BASIC_BYTES = 256 << 10;

  /** Returns the request behind this header. One that is too large asks for no profile. */
  public byte[] prepend(byte[] request) {
    int bytes = request.length + (tenant.equals(Tenant.NONE) ? 0 : TENANT_BYTES);
    int maxBytes =
        level == ProfileStep.Level.BASIC
            ? MAX_BASIC_BYTES
            : PeerNetwork.MAX_MESSAGE_BYTES - PROFILE_BYTES;
    boolean isProfiled = level != null && bytes <= maxBytes;
    if (!isProfiled && bytes == request.length) {
      return request;
    }
    var out = ByteBuffer.allocate(bytes + (isProfiled ? PROFILE_BYTES : 0));
    if (isProfiled) {
      out.put(PROFILE).put((byte) LEVELS.indexOf(level));
    }
    if (!tenant.equals(Tenant.NONE)) {
      out.put(KEYS_AND_VALUES).putLong(tenant.keys()).putLong(tenant.values());
    }
    return out.put(request).array();
  }

  /** Reads the header, and leaves the buffer at the request. */
  public static RequestHeader read(ByteBuffer in) {
    ProfileStep.Level level = null;
    if (take(in, PROFILE, PROFILE_BYTES)) {
      int code = in.get();
      level = LEVELS.get(code >= 0 && code < LEVELS.size() ? code : 0);
    }
    if (take(in, KEYS_AND_VALUES, TENANT_BYTES)) {
      return new RequestHeader(level, new Tenant(in.getLong(), in.getLong()));
    }
    return new RequestHeader(
        level, take(in, KEYS, 1 + Long.BYTES) ? new Tenant(in.getLong(), 0) : Tenant.NONE);
  }

  /** Skips the first byte of a prefix, if that prefix comes next. */
  private static boolean take(ByteBuffer in, byte first, int bytes) {
    boolean isNext = in.remaining() >= bytes && in.get(in.position()) == first;
    if (isNext) {
      in.get();
    }
    return isNext;
  }
}
