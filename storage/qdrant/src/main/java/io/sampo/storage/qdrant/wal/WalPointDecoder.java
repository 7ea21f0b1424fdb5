package io.sampo.storage.qdrant.wal;

import io.sampo.storage.model.Payload;
import io.sampo.storage.model.Point;
import io.sampo.storage.model.VectorValue;
import io.sampo.storage.payload.Payloads;
import io.sampo.storage.qdrant.segment.SegmentReader;
import io.sampo.storage.qdrant.segment.VectorStorageFormat;
import io.sampo.storage.qdrant.source.ParsedJsonValue;
import io.sampo.storage.qdrant.source.SourceFile;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Decodes the points in an operation, lazily and as the client sent them. */
final class WalPointDecoder {
  private WalPointDecoder() {}

  /** Reads the points of an upsert, which come as a list or as parallel arrays. */
  static List<Point> listOrBatch(CborItem points) {
    var form = points.firstMember();
    return form.getKey().equals("batch") ? batch(form.getValue()) : list(form.getValue());
  }

  static List<Point> list(CborItem points) {
    return LazyList.map(points.elements(), item -> point(item.tree()));
  }

  /** Reads points that a shard transfer sent in their stored encoding. */
  static List<Point> raw(CborItem points, Map<String, VectorStorageFormat> formats) {
    return LazyList.map(points.elements(), item -> rawPoint(item.tree(), formats));
  }

  static Payload payload(ParsedJsonValue payload) {
    requireJson(payload);
    try {
      return Payloads.encode(payload.toMap());
    } catch (IllegalArgumentException _) {
      throw payload.invalid();
    }
  }

  private static void requireJson(ParsedJsonValue tree) {
    switch (tree.value()) {
      case Map<?, ?> _ -> tree.members().values().forEach(WalPointDecoder::requireJson);
      case List<?> _ -> tree.elements().forEach(WalPointDecoder::requireJson);
      case Double number when !Double.isFinite(number) -> throw tree.invalid();
      case byte[] _ -> throw tree.invalid();
      case null, default -> {}
    }
  }

  private static Point point(ParsedJsonValue point) {
    var given = point.get("vector");
    var named = given.value() instanceof Map ? given.members() : Map.of("", given);
    var vectors = new LinkedHashMap<String, VectorValue>();
    named.forEach((name, value) -> vectors.put(name, vector(value)));
    return new Point(point.get("id").pointId(), vectors, payload(point.get("payload")));
  }

  private static List<Point> batch(CborItem batch) {
    var ids = batch.get("ids").elements();
    var given = batch.get("vectors");
    var named = given.isMap() ? given.members() : Map.of("", given);
    var columns = new LinkedHashMap<String, List<CborItem>>();
    named.forEach((name, column) -> columns.put(name, column.elements()));
    var payloadColumn = batch.get("payloads");
    var payloads =
        payloadColumn.isNull()
            ? Collections.nCopies(ids.size(), payloadColumn)
            : payloadColumn.elements();
    if (payloads.size() != ids.size()
        || columns.values().stream().anyMatch(column -> column.size() != ids.size())) {
      throw batch.invalid();
    }
    return new LazyList<>(
        ids.size(),
        i -> {
          var vectors = new LinkedHashMap<String, VectorValue>();
          columns.forEach((name, column) -> vectors.put(name, vector(column.get(i).tree())));
          return new Point(ids.get(i).tree().pointId(), vectors, payload(payloads.get(i).tree()));
        });
  }

  private static Point rawPoint(ParsedJsonValue point, Map<String, VectorStorageFormat> formats) {
    var vectors = new LinkedHashMap<String, VectorValue>();
    for (var named : point.get("vectors").elements()) {
      var pair = named.elements();
      if (pair.size() != 2) {
        throw named.invalid();
      }
      var name = pair.getFirst().text();
      var format = formats.get(name);
      if (format != null) {
        vectors.put(name, format.decode(bytes(pair.getLast())));
      }
    }
    var json = point.get("payload_raw").get("payload_bytes");
    return new Point(
        point.get("id").pointId(),
        vectors,
        json.isNull() ? payload(point.get("payload")) : SegmentReader.payload(bytes(json)));
  }

  private static SourceFile bytes(ParsedJsonValue string) {
    return SourceFile.of(string.path(), string.as(byte[].class));
  }

  private static VectorValue vector(ParsedJsonValue vector) {
    if (vector.value() instanceof Map) {
      var indices = vector.get("indices").elements().stream();
      return new VectorValue.Sparse(
          indices.mapToInt(index -> (int) index.integer(0, 0xFFFF_FFFFL)).toArray(),
          floats(vector.get("values").elements()));
    }
    var elements = vector.elements();
    if (elements.isEmpty() || !(elements.getFirst().value() instanceof List<?> first)) {
      return new VectorValue.Dense(floats(elements));
    }
    var rows = elements.stream().map(ParsedJsonValue::elements).toList();
    if (rows.stream().anyMatch(row -> row.size() != first.size())) {
      throw vector.invalid();
    }
    return new VectorValue.Multi(
        floats(rows.stream().flatMap(List::stream).toList()), first.size());
  }

  private static float[] floats(List<ParsedJsonValue> numbers) {
    var values = new float[numbers.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = numbers.get(i).as(Number.class).floatValue();
    }
    return values;
  }
}
