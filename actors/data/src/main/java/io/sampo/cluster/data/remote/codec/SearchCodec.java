package io.sampo.cluster.data.remote.codec;

import io.sampo.runtime.ByteReader;
import io.sampo.runtime.ByteWriter;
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
import io.sampo.storage.shard.ShardReadRequest;
import io.sampo.storage.shard.ShardShare;
import io.sampo.storage.shard.ShardVectorSearchRequest;
import java.nio.BufferUnderflowException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The big-endian wire format of searches and their hits, the most frequent peer messages. Rare
 * fields are embedded as CBOR. The first byte distinguishes these messages from a CBOR map.
 */
final class SearchCodec {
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

  /** Holds a search with a dense vector of 768 dimensions. */
  private static final int FIRST_BYTES = 4096;

  private SearchCodec() {}

  /** Returns whether the message is a search request. */
  static boolean isRequest(byte[] bytes) {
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
          when call.ask()
              instanceof
              ReadRequest.Read(ShardReadRequest.Search(var search, var payload, var vectors)) ->
          request(call, search, payload, vectors, true);
      case ShardResponse.Hits(var points) -> {
        var out = new ByteWriter(FIRST_BYTES).int8(HITS).int32(points.size());
        points.forEach(point -> hit(out, point));
        yield out.toBytes();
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
      var in = new ByteReader(bytes);
      return switch (in.int8()) {
        case REQUEST -> request(in, null);
        case LEASED_REQUEST -> request(in, new ViewLease(in.int64(), in.int64(), in.int8() == ALL));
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
    var out = new ByteWriter(FIRST_BYTES);
    if (request.lease() instanceof ViewLease(var holder, var number, var isGranted)) {
      out.int8(LEASED_REQUEST).int64(holder).int64(number).int8(isGranted ? ALL : NONE);
    } else {
      out.int8(REQUEST);
    }
    out.uuid(request.collection()).int32(request.shard()).int64(request.limitMillis());
    out.text(request.operation());
    out.text(search.using());
    vector(out, search.query());
    if (search.filter().equals(Filter.ALL)) {
      out.int8(ALL);
    } else {
      part(out.int8(OTHER), search.filter(), Filter.class);
    }
    params(out, search.params());
    var threshold = search.scoreThreshold();
    out.int8(threshold == null ? NONE : ALL);
    if (threshold != null) {
      out.int32(Float.floatToRawIntBits(threshold));
    }
    out.int32(search.limit()).int8(finds ? ALL : NONE);
    if (finds) {
      switch (payload) {
        case PayloadSelector.None() -> out.int8(NONE);
        case PayloadSelector.All() -> out.int8(ALL);
        case PayloadSelector.Include _, PayloadSelector.Exclude _ ->
            part(out.int8(OTHER), payload, PayloadSelector.class);
      }
      switch (vectors) {
        case VectorSelector.None() -> out.int8(NONE);
        case VectorSelector.All() -> out.int8(ALL);
        case VectorSelector.Named _ -> part(out.int8(OTHER), vectors, VectorSelector.class);
      }
    }
    // The optional fields come last, so that the end of the message shows their absence.
    var share = search.share();
    if (share != null || (finds && request.maxContentBytes() != null)) {
      out.int64(Objects.requireNonNullElse(request.maxContentBytes(), Deadline.ALL_CONTENT));
    }
    if (share != null) {
      out.int64(Double.doubleToRawLongBits(share.fraction()))
          .int32(share.mergedLimit())
          .int64(share.merge());
    }
    return out.toBytes();
  }

  private static RequestEnvelope request(ByteReader in, @Nullable ViewLease lease) {
    var collection = in.uuid();
    int shard = in.int32();
    long limitMillis = in.int64();
    var operation = in.text();
    var using = in.text();
    var query = vector(in);
    var filter = in.int8() == ALL ? Filter.ALL : part(in, Filter.class);
    var params = params(in);
    @Nullable Float threshold = in.int8() == NONE ? null : Float.intBitsToFloat(in.int32());
    var search = new ShardVectorSearchRequest(using, query, filter, params, threshold, in.int32());
    boolean finds = in.int8() == ALL;
    var payload =
        switch (finds ? in.int8() : NONE) {
          case NONE -> PayloadSelector.NONE;
          case ALL -> PayloadSelector.ALL;
          default -> part(in, PayloadSelector.class);
        };
    var vectors =
        switch (finds ? in.int8() : NONE) {
          case NONE -> VectorSelector.NONE;
          case ALL -> VectorSelector.ALL;
          default -> part(in, VectorSelector.class);
        };
    long contentBytes = in.hasRemaining() ? in.int64() : Deadline.ALL_CONTENT;
    if (in.hasRemaining()) {
      search =
          search.withShare(
              new ShardShare(Double.longBitsToDouble(in.int64()), in.int32(), in.int64()));
    }
    return new RequestEnvelope(
        collection,
        shard,
        operation,
        limitMillis,
        finds
            ? new ReadRequest.Read(new ShardReadRequest.Search(search, payload, vectors))
            : new ReadRequest.Search(search),
        contentBytes == Deadline.ALL_CONTENT ? null : contentBytes,
        lease);
  }

  private static void params(ByteWriter out, SearchParams params) {
    if (params.quantization() != null
        || params.acorn() != null
        || params.idfCorpus() != null
        || params.maxSparseDims() != null) {
      part(out.int8(OTHER_PARAMS), params, SearchParams.class);
      return;
    }
    var ef = params.hnswEf();
    out.int8(
        (params.exact() ? EXACT : 0)
            | (params.indexedOnly() ? INDEXED_ONLY : 0)
            | (ef == null ? 0 : WITH_EF));
    if (ef != null) {
      out.int64(ef);
    }
  }

  private static SearchParams params(ByteReader in) {
    int flags = in.int8();
    if ((flags & OTHER_PARAMS) != 0) {
      return part(in, SearchParams.class);
    }
    return new SearchParams(
        (flags & WITH_EF) == 0 ? null : in.int64(),
        (flags & EXACT) != 0,
        (flags & INDEXED_ONLY) != 0,
        null,
        null,
        null);
  }

  private static void hit(ByteWriter out, ScoredPoint point) {
    var payload = point.payload();
    var vectors = point.vectors();
    var key = point.shardKey();
    var order = point.orderValue();
    out.int8(
        (payload == null ? 0 : PAYLOAD)
            | (vectors == null ? 0 : VECTORS)
            | (key == null ? 0 : SHARD_KEY)
            | (order == null ? 0 : ORDER_VALUE));
    switch (point.id()) {
      case PointId.Num(var value) -> out.int8(NUMBER).int64(value);
      case PointId.Uuid(var high, var low) -> out.int8(NAME).int64(high).int64(low);
    }
    out.int64(point.version()).int32(Float.floatToRawIntBits(point.score()));
    if (payload != null) {
      out.block(payload.cbor());
    }
    if (vectors != null) {
      out.int32(vectors.size());
      vectors.forEach((name, value) -> vector(out.text(name), value));
    }
    if (key != null) {
      part(out, key, ShardKey.class);
    }
    if (order != null) {
      part(out, order, OrderValue.class);
    }
  }

  private static ShardResponse.Hits hits(ByteReader in) {
    int number = in.int32();
    var points = new ArrayList<ScoredPoint>();
    for (int i = 0; i < number; i++) {
      int flags = in.int8();
      var id =
          in.int8() == NUMBER ? PointId.num(in.int64()) : new PointId.Uuid(in.int64(), in.int64());
      points.add(
          new ScoredPoint(
              id,
              in.int64(),
              Float.intBitsToFloat(in.int32()),
              (flags & PAYLOAD) == 0 ? null : new Payload(in.block()),
              (flags & VECTORS) == 0 ? null : vectors(in),
              (flags & SHARD_KEY) == 0 ? null : part(in, ShardKey.class),
              (flags & ORDER_VALUE) == 0 ? null : part(in, OrderValue.class)));
    }
    return new ShardResponse.Hits(points);
  }

  private static Map<String, VectorValue> vectors(ByteReader in) {
    var vectors = new HashMap<String, VectorValue>();
    for (int left = in.int32(); left > 0; left--) {
      vectors.put(in.text(), vector(in));
    }
    return vectors;
  }

  private static void vector(ByteWriter out, VectorValue vector) {
    if (vector instanceof VectorValue.Dense(var values)) {
      out.int8(ALL).floats(values);
    } else {
      part(out.int8(OTHER), vector, VectorValue.class);
    }
  }

  private static VectorValue vector(ByteReader in) {
    return in.int8() == ALL ? new VectorValue.Dense(in.floats()) : part(in, VectorValue.class);
  }

  private static void part(ByteWriter out, Object value, Class<?> as) {
    out.block(ShardCodec.writeCbor(value, as));
  }

  private static <T> T part(ByteReader in, Class<T> as) {
    return ShardCodec.readCbor(in.block(), as);
  }
}
