package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import io.sampo.storage.model.ProfileStep;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The prefixes with which a shard request asks for a profile, and its response carries one. Their
 * first bytes differ from those of all other shard messages.
 */
public final class ProfileCodec {
  private static final byte REQUEST = 9;
  private static final byte RESPONSE = 10;
  private static final int REQUEST_PREFIX_BYTES = 2;

  /** A prefix copies the message, which for a large one is done only on demand. */
  private static final int MAX_BASIC_BYTES = 256 << 10;

  private static final byte NUMBER = 0;
  private static final byte TEXT = 1;
  private static final byte FLAG = 2;

  private static final Map<String, ProfileDetail> DETAILS =
      Stream.of(ProfileDetail.values()).collect(Collectors.toMap(Enum::name, detail -> detail));

  private ProfileCodec() {}

  /** Returns the request with a prefix that asks for a profile, unless it is too large. */
  public static byte[] writeRequest(byte[] request, ProfileStep.Level level) {
    int maxBytes =
        level == ProfileStep.Level.BASIC
            ? MAX_BASIC_BYTES
            : PeerNetwork.MAX_MESSAGE_BYTES - REQUEST_PREFIX_BYTES;
    byte code =
        switch (level) {
          case BASIC -> 0;
          case DETAILED -> 1;
          case EXPLAINED -> 2;
        };
    return request.length > maxBytes ? request : join(new byte[] {REQUEST, code}, request);
  }

  /** Returns the level that a request asks for, or {@code null} if it has no prefix. */
  public static ProfileStep.@Nullable Level readLevel(byte[] request) {
    if (request.length < REQUEST_PREFIX_BYTES || request[0] != REQUEST) {
      return null;
    }
    return switch (request[1]) {
      case 1 -> ProfileStep.Level.DETAILED;
      case 2 -> ProfileStep.Level.EXPLAINED;
      default -> ProfileStep.Level.BASIC;
    };
  }

  /** Removes the prefix from a request that has one. */
  public static byte[] readRequest(byte[] request) {
    return Arrays.copyOfRange(request, REQUEST_PREFIX_BYTES, request.length);
  }

  /** Returns the response with the profile before it, unless both exceed a message. */
  public static byte[] writeResponse(byte[] response, Profile profile) {
    var prefix = new ByteArrayOutputStream();
    try (var out = new DataOutputStream(prefix)) {
      out.writeByte(RESPONSE);
      out.writeBoolean(profile.truncated());
      write(profile.root(), out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return response.length > PeerNetwork.MAX_MESSAGE_BYTES - prefix.size()
        ? response
        : join(prefix.toByteArray(), response);
  }

  /** Returns the response without its profile, which is passed to {@code profiles}. */
  public static byte[] readResponse(byte[] message, Consumer<Profile> profiles) {
    if (message.length == 0 || message[0] != RESPONSE) {
      return message;
    }
    try (var in = new DataInputStream(new ByteArrayInputStream(message, 1, message.length - 1))) {
      boolean truncated = in.readBoolean();
      profiles.accept(new Profile(read(in), List.of(), truncated));
      return Arrays.copyOfRange(message, message.length - in.available(), message.length);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot decode a profile", e);
    }
  }

  private static byte[] join(byte[] prefix, byte[] message) {
    var joined = Arrays.copyOf(prefix, prefix.length + message.length);
    System.arraycopy(message, 0, joined, prefix.length, message.length);
    return joined;
  }

  private static void write(Profile.Step step, DataOutputStream out) throws IOException {
    out.writeUTF(step.name());
    out.writeLong(step.peer().value());
    out.writeLong(step.startNanos());
    out.writeLong(step.durationNanos());
    out.writeByte(step.details().size());
    for (var detail : step.details().entrySet()) {
      out.writeUTF(detail.getKey().name());
      switch (detail.getValue()) {
        case Long number -> {
          out.writeByte(NUMBER);
          out.writeLong(number);
        }
        case Boolean flag -> {
          out.writeByte(FLAG);
          out.writeBoolean(flag);
        }
        case Object text -> {
          out.writeByte(TEXT);
          out.writeUTF(text.toString());
        }
      }
    }
    out.writeInt(step.steps().size());
    for (var inner : step.steps()) {
      write(inner, out);
    }
  }

  private static Profile.Step read(DataInputStream in) throws IOException {
    var name = in.readUTF();
    var peer = new PeerId(in.readLong());
    long startNanos = in.readLong();
    long durationNanos = in.readLong();
    var details = new EnumMap<ProfileDetail, Object>(ProfileDetail.class);
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      var detail = DETAILS.get(in.readUTF());
      Object value =
          switch (in.readByte()) {
            case NUMBER -> in.readLong();
            case FLAG -> in.readBoolean();
            default -> in.readUTF();
          };
      if (detail != null) { // a later release may have more
        details.put(detail, value);
      }
    }
    var steps = new ArrayList<Profile.Step>();
    for (int left = in.readInt(); left > 0; left--) {
      steps.add(read(in));
    }
    return new Profile.Step(name, peer, startNanos, durationNanos, details, steps);
  }
}
