package io.sampo.cluster.standby.remote;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.FromStringDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.runtime.JsonMappers;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.RejectedException;
import java.io.IOException;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The JSON of the messages between sites. Unknown fields are ignored. */
public final class SourceCodec {
  private static final ObjectMapper JSON =
      CatalogCodec.newMapper()
          .registerModule(
              new SimpleModule("sampo-point-ids")
                  .addSerializer(PointId.class, ToStringSerializer.instance)
                  .addDeserializer(PointId.class, new IdDeserializer()));

  private static final ObjectMapper REQUESTS =
      requiring(UUID.class, String.class, SourceRequest.Known.class);

  private record Envelope<R>(@Nullable R result) {}

  private SourceCodec() {}

  /** Returns a mapper that fails if a component of one of these types is absent or null. */
  private static ObjectMapper requiring(Class<?>... types) {
    var mapper = JSON.copy();
    for (var type : types) {
      mapper.configOverride(type).setSetterInfo(JsonSetter.Value.forValueNulls(Nulls.FAIL));
    }
    return mapper;
  }

  public static byte[] write(Object message) {
    return JsonMappers.bytes(JSON.writer(), message);
  }

  /** Decodes a request, or rejects it. */
  public static SourceRequest<?> readRequest(byte[] body) {
    try {
      SourceRequest<?> request = REQUESTS.readValue(body, SourceRequest.class);
      if (request != null) {
        return request;
      }
    } catch (IOException _) {
      // The error below omits Jackson's message, which would name classes and quote the body.
    }
    throw RejectedException.badRequest(
        "The body is not a request of a standby cluster of Sampo 0.6.0 or later");
  }

  /** Decodes the {@code result} of a REST response. */
  static <R> R readResponse(byte[] body, Class<R> type) throws IOException {
    Envelope<R> envelope =
        JSON.readValue(body, JSON.getTypeFactory().constructParametricType(Envelope.class, type));
    var result = envelope == null ? null : envelope.result();
    if (result == null) {
      throw new IOException("the response has no result");
    }
    return result;
  }

  /** Returns the message of a REST error, or empty if the body is something else. */
  static Optional<String> readError(byte[] body) {
    return Optional.ofNullable(JsonMappers.treeOrMissing(body).at("/status/error").textValue());
  }

  /** Parses the text of an integer or UUID id. */
  public static PointId parseId(String text) {
    return PointId.parseUuid(text).orElseGet(() -> PointId.num(Long.parseUnsignedLong(text)));
  }

  private static final class IdDeserializer extends FromStringDeserializer<PointId> {
    private static final long serialVersionUID = 1;

    IdDeserializer() {
      super(PointId.class);
    }

    @Override
    protected PointId _deserialize(String text, DeserializationContext context) {
      return parseId(text);
    }
  }
}
