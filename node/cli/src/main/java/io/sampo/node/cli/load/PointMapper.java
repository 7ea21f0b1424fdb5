package io.sampo.node.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BigIntegerNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.sampo.node.cli.admin.PayloadKey;
import io.sampo.node.cli.admin.TextHash;
import io.sampo.node.cli.rows.BadValueException;
import io.sampo.node.cli.rows.ColumnShape;
import io.sampo.node.cli.rows.JsonValues;
import io.sampo.node.cli.rows.Row;
import io.sampo.node.cli.rows.RowVector;
import io.sampo.runtime.JsonMappers;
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
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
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
  private final Map<String, Map<String, @Nullable Object>> documents = new HashMap<>();

  /** The collection's shard keys by their text. */
  private final Map<String, List<JsonNode>> shardKeys;

  /** The nested keys that are removed from the payload, because they are vectors or are skipped. */
  private final List<String> extracted;

  /** By column, its nested payload key, for the columns that are stored inside an object. */
  private final Map<String, PayloadKey> flattened = new LinkedHashMap<>();

  /**
   * The encodings of the cosine vectors that an export holds already normalized. Normalizing them
   * again could change their last bits, so each is replaced by an input that gives the same bits.
   */
  private final Map<String, DenseVectorEncoding> stored = new HashMap<>();

  PointMapper(LoadPlan plan) {
    this.plan = plan;
    plan.survey()
        .export()
        .ifPresent(header -> stored.putAll(header.collection().cosineEncodings()));
    stored.entrySet().retainAll(plan.collection().cosineEncodings().entrySet());
    for (var text : plan.texts()) {
      documents.put(
          text.vector(),
          Objects.requireNonNull(
              JsonValues.asObject(JsonMappers.PLAIN.convertValue(text.document(), Map.class))));
    }
    shardKeys =
        plan.present().filter(_ -> plan.survey().export().isEmpty()).stream()
            .flatMap(collection -> collection.shardKeys().keySet().stream())
            .collect(Collectors.groupingBy(JsonNode::asText));
    for (var column : plan.survey().columns().keySet()) {
      var key = plan.survey().payloadKey(column);
      if (key.parts().size() > 1) {
        flattened.put(column, key);
      }
    }
    extracted =
        plan.survey().nested().keySet().stream()
            .filter(column -> plan.vectors().containsKey(column) || plan.skipped().contains(column))
            .toList();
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
          column == null ? PointId.num(plan.firstId() + position) : toId(readValue(row, column));
      column = plan.shardKeyColumn();
      var shardKey = readShardKey(row);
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
      for (var entry : flattened.entrySet()) {
        column = entry.getKey();
        var flat = String.join(".", entry.getValue().parts());
        if (payload.containsKey(flat)) {
          NestedKeys.insert(entry.getValue().parts(), payload.remove(flat), payload);
        }
      }
      for (var name : extracted) {
        column = name;
        var vector = plan.vectors().get(name);
        if (vector != null) {
          addVector(vector, readValue(row, name), vectors);
        }
        NestedKeys.remove(plan.survey().payloadKey(name).parts(), payload);
      }
      var point =
          new LoadPoint(
              original,
              id,
              shardKey,
              vectors,
              payload,
              documents.isEmpty() ? Map.of() : new HashMap<>());
      for (var text : plan.texts()) {
        column = text.columns().isEmpty() ? null : text.columns().values().iterator().next();
        addText(text, row, point);
      }
      return point;
    } catch (BadValueException e) {
      throw new BadRowException(original.withFault(column, e.getMessage()));
    }
  }

  /** Returns the hash of a row's id and shard key, unless the row has no valid ones. */
  OptionalLong hashId(Row original, String idColumn) {
    if (original.fault() != null) {
      return OptionalLong.empty();
    }
    var row = plan.survey().points() ? PointRows.flatten(original) : original;
    try {
      return OptionalLong.of(RepeatCounter.hash(toId(readValue(row, idColumn)), readShardKey(row)));
    } catch (BadValueException _) {
      return OptionalLong.empty();
    }
  }

  private JsonNode readShardKey(Row row) throws BadValueException {
    if (plan.shardKeyColumn() == null) {
      return NullNode.getInstance();
    }
    var key = toShardKey(convert(row, plan.shardKeyColumn()));
    // Use the collection's key with the same text. The server treats 7 and "7" as two keys, but a
    // file means the same by both.
    var present = shardKeys.getOrDefault(key.asText(), List.of());
    return present.size() == 1 ? present.getFirst() : key;
  }

  /**
   * Returns true if a column's value goes into the payload. The id column does only if the point's
   * id differs from it, as for a text that became a UUID. The shard key's column does unless the
   * rows have the form of points.
   */
  private boolean isPayload(String column, @Nullable Object value, PointId id)
      throws BadValueException {
    if (plan.skipped().contains(column)) {
      return false;
    } else if (plan.survey().isInPayload(column)) {
      return true;
    } else if (plan.survey().points() && column.startsWith(PointRows.VECTOR_PREFIX)) {
      if (value != null && !plan.types().containsKey(column)) {
        throw new BadValueException(
            "the first rows lack this vector; create the collection with it");
      }
      return value != null;
    } else if (column.equals(plan.idColumn())) {
      var text = String.valueOf(value).strip();
      return !text.equals(id.toString()) && !text.equals(id + ".0");
    }
    return !plan.survey().points() || !column.equals(plan.shardKeyColumn());
  }

  /** Returns a column's value as the file has it. */
  private @Nullable Object readValue(Row row, String column) throws BadValueException {
    var nested = plan.survey().nested().get(column);
    if (nested == null) {
      return row.values().get(column);
    }
    var root = row.values().get(nested.key().root());
    if (root instanceof String text && text.strip().startsWith("{")) {
      root = JsonValues.parseCell(text);
    }
    return root == null ? null : nested.key().find(Map.of(nested.key().root(), root));
  }

  private @Nullable Object convert(Row row, String column) throws BadValueException {
    var value = readValue(row, column);
    var type = plan.types().get(column);
    return value != null
            && type != null
            && (type.chosen() || (row.origin().isUntyped() && row.values().containsKey(column)))
        ? type.convert(value)
        : value;
  }

  static PointId toId(@Nullable Object value) throws BadValueException {
    if (value instanceof Long number && number >= 0) {
      return PointId.num(number);
    }
    var text =
        value instanceof Double number && Math.abs(number) < 0x1p53 && number == Math.rint(number)
            ? Long.toString(number.longValue())
            : String.valueOf(value).strip();
    if (value == null || text.isEmpty()) {
      throw new BadValueException("the row has no id; --first-id 0 numbers all rows instead");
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
   * Returns a shard key as the kind of node that parsing its JSON would give. It is compared with
   * parsed keys, and nodes of different classes are never equal.
   */
  private static JsonNode toShardKey(@Nullable Object value) throws BadValueException {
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
    // An empty object usually means no vector, but for a sparse vector it is one without entries.
    boolean isEmptySparse =
        value instanceof Map<?, ?> map
            && map.isEmpty()
            && wanted.shape().equals(ColumnShape.SPARSE);
    if (!isEmptySparse && RowVector.isAbsent(value)) {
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

  /** Returns an input that a cosine vector stores with the bits of this normalized one. */
  static RowVector preimage(RowVector vector, DenseVectorEncoding encoding) {
    var parts = vector.parts().stream().map(part -> CosinePreimage.of(part, encoding)).toList();
    return vector instanceof RowVector.Multi
        ? new RowVector.Multi(parts)
        : new RowVector.Dense(parts.getFirst());
  }

  private void addText(LoadPlan.Text text, Row row, LoadPoint point) throws BadValueException {
    var keys = text.source().keys();
    for (var key : keys) {
      var column = text.columns().get(key);
      // With several keys, the columns keep their own types in the payload. Use the converted
      // value, so that the text is the one that the stored payload gives.
      var value =
          column == null ? null : keys.size() == 1 ? readValue(row, column) : convert(row, column);
      // Fall back to the payload, because one file may have the key as a column, and another inside
      // an object or a point's payload.
      value = value == null ? key.find(point.payload()) : value;
      if (value != null
          || (plan.merge()
              ? NestedKeys.sets(point.payload(), key)
              : point.payload().containsKey(key.root()))) {
        point.texts().put(key, value);
      }
    }

    if (!text.isExported()) {
      embed(text, text.source().join(point.texts()::get), point.vectors());
    }
  }

  /**
   * Sets a text vector's document, and the hash of its text, among a row's vectors. A vector that a
   * column provides stays as it is.
   */
  void embed(LoadPlan.Text text, Optional<String> content, Map<String, Object> vectors) {
    vectors.computeIfPresent(
        text.vector(), (_, given) -> given instanceof RowVector ? given : null);
    if (content.isPresent() && !vectors.containsKey(text.vector())) {
      var document =
          new LinkedHashMap<String, @Nullable Object>(
              Objects.requireNonNull(documents.get(text.vector())));
      document.put("text", content.get());
      vectors.put(text.vector(), document);
    }
    if (text.hasHashes() && !(vectors.get(text.hashVector()) instanceof RowVector)) {
      vectors.compute(
          text.hashVector(),
          (_, _) -> content.map(TextHash::of).map(TextHash::toVector).orElse(null));
    }
  }
}
