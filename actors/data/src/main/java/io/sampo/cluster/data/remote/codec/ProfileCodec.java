package io.sampo.cluster.data.remote.codec;

import io.sampo.cluster.wire.PeerNetwork;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.Profile;
import io.sampo.storage.model.ProfileDetail;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The prefix with which a response carries the profile that a {@link RequestHeader} has asked for.
 * Its first byte differs from those of all other shard messages.
 */
public final class ProfileCodec {
  private static final byte RESPONSE = 10;

  private static final byte NUMBER = 0;
  private static final byte TEXT = 1;
  private static final byte FLAG = 2;

  private static final Map<String, ProfileDetail> DETAILS =
      Stream.of(ProfileDetail.values()).collect(Collectors.toMap(Enum::name, detail -> detail));

  private ProfileCodec() {}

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
        : ByteBuffer.allocate(prefix.size() + response.length)
            .put(prefix.toByteArray())
            .put(response)
            .array();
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
