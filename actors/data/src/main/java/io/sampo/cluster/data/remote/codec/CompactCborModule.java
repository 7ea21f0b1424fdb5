package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sampo.cluster.control.catalog.CodecModule;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.shard.ShardReadRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A Jackson module with compact CBOR encodings for the most common values in peer messages. Vectors
 * are written as little-endian byte strings, point ids as a number or 16 bytes, and payloads in
 * their storage format.
 */
final class CompactCborModule extends CodecModule {
  private static final long serialVersionUID = 1;

  CompactCborModule() {
    super("sampo-compact");
    codec(
        float[].class,
        (values, cbor) -> cbor.writeBinary(bytes(values)),
        cbor -> floats(cbor.getBinaryValue()));
    codec(
        Payload.class,
        (payload, cbor) -> cbor.writeBinary(payload.cbor()),
        cbor -> new Payload(cbor.getBinaryValue()));
    codec(PointId.class, CompactCborModule::writeId, CompactCborModule::readId);
    codec(
        ReadRequest.Read.class,
        (request, cbor) ->
            ((ObjectMapper) cbor.getCodec())
                .writerFor(ShardReadRequest.class)
                .writeValue(cbor, request.read()),
        cbor -> new ReadRequest.Read(cbor.readValueAs(ShardReadRequest.class)));
  }

  private static byte[] bytes(float[] values) {
    var bytes = new byte[values.length * Float.BYTES];
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().put(values);
    return bytes;
  }

  private static float[] floats(byte[] bytes) {
    var values = new float[bytes.length / Float.BYTES];
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer().get(values);
    return values;
  }

  private static void writeId(PointId id, JsonGenerator cbor) throws IOException {
    switch (id) {
      case PointId.Num(var value) -> cbor.writeNumber(value);
      case PointId.Uuid(var high, var low) ->
          cbor.writeBinary(ByteBuffer.allocate(2 * Long.BYTES).putLong(high).putLong(low).array());
    }
  }

  private static PointId readId(JsonParser cbor) throws IOException {
    if (cbor.currentToken() == JsonToken.VALUE_NUMBER_INT) {
      return PointId.num(cbor.getLongValue());
    }
    var bytes = ByteBuffer.wrap(cbor.getBinaryValue());
    return new PointId.Uuid(bytes.getLong(), bytes.getLong());
  }
}
