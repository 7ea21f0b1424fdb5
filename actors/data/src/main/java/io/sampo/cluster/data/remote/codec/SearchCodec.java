package io.sampo.cluster.data.remote.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sampo.storage.model.Filter;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PayloadSelector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.SearchParams;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.VectorSelector;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.shard.Deadline;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The big-endian wire format of searches and their hits, the most frequent peer messages. Rare
 * fields are embedded as CBOR. The first byte distinguishes these messages from a CBOR map.
 */
public final class SearchCodec {
  private static final byte REQUEST = 1;
  private static final byte HITS = 2;

  /** A request that begins with a {@link ViewLease}. */
  private static final byte LEASED_REQUEST = 13;

  private static final byte NONE = 0;
  private static final byte ALL = 1;
  private static final byte OTHER = 2;

  private static final byte NUMBER = 0;
  private static final byte NAME = 1;

  private static final int EXACT = 1;
  private static final int INDEXED_ONLY = 2;
  private static final int WITH_EF = 4;
  private static final int OTHER_PARAMS = 8;

  private static final int PAYLOAD = 1;
  private static final int VECTORS = 2;
  private static final int SHARD_KEY = 4;
  private static final int ORDER_VALUE = 8;

  private SearchCodec() {}

  /** Returns whether the message is a search request. */
  public static boolean isRequest(byte[] bytes) {
    return bytes.length > 0 && (bytes[0] == REQUEST || bytes[0] == LEASED_REQUEST);
  }

  /** Returns whether the message is a search request or its hits. */
  static boolean matches(byte[] bytes) {
    return isRequest(bytes) || (bytes.length > 0 && bytes[0] == HITS);
  }

  /** Encodes a search or its hits; returns {@code null} for any other value. */
  static byte @Nullable [] write(Object value) {
    return switch (value) {
      case RequestEnvelope request when request.ask() instanceof ReadRequest.Search(var search) ->
          request(request, search, PayloadSelector.NONE, VectorSelector.NONE, false);
      case RequestEnvelope call
          when call.ask() instanceof ReadRequest.Find(var search, var payload, var vectors) ->
          request(call, search, payload, vectors, true);
      case ShardResponse.Hits(var points) -> {
        var out = new GrowableBuffer().put(HITS).putInt(points.size());
        points.forEach(point -> hit(out, point));
        yield out.toArray();
      }
      default -> null;
    };
  }

  /**
   * Decodes a search or its hits.
   *
   * @throws IllegalArgumentException if the message is malformed
   */
  static Object read(byte[] bytes) {
    try {
      var in = ByteBuffer.wrap(bytes);
      return switch (in.get()) {
        case REQUEST -> request(in, null);
        case LEASED_REQUEST ->
            request(in, new ViewLease(in.getLong(), in.getLong(), in.get() == ALL));
        default -> hits(in);
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("truncated search message", e);
    }
  }

  private static byte[] request(
      RequestEnvelope request,
      ShardVectorSearchRequest search,
      PayloadSelector payload,
      VectorSelector vectors,
      boolean finds) {
    var out = new GrowableBuffer();
    if (request.lease() instanceof ViewLease(var holder, var number, var isGranted)) {
      out.put(LEASED_REQUEST).putLong(holder).putLong(number).put(isGranted ? ALL : NONE);
    } else {
      out.put(REQUEST);
    }
    out.putLong(request.collection().getMostSignificantBits())
        .putLong(request.collection().getLeastSignificantBits())
        .putInt(request.shard())
        .putLong(request.limitMillis());
    text(out, request.operation());
    text(out, search.using());
    if (search.query() instanceof VectorValue.Dense(var values)) {
      floats(out.put(ALL), values);
    } else {
      part(out.put(OTHER), search.query(), VectorValue.class);
    }
    if (search.filter().equals(Filter.ALL)) {
      out.put(ALL);
    } else {
      part(out.put(OTHER), search.filter(), Filter.class);
    }
    params(out, search.params());
    var threshold = search.scoreThreshold();
    out.put(threshold == null ? NONE : ALL);
    if (threshold != null) {
      out.putInt(Float.floatToRawIntBits(threshold));
    }
    out.putInt(search.limit()).put(finds ? ALL : NONE);
    if (finds) {
      switch (payload) {
        case PayloadSelector.None() -> out.put(NONE);
        case PayloadSelector.All() -> out.put(ALL);
        case PayloadSelector.Include _, PayloadSelector.Exclude _ ->
            part(out.put(OTHER), payload, PayloadSelector.class);
      }
      switch (vectors) {
        case VectorSelector.None() -> out.put(NONE);
        case VectorSelector.All() -> out.put(ALL);
        case VectorSelector.Named _ -> part(out.put(OTHER), vectors, VectorSelector.class);
      }
    }
    // The optional fields come last, so that the end of the message shows their absence.
    var share = search.share();
    if (share != null || (finds && request.maxContentBytes() != null)) {
      out.putLong(Objects.requireNonNullElse(request.maxContentBytes(), Deadline.ALL_CONTENT));
    }
    if (share != null) {
      out.putLong(Double.doubleToRawLongBits(share.fraction()))
          .putInt(share.mergedLimit())
          .putLong(share.merge());
    }
    return out.toArray();
  }

  private static RequestEnvelope request(ByteBuffer in, @Nullable ViewLease lease) {
    var collection = new UUID(in.getLong(), in.getLong());
    int shard = in.getInt();
    long limitMillis = in.getLong();
    var operation = text(in);
    var using = text(in);
    var query = in.get() == ALL ? new VectorValue.Dense(floats(in)) : part(in, VectorValue.class);
    var filter = in.get() == ALL ? Filter.ALL : part(in, Filter.class);
    var params = params(in);
    @Nullable Float threshold = in.get() == NONE ? null : Float.intBitsToFloat(in.getInt());
    var search = new ShardVectorSearchRequest(using, query, filter, params, threshold, in.getInt());
    boolean finds = in.get() == ALL;
    var payload =
        switch (finds ? in.get() : NONE) {
          case NONE -> PayloadSelector.NONE;
          case ALL -> PayloadSelector.ALL;
          default -> part(in, PayloadSelector.class);
        };
    var vectors =
        switch (finds ? in.get() : NONE) {
          case NONE -> VectorSelector.NONE;
          case ALL -> VectorSelector.ALL;
          default -> part(in, VectorSelector.class);
        };
    long contentBytes = in.hasRemaining() ? in.getLong() : Deadline.ALL_CONTENT;
    if (in.hasRemaining()) {
      search = search.withShare(new ShardShare(in.getDouble(), in.getInt(), in.getLong()));
    }
    return new RequestEnvelope(
        collection,
        shard,
        operation,
        limitMillis,
        finds ? new ReadRequest.Find(search, payload, vectors) : new ReadRequest.Search(search),
        contentBytes == Deadline.ALL_CONTENT ? null : contentBytes,
        lease);
  }

  private static void params(GrowableBuffer out, SearchParams params) {
    if (params.quantization() != null
        || params.acorn() != null
        || params.idfCorpus() != null
        || params.maxSparseDims() != null) {
      part(out.put((byte) OTHER_PARAMS), params, SearchParams.class);
      return;
    }
    var ef = params.hnswEf();
    out.put(
        (byte)
            ((params.exact() ? EXACT : 0)
                | (params.indexedOnly() ? INDEXED_ONLY : 0)
                | (ef == null ? 0 : WITH_EF)));
    if (ef != null) {
      out.putLong(ef);
    }
  }

  private static SearchParams params(ByteBuffer in) {
    int flags = in.get();
    if ((flags & OTHER_PARAMS) != 0) {
      return part(in, SearchParams.class);
    }
    return new SearchParams(
        (flags & WITH_EF) == 0 ? null : in.getLong(),
        (flags & EXACT) != 0,
        (flags & INDEXED_ONLY) != 0,
        null,
        null,
        null);
  }

  private static void hit(GrowableBuffer out, ScoredPoint point) {
    var payload = point.payload();
    var vectors = point.vectors();
    var key = point.shardKey();
    var order = point.orderValue();
    out.put(
        (byte)
            ((payload == null ? 0 : PAYLOAD)
                | (vectors == null ? 0 : VECTORS)
                | (key == null ? 0 : SHARD_KEY)
                | (order == null ? 0 : ORDER_VALUE)));
    switch (point.id()) {
      case PointId.Num(var value) -> out.put(NUMBER).putLong(value);
      case PointId.Uuid(var high, var low) -> out.put(NAME).putLong(high).putLong(low);
    }
    out.putLong(point.version()).putInt(Float.floatToRawIntBits(point.score()));
    if (payload != null) {
      out.putInt(payload.cbor().length).put(payload.cbor());
    }
    if (vectors != null) {
      out.putInt(vectors.size());
      vectors.forEach((name, value) -> {
        text(out, name);
        if (value instanceof VectorValue.Dense(var values)) {
          floats(out.put(ALL), values);
        } else {
          part(out.put(OTHER), value, VectorValue.class);
        }
      });
    }
    if (key != null) {
      part(out, key, ShardKey.class);
    }
    if (order != null) {
      part(out, order, OrderValue.class);
    }
  }

  private static ShardResponse.Hits hits(ByteBuffer in) {
    int number = in.getInt();
    var points = new ArrayList<ScoredPoint>();
    for (int i = 0; i < number; i++) {
      int flags = in.get();
      var id =
          in.get() == NUMBER
              ? PointId.num(in.getLong())
              : new PointId.Uuid(in.getLong(), in.getLong());
      points.add(
          new ScoredPoint(
              id,
              in.getLong(),
              Float.intBitsToFloat(in.getInt()),
              (flags & PAYLOAD) == 0 ? null : new Payload(bytes(in)),
              (flags & VECTORS) == 0 ? null : vectors(in),
              (flags & SHARD_KEY) == 0 ? null : part(in, ShardKey.class),
              (flags & ORDER_VALUE) == 0 ? null : part(in, OrderValue.class)));
    }
    return new ShardResponse.Hits(points);
  }

  private static Map<String, VectorValue> vectors(ByteBuffer in) {
    var vectors = new HashMap<String, VectorValue>();
    for (int left = in.getInt(); left > 0; left--) {
      var name = text(in);
      vectors.put(
          name, in.get() == ALL ? new VectorValue.Dense(floats(in)) : part(in, VectorValue.class));
    }
    return vectors;
  }

  private static void text(GrowableBuffer out, String text) {
    var bytes = text.getBytes(UTF_8);
    out.putInt(bytes.length).put(bytes);
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in), UTF_8);
  }

  private static void floats(GrowableBuffer out, float[] values) {
    out.putInt(values.length * Float.BYTES).put(values);
  }

  private static float[] floats(ByteBuffer in) {
    int length = length(in);
    var values = new float[length / Float.BYTES];
    in.slice(in.position(), length).asFloatBuffer().get(values);
    in.position(in.position() + length);
    return values;
  }

  private static void part(GrowableBuffer out, Object value, Class<?> as) {
    var bytes = ShardCodec.writeCbor(value, as);
    out.putInt(bytes.length).put(bytes);
  }

  private static <T> T part(ByteBuffer in, Class<T> as) {
    return ShardCodec.readCbor(bytes(in), as);
  }

  private static byte[] bytes(ByteBuffer in) {
    var bytes = new byte[length(in)];
    in.get(bytes);
    return bytes;
  }

  /** Reads a length and checks it against the remaining bytes, before anything is allocated. */
  private static int length(ByteBuffer in) {
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw new BufferUnderflowException();
    }
    return length;
  }

  private static final class GrowableBuffer {
    private ByteBuffer buffer = ByteBuffer.allocate(4096);

    private ByteBuffer room(int bytes) {
      if (buffer.remaining() < bytes) {
        int wanted = Math.max(buffer.capacity() * 2, Math.addExact(buffer.position(), bytes));
        buffer = ByteBuffer.allocate(wanted).put(buffer.flip());
      }
      return buffer;
    }

    GrowableBuffer put(byte value) {
      room(1).put(value);
      return this;
    }

    GrowableBuffer putInt(int value) {
      room(Integer.BYTES).putInt(value);
      return this;
    }

    GrowableBuffer putLong(long value) {
      room(Long.BYTES).putLong(value);
      return this;
    }

    GrowableBuffer put(byte[] bytes) {
      room(bytes.length).put(bytes);
      return this;
    }

    GrowableBuffer put(float[] values) {
      int bytes = values.length * Float.BYTES;
      room(bytes).slice(buffer.position(), bytes).asFloatBuffer().put(values);
      buffer.position(buffer.position() + bytes);
      return this;
    }

    byte[] toArray() {
      var all = new byte[buffer.position()];
      buffer.flip().get(all);
      return all;
    }
  }
}
