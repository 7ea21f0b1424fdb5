package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.storage.digest.ContentHash;
import io.sampo.storage.model.OrderValue;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PointRecord;
import io.sampo.storage.model.PrefetchResult;
import io.sampo.storage.model.ScoredPoint;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateResult;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.schema.VectorsConfig;
import java.io.IOException;
import java.math.BigInteger;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes points, search hits and update results as JSON. */
public final class PointJsonWriter {
  // The names that every hit repeats are encoded once.
  private static final SerializedString ID = new SerializedString("id");
  private static final SerializedString VERSION = new SerializedString("version");
  private static final SerializedString SCORE = new SerializedString("score");
  private static final SerializedString PAYLOAD = new SerializedString("payload");

  private PointJsonWriter() {}

  public static void result(UpdateResult result, JsonGenerator out) throws IOException {
    out.writeStartObject();
    if (result.operationId() != null) {
      out.writeNumberField("operation_id", result.operationId());
    }
    out.writeStringField("status", ApiJson.nameOf(result.status()));
    if (result.changed() != null) {
      out.writeNumberField("changed", result.changed());
    }
    out.writeEndObject();
  }

  /** Writes the results of a batch update. */
  public static void results(List<UpdateResult> results, JsonGenerator out) throws IOException {
    out.writeStartArray();
    for (var result : results) {
      result(result, out);
    }
    out.writeEndArray();
  }

  /** Writes the offset of the next scroll page. */
  static void offset(@Nullable PointId next, JsonGenerator out) throws IOException {
    if (next == null) {
      out.writeNull();
    } else {
      id(next, out);
    }
  }

  /** Writes a point with its payload and vectors. */
  public static void record(PointRecord point, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeFieldName(ID);
    id(point.id(), out);
    rest(point.payload(), point.vectors(), point.shardKey(), point.orderValue(), out);
    out.writeEndObject();
  }

  /** Writes a point with a hash in place of its vectors. */
  static void hashedRecord(PointRecord point, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeFieldName(ID);
    id(point.id(), out);
    rest(point.payload(), null, point.shardKey(), point.orderValue(), out);
    if (point.vectors() != null) {
      out.writeStringField("vector_hash", vectorHash(point.vectors()));
    }
    out.writeEndObject();
  }

  /** Returns the {@code vector_hash} of a point with these vectors. */
  public static String vectorHash(Map<String, VectorValue> vectors) {
    return HexFormat.of().toHexDigits(ContentHash.vectors(vectors));
  }

  static void hit(ScoredPoint hit, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeFieldName(ID);
    id(hit.id(), out);
    out.writeFieldName(VERSION);
    out.writeNumber(hit.version());
    out.writeFieldName(SCORE);
    number(hit.score(), out);
    rest(hit.payload(), hit.vectors(), hit.shardKey(), hit.orderValue(), out);
    prefetch(hit.prefetch(), out);
    out.writeEndObject();
  }

  private static void prefetch(@Nullable List<PrefetchResult> results, JsonGenerator out)
      throws IOException {
    if (results == null || results.isEmpty()) {
      return;
    }
    out.writeArrayFieldStart("prefetch");
    for (var result : results) {
      if (result.isHit()) {
        out.writeStartObject();
        out.writeFieldName("score");
        number(Objects.requireNonNullElse(result.score(), Float.NaN), out);
        prefetch(result.inner(), out);
        out.writeEndObject();
      } else {
        out.writeNull();
      }
    }
    out.writeEndArray();
  }

  static void rest(
      @Nullable Payload payload,
      @Nullable Map<String, VectorValue> vectors,
      @Nullable ShardKey shardKey,
      @Nullable OrderValue orderValue,
      JsonGenerator out)
      throws IOException {
    if (payload != null) {
      out.writeFieldName(PAYLOAD);
      Payloads.toJson(payload, out);
    }
    if (vectors != null) {
      out.writeFieldName("vector");
      vectors(vectors, out);
    }
    if (shardKey != null) {
      out.writeFieldName("shard_key");
      switch (shardKey) {
        case ShardKey.Name(var name) -> out.writeString(name);
        case ShardKey.Num(var number) -> unsigned(number, out);
      }
    }
    if (orderValue != null) {
      out.writeFieldName("order_value");
      switch (orderValue) {
        case OrderValue.Int(var value) -> out.writeNumber(value);
        case OrderValue.Real(var value) -> out.writeNumber(value);
      }
    }
  }

  /** Writes a single unnamed vector directly, and any other vectors as a map by name. */
  private static void vectors(Map<String, VectorValue> vectors, JsonGenerator out)
      throws IOException {
    var unnamed = vectors.get(VectorsConfig.UNNAMED);
    if (unnamed != null && vectors.size() == 1) {
      vector(unnamed, out);
      return;
    }
    out.writeStartObject();
    for (var vector : vectors.entrySet()) {
      out.writeFieldName(vector.getKey());
      vector(vector.getValue(), out);
    }
    out.writeEndObject();
  }

  private static void vector(VectorValue vector, JsonGenerator out) throws IOException {
    switch (vector) {
      case VectorValue.Pending pending -> throw pending.unresolved();
      case VectorValue.Dense(var values) -> FloatArrayWriter.write(values, 0, values.length, out);
      case VectorValue.Multi(var flat, var dimension) -> {
        out.writeStartArray();
        for (int at = 0; at < flat.length; at += dimension) {
          FloatArrayWriter.write(flat, at, at + dimension, out);
        }
        out.writeEndArray();
      }
      case VectorValue.Sparse(var indices, var values) -> {
        out.writeStartObject();
        out.writeArrayFieldStart("indices");
        for (int index : indices) {
          out.writeNumber(Integer.toUnsignedLong(index));
        }
        out.writeEndArray();
        out.writeFieldName("values");
        FloatArrayWriter.write(values, 0, values.length, out);
        out.writeEndObject();
      }
    }
  }

  /** Writes a float, or {@code null} for infinity and NaN, which JSON cannot represent. */
  static void number(float value, JsonGenerator out) throws IOException {
    if (Float.isFinite(value)) {
      out.writeNumber(value);
    } else {
      out.writeNull();
    }
  }

  static void id(PointId id, JsonGenerator out) throws IOException {
    switch (id) {
      case PointId.Num(var value) -> unsigned(value, out);
      case PointId.Uuid _ -> out.writeString(id.toString());
    }
  }

  static void unsigned(long value, JsonGenerator out) throws IOException {
    if (value >= 0) {
      out.writeNumber(value);
    } else {
      out.writeNumber(new BigInteger(Long.toUnsignedString(value)));
    }
  }
}
