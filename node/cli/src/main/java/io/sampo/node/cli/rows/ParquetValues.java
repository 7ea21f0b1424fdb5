package io.sampo.node.cli.rows;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.PhysicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.reader.ColumnReader;
import dev.hardwood.reader.ColumnReaders;
import dev.hardwood.schema.SchemaNode;
import dev.hardwood.schema.SchemaNode.GroupNode;
import dev.hardwood.schema.SchemaNode.PrimitiveNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Converts a batch of Parquet columns to the types of {@link JsonValues}. Each list, map and
 * optional struct above a leaf is one layer of that leaf's reader, with its own nulls and, if it
 * repeats, offsets into the next layer.
 */
final class ParquetValues {
  private static final long JULIAN_DAY_OF_1970 = 2_440_588;

  /** The values of one field in the current batch. */
  @FunctionalInterface
  interface Column {
    @Nullable Object get(int item) throws BadValueException;
  }

  private final ColumnReaders batch;
  private final @Nullable Charset bytesAsText;

  /** The position of each leaf among the batch's readers, by its index in the file. */
  private final Map<Integer, Integer> positions = new HashMap<>();

  private ParquetValues(ColumnReaders batch, @Nullable Charset bytesAsText) {
    this.batch = batch;
    this.bytesAsText = bytesAsText;
  }

  /**
   * Returns the values of the batch's top-level fields, by their row in the current batch.
   *
   * @param bytesAsText decodes the binary values that are valid in it; others become Base64
   */
  static Map<String, Column> bind(
      List<SchemaNode> fields, ColumnReaders batch, @Nullable Charset bytesAsText) {
    var values = new ParquetValues(batch, bytesAsText);
    fields.forEach(values::addLeaves);
    var columns = new LinkedHashMap<String, Column>();
    fields.forEach(field -> columns.put(field.name(), values.field(field, 0)));
    return columns;
  }

  private void addLeaves(SchemaNode node) {
    if (node instanceof GroupNode group) {
      group.children().forEach(this::addLeaves);
    } else {
      positions.put(((PrimitiveNode) node).columnIndex(), positions.size());
    }
  }

  private Column field(SchemaNode node, int layer) {
    boolean isBareList =
        node.repetitionType() == RepetitionType.REPEATED
            && !(node instanceof GroupNode group && (group.isList() || group.isMap()));
    return isBareList ? list(node, layer, node) : element(node, layer);
  }

  private Column element(SchemaNode node, int layer) {
    if (!(node instanceof GroupNode group)) {
      var leaf = (PrimitiveNode) node;
      var validity = reader(leaf).getLeafValidity();
      var values = leaf(leaf);
      return item -> validity.isNull(item) ? null : values.get(item);
    }
    if (group.isList() && group.getListElement() != null) {
      return list(group, layer, group.getListElement());
    }
    if (group.isMap() && group.getMapKey() != null && group.getMapValue() != null) {
      return map(group, layer);
    }
    return struct(group, layer);
  }

  private Column list(SchemaNode node, int layer, SchemaNode element) {
    var reader = reader(node);
    var validity = reader.getLayerValidity(layer);
    var offsets = reader.getLayerOffsets(layer);
    if (element instanceof PrimitiveNode leaf
        && leaf.type() == PhysicalType.FLOAT
        && !reader.getLeafValidity().hasNulls()) {
      var floats = reader.getFloats();
      return item ->
          validity.isNull(item)
              ? null
              : Arrays.copyOfRange(floats, offsets[item], offsets[item + 1]);
    }
    var elements = element(element, layer + 1);
    return item -> {
      if (validity.isNull(item)) {
        return null;
      }
      var list = new ArrayList<@Nullable Object>(offsets[item + 1] - offsets[item]);
      for (int i = offsets[item]; i < offsets[item + 1]; i++) {
        list.add(elements.get(i));
      }
      return list;
    };
  }

  private Column map(GroupNode group, int layer) {
    var validity = reader(group).getLayerValidity(layer);
    var offsets = reader(group).getLayerOffsets(layer);
    var keys = field(group.getMapKey(), layer + 1);
    var values = field(group.getMapValue(), layer + 1);
    return item -> {
      var map = new LinkedHashMap<String, @Nullable Object>();
      for (int i = offsets[item]; i < offsets[item + 1]; i++) {
        var key = keys.get(i);
        map.put(key instanceof String text ? text : JsonValues.toText(key), values.get(i));
      }
      return validity.isNull(item) ? null : map;
    };
  }

  private Column struct(GroupNode group, int layer) {
    boolean optional = group.repetitionType() == RepetitionType.OPTIONAL;
    var validity = optional ? reader(group).getLayerValidity(layer) : null;
    var fields = new LinkedHashMap<String, Column>();
    group
        .children()
        .forEach(child -> fields.put(child.name(), field(child, optional ? layer + 1 : layer)));
    return item -> {
      if (validity != null && validity.isNull(item)) {
        return null;
      }
      if (group.isVariant()) {
        throw new BadValueException("the type VARIANT is not supported; cast the column to JSON");
      }
      var map = new LinkedHashMap<String, @Nullable Object>();
      for (var field : fields.entrySet()) {
        map.put(field.getKey(), field.getValue().get(item));
      }
      return map;
    };
  }

  /** Returns the reader of a node's first leaf. All leaves agree on the layers that they share. */
  private ColumnReader reader(SchemaNode node) {
    return node instanceof GroupNode group
        ? reader(group.children().getFirst())
        : batch.getColumnReader(
            Objects.requireNonNull(positions.get(((PrimitiveNode) node).columnIndex())));
  }

  private Column leaf(PrimitiveNode leaf) {
    var reader = reader(leaf);
    var type = leaf.logicalType();
    return switch (leaf.type()) {
      case BOOLEAN -> {
        var values = reader.getBooleans();
        yield item -> values[item];
      }
      case FLOAT -> {
        var values = reader.getFloats();
        yield item -> values[item];
      }
      case DOUBLE -> {
        var values = reader.getDoubles();
        yield item -> values[item];
      }
      case INT32 -> {
        var values = reader.getInts();
        boolean unsigned = type instanceof LogicalType.IntType integer && !integer.isSigned();
        yield item -> integer(unsigned ? Integer.toUnsignedLong(values[item]) : values[item], type);
      }
      case INT64 -> {
        var values = reader.getLongs();
        yield item -> integer(values[item], type);
      }
      case INT96, BYTE_ARRAY, FIXED_LEN_BYTE_ARRAY -> {
        var values = reader.getBinaryValues();
        yield item -> binary(values.getBinary(item), leaf);
      }
    };
  }

  private static Object integer(long value, @Nullable LogicalType type) throws BadValueException {
    try {
      return switch (type) {
        case LogicalType.IntType integer when value < 0 && !integer.isSigned() ->
            new BigInteger(Long.toUnsignedString(value));
        case LogicalType.DecimalType decimal -> decimal(BigInteger.valueOf(value), decimal);
        case LogicalType.DateType _ -> LocalDate.ofEpochDay(value).toString();
        case LogicalType.TimeType time ->
            DateTimeFormatter.ISO_LOCAL_TIME.format(
                LocalTime.MIDNIGHT.plus(value, unit(time.unit())));
        case LogicalType.TimestampType time -> {
          var instant = Instant.EPOCH.plus(value, unit(time.unit()));
          yield time.isAdjustedToUTC()
              ? instant.toString()
              : DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(
                  LocalDateTime.ofInstant(instant, ZoneOffset.UTC));
        }
        case null, default -> value;
      };
    } catch (DateTimeException e) {
      throw new BadValueException("the date is out of range");
    }
  }

  private static ChronoUnit unit(LogicalType.TimeUnit unit) {
    return switch (unit) {
      case MILLIS -> ChronoUnit.MILLIS;
      case MICROS -> ChronoUnit.MICROS;
      case NANOS -> ChronoUnit.NANOS;
    };
  }

  private static Object decimal(BigInteger unscaled, LogicalType.DecimalType type) {
    if (type.scale() == 0 && unscaled.bitLength() < Long.SIZE) {
      return unscaled.longValue();
    }
    return type.scale() == 0
        ? unscaled
        : (Object) new BigDecimal(unscaled, type.scale()).doubleValue();
  }

  private @Nullable Object binary(byte[] bytes, PrimitiveNode leaf) throws BadValueException {
    var numbers = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    if (leaf.type() == PhysicalType.INT96) {
      long nanos = numbers.getLong();
      return Instant.EPOCH
          .plus(numbers.getInt() - JULIAN_DAY_OF_1970, ChronoUnit.DAYS)
          .plusNanos(nanos)
          .toString();
    }
    return switch (leaf.logicalType()) {
      case LogicalType.StringType _, LogicalType.EnumType _ -> text(bytes);
      case LogicalType.JsonType _ -> JsonValues.parse(text(bytes));
      case LogicalType.Float16Type _ -> Float.float16ToFloat(numbers.getShort());
      case LogicalType.DecimalType decimal -> decimal(new BigInteger(bytes), decimal);
      case LogicalType.UuidType _ ->
          new UUID(numbers.order(ByteOrder.BIG_ENDIAN).getLong(), numbers.getLong()).toString();
      case LogicalType.IntervalType _ ->
          "P%sM%sD%s"
              .formatted(
                  Integer.toUnsignedLong(numbers.getInt()),
                  Integer.toUnsignedLong(numbers.getInt()),
                  Duration.ofMillis(Integer.toUnsignedLong(numbers.getInt()))
                      .toString()
                      .substring(1));
      case null, default ->
          Optional.ofNullable(bytesAsText)
              .flatMap(encoding -> decode(bytes, encoding))
              .orElseGet(() -> Base64.getEncoder().encodeToString(bytes));
    };
  }

  private static String text(byte[] bytes) throws BadValueException {
    return decode(bytes, UTF_8)
        .orElseThrow(() -> new BadValueException("the text is not valid UTF-8"));
  }

  private static Optional<String> decode(byte[] bytes, Charset encoding) {
    try {
      return Optional.of(encoding.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException _) {
      return Optional.empty();
    }
  }
}
