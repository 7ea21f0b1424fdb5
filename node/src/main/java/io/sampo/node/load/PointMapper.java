package io.sampo.node.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.node.admin.TextSearch;
import io.sampo.node.rows.BadValueException;
import io.sampo.node.rows.JsonValues;
import io.sampo.node.rows.Row;
import io.sampo.node.rows.RowVector;
import io.sampo.storage.model.PointId;
import io.sampo.storage.vector.CosinePreimage;
import io.sampo.storage.vector.DenseVectorEncoding;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts rows to points, as a plan says. */
final class PointMapper {
  /** The namespace for URLs of RFC 9562, which is Python's {@code uuid.NAMESPACE_URL}. */
  private static final byte[] NAMESPACE =
      HexFormat.of().parseHex("6ba7b8119dad11d180b400c04fd430c8");

  private static final Pattern UNSIGNED = Pattern.compile("(0|[1-9]\\d{0,19})(\\.0)?");

  /** Thrown for a row that cannot become a point. */
  static final class BadRowException extends Exception {
    private static final long serialVersionUID = 1;

    private final transient Row row;

    BadRowException(Row row) {
      super(null, null, false, false);
      this.row = row;
    }

    /** Returns the row with its fault. */
    Row row() {
      return row;
    }
  }

  private final LoadPlan plan;
  private final Map<String, Map<String, @Nullable Object>> documents = new LinkedHashMap<>();
  private final long vectorCount;

  /** The cosine vectors that an export holds as the collection stores them. */
  private final Map<String, DenseVectorEncoding> stored = new HashMap<>();

  PointMapper(LoadPlan plan) {
    this.plan = plan;
    plan.survey()
        .export()
        .ifPresent(header -> stored.putAll(header.collection().cosineEncodings()));
    stored.entrySet().retainAll(plan.collection().cosineEncodings().entrySet());
    var json = new ObjectMapper();
    plan.text()
        .ifPresent(
            text ->
                text.documents()
                    .forEach(
                        (name, document) ->
                            documents.put(
                                name,
                                Objects.requireNonNull(
                                    JsonValues.asObject(json.convertValue(document, Map.class))))));
    vectorCount =
        Stream.concat(
                documents.keySet().stream(),
                plan.vectors().values().stream().map(LoadPlan.Vector::name))
            .distinct()
            .count();
  }

  /** Converts the row that has this position in the whole input, from 0. */
  LoadPoint map(Row original, long position) throws BadRowException {
    if (original.fault() != null) {
      throw new BadRowException(original);
    }
    var row = plan.survey().points() ? PointRows.flatten(original) : original;
    var vectors = new LinkedHashMap<String, Object>();
    var payload = new LinkedHashMap<String, @Nullable Object>();
    String column = null;
    try {
      column = plan.idColumn();
      var id =
          column == null ? PointId.num(plan.firstId() + position) : id(row.values().get(column));
      JsonNode shardKey = NullNode.getInstance();
      if (plan.shardKeyColumn() != null) {
        column = plan.shardKeyColumn();
        shardKey = shardKey(convert(row, column));
      }
      for (var cell : row.values().entrySet()) {
        column = cell.getKey();
        var vector = plan.vectors().get(column);
        if (vector != null) {
          addVector(vector, cell.getValue(), vectors);
        } else if (isPayload(column, cell.getValue(), id)) {
          var value = convert(row, column);
          if (value != null || cell.getValue() == null) {
            payload.put(plan.survey().key(column), value);
          }
        }
      }
      if (plan.text().isPresent()) {
        column = plan.text().get().column();
        addDocuments(row.values().get(column), vectors);
      }
      Map<String, Object> json = new LinkedHashMap<>();
      json.put("id", id instanceof PointId.Num ? new BigInteger(id.toString()) : id.toString());
      json.put("vector", vectors.size() == 1 ? vectors.getOrDefault("", vectors) : vectors);
      json.put("payload", payload);
      return new LoadPoint(original, id, shardKey, json, vectors.size() == vectorCount);
    } catch (BadValueException e) {
      throw new BadRowException(original.withFault(column, e.getMessage()));
    }
  }

  /**
   * An id stays in the payload if the point's id does not show it, and a shard key unless the row
   * is a point.
   */
  private boolean isPayload(String column, @Nullable Object value, PointId id) {
    if (plan.skipped().contains(column)) {
      return false;
    } else if (plan.survey().isInPayload(column)) {
      return true;
    } else if (column.equals(plan.idColumn())) {
      var text = String.valueOf(value).strip();
      return !text.equals(id.toString()) && !text.equals(id + ".0");
    }
    return !plan.survey().points() || !column.equals(plan.shardKeyColumn());
  }

  private @Nullable Object convert(Row row, String column) throws BadValueException {
    var value = row.values().get(column);
    var type = plan.types().get(column);
    return value != null && type != null && (type.chosen() || row.origin().isUntyped())
        ? type.convert(value)
        : value;
  }

  private static PointId id(@Nullable Object value) throws BadValueException {
    var text =
        value instanceof Double number && Math.abs(number) < 0x1p53 && number == Math.rint(number)
            ? Long.toString(number.longValue())
            : String.valueOf(value).strip();
    if (value == null || text.isEmpty()) {
      throw new BadValueException("the row has no id");
    } else if (!(value instanceof String
        || (value instanceof Number number && Double.isFinite(number.doubleValue())))) {
      throw new BadValueException(JsonValues.quote(value) + " cannot be an id");
    }
    var digits = UNSIGNED.matcher(text);
    if (digits.matches() && new BigInteger(digits.group(1)).bitLength() <= Long.SIZE) {
      return PointId.num(Long.parseUnsignedLong(digits.group(1)));
    }
    return PointId.parseUuid(text).orElseGet(() -> nameBasedUuid(text));
  }

  /** Returns the version 5 UUID of a name. */
  private static PointId nameBasedUuid(String name) {
    try {
      var sha1 = MessageDigest.getInstance("SHA-1");
      sha1.update(NAMESPACE);
      var hash = ByteBuffer.wrap(sha1.digest(name.getBytes(UTF_8)));
      return new PointId.Uuid(
          (hash.getLong() & ~0xF000L) | 0x5000L, (hash.getLong() & (-1L >>> 2)) | Long.MIN_VALUE);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Returns the node that parsing the key's JSON would give, since nodes of different classes are
   * never equal.
   */
  private static JsonNode shardKey(@Nullable Object value) throws BadValueException {
    var nodes = JsonNodeFactory.instance;
    return switch (value) {
      case null -> throw new BadValueException("the row has no shard key");
      case String text -> nodes.textNode(text);
      case Long number when number >= 0 ->
          number <= Integer.MAX_VALUE
              ? nodes.numberNode(number.intValue())
              : nodes.numberNode(number.longValue());
      case BigInteger number -> BigIntegerNode.valueOf(number);
      default ->
          throw new BadValueException(
              JsonValues.quote(value)
                  + " is neither a text nor an unsigned integer, so it cannot be a shard key");
    };
  }

  private void addVector(
      LoadPlan.Vector wanted, @Nullable Object value, Map<String, Object> vectors)
      throws BadValueException {
    if (value == null) {
      return;
    }
    var vector = RowVector.of(value);
    if (!vector.shape().equals(wanted.shape())) {
      throw new BadValueException(
          "expected %s, but found %s".formatted(wanted.shape(), vector.shape()));
    }
    vector.requireFinite();
    var encoding = stored.get(wanted.name());
    vectors.put(wanted.name(), encoding == null ? vector : preimage(vector, encoding));
  }

  private static RowVector preimage(RowVector vector, DenseVectorEncoding encoding) {
    var parts = vector.parts().stream().map(part -> CosinePreimage.of(part, encoding)).toList();
    return vector instanceof RowVector.Multi
        ? new RowVector.Multi(parts)
        : new RowVector.Dense(parts.getFirst());
  }

  private void addDocuments(@Nullable Object value, Map<String, Object> vectors)
      throws BadValueException {
    if (value instanceof List || value instanceof Map || value instanceof float[]) {
      throw new BadValueException(JsonValues.quote(value) + " is not a text");
    }
    if (value != null && !value.toString().isBlank()) {
      documents.forEach(
          (name, settings) -> {
            var document = new LinkedHashMap<>(settings);
            document.put("text", TextSearch.normalize(value.toString()));
            vectors.putIfAbsent(name, document);
          });
    }
  }
}
