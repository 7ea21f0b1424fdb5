package io.sampo.extreme;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Generates protobuf messages from the descriptors of the gRPC API. */
final class ProtoMessages {
  private static final BigInteger MAX_U32 = BigInteger.valueOf(0xFFFF_FFFFL);

  /** Protobuf parsers accept 100 levels of messages; this leaves room for the rest of a request. */
  private static final int MAX_NESTED_MESSAGES = 60;

  /** More than its size on the wire, because millions of messages take long to generate. */
  private static final int MESSAGE_COST_BYTES = 24;

  /** The first and last valid second, 1970, and the first beyond 2^63 nanoseconds. */
  private static final List<Long> TIMESTAMP_SECONDS =
      List.of(-62_135_596_800L, 253_402_300_799L, 0L, 9_223_372_037L);

  /** The fields that lead from a recursive message to one of the same type. */
  private static final Map<String, List<String>> CYCLES =
      Map.of(
          "Filter", List.of("must", "filter"),
          "PrefetchQuery", List.of("prefetch"),
          "Expression", List.of("abs"),
          "Value", List.of("list_value", "values"));

  /** Fields that the API treats as optional although they are not declared so. */
  private static final Set<String> OPTIONAL =
      Set.of(
          "filter",
          "must",
          "should",
          "must_not",
          "prefetch",
          "negative_vectors",
          "interiors",
          "metadata",
          "defaults",
          "params",
          "placement",
          "weights");

  /** Fields that need an inference service. */
  private static final Set<String> UNSUPPORTED = Set.of("image", "object", "options");

  private final Draw draw;
  private final Values values;

  ProtoMessages(Draw draw, Values values) {
    this.draw = draw;
    this.values = values;
  }

  Message generate(Descriptor type) {
    draw.spend(MESSAGE_COST_BYTES);
    var message =
        switch (type.getName()) {
          case "PointId" -> pointId(type);
          case "Vectors" -> vectors(type);
          case "Vector" -> vector(type, values.vectorName());
          case "VectorInput" -> vectorInput(type);
          case "FieldCondition" -> fieldCondition(type);
          case "GeoLineString" -> ring(type);
          case "Timestamp" -> of(type, "seconds", draw.pick(TIMESTAMP_SECONDS));
          case "QueryPoints", "QueryPointGroups", "PrefetchQuery" -> query(type);
          case "SearchPoints", "SearchPointGroups" ->
              with(fields(type), "vector_name", Target.DENSE);
          default -> fields(type);
        };
    var cycle = CYCLES.get(type.getName());
    if (cycle != null) {
      for (int level = draw.nesting(MAX_NESTED_MESSAGES / cycle.size()); level > 0; level--) {
        message = wrap(type, cycle, message);
      }
    }
    return message;
  }

  private Message fields(Descriptor type) {
    var message = DynamicMessage.newBuilder(type);
    for (var field : type.getFields()) {
      if (field.getRealContainingOneof() == null && isSupported(field) && isIncluded(field)) {
        set(message, field);
      }
    }
    for (var union : type.getRealOneofs()) {
      set(
          message,
          draw.variant(union.getFields().stream().filter(ProtoMessages::isSupported).toList()));
    }
    return message.build();
  }

  private Message query(Descriptor type) {
    var message = fields(type).toBuilder();
    var query = (Message) message.getField(type.findFieldByName("query"));
    var kind = query.getAllFields().keySet().stream().map(FieldDescriptor::getName).toList();
    var using = type.findFieldByName("using");
    if (kind.contains("text")) {
      message.setField(using, "text");
    } else if (!Collections.disjoint(kind, Values.RESCORING_QUERIES)) {
      message.clearField(using);
      var prefetch = type.findFieldByName("prefetch");
      message.addRepeatedField(prefetch, draw.member(() -> value(prefetch)));
    }
    return message.build();
  }

  private static boolean isSupported(FieldDescriptor field) {
    return !UNSUPPORTED.contains(field.getName());
  }

  private boolean isIncluded(FieldDescriptor field) {
    boolean isOptional = field.toProto().getProto3Optional() || OPTIONAL.contains(field.getName());
    return !isOptional || values.includes(field.getName());
  }

  private void set(Message.Builder message, FieldDescriptor field) {
    message.setField(field, draw.member(() -> field.isRepeated() ? list(field) : value(field)));
  }

  private List<?> list(FieldDescriptor field) {
    if (field.isMapField()) {
      var type = field.getMessageType();
      return type.findFieldByName("value").getMessageType().getName().equals("Value")
          ? draw.list(() -> entry(type, values.key()))
          : List.of(
              entry(type, type.getFullName().contains("Sparse") ? Target.SPARSE : Target.DENSE));
    }
    return field.getName().equals("vector")
        ? values.dense(Target.DENSE)
        : draw.list(() -> value(field));
  }

  private Message entry(Descriptor type, String key) {
    var message = of(type, "key", key).toBuilder();
    set(message, type.findFieldByName("value"));
    return message.build();
  }

  private Object value(FieldDescriptor field) {
    var name = field.getName();
    return switch (field.getType()) {
      case MESSAGE -> generate(field.getMessageType());
      case ENUM -> draw.pick(knownValues(field));
      case BOOL -> draw.oneIn(2);
      case STRING -> values.string(name);
      case FLOAT -> (float) Math.clamp(values.number(name), -Float.MAX_VALUE, Float.MAX_VALUE);
      case DOUBLE -> values.number(name);
      case UINT64 -> values.integer(name, BigInteger.ZERO, Values.MAX_U64).longValue();
      case UINT32 -> values.integer(name, BigInteger.ZERO, MAX_U32).intValue();
      case INT64 -> values.signedInteger();
      case INT32 -> (int) values.signedInteger();
      default -> throw new IllegalArgumentException("No generator for " + field.getFullName());
    };
  }

  private static List<EnumValueDescriptor> knownValues(FieldDescriptor field) {
    return field.getEnumType().getValues().stream()
        .filter(value -> !value.getName().startsWith("Unknown"))
        .toList();
  }

  private Message pointId(Descriptor type) {
    return values
        .pointUuid()
        .map(uuid -> of(type, "uuid", uuid))
        .orElseGet(() -> of(type, "num", values.pointNumber().longValue()));
  }

  private Message vectors(Descriptor type) {
    var named = typeOf(type, "vectors");
    var entry = typeOf(named, "vectors");
    var entries = new ArrayList<Message>();
    for (var name : values.pointVectors()) {
      entries.add(with(of(entry, "key", name), "value", vector(typeOf(entry, "value"), name)));
    }
    return of(type, "vectors", of(named, "vectors", entries));
  }

  private Message vectorInput(Descriptor type) {
    return draw.oneIn(3)
        ? of(type, "id", pointId(typeOf(type, "id")))
        : vector(type, values.vectorName());
  }

  private Message vector(Descriptor type, String name) {
    var dense = typeOf(type, "dense");
    return switch (name) {
      case Target.MULTI -> {
        var rows = draw.list(() -> of(dense, "data", values.dense(name)));
        yield of(type, "multi_dense", of(typeOf(type, "multi_dense"), "vectors", rows));
      }
      case Target.SPARSE -> {
        var indices = values.sparseIndices().stream().map(Long::intValue).toList();
        var sparse = of(typeOf(type, "sparse"), "indices", indices);
        yield of(type, "sparse", with(sparse, "values", values.components(indices.size())));
      }
      default -> of(type, "dense", of(dense, "data", values.dense(name)));
    };
  }

  /** A key and one of the other fields. */
  private Message fieldCondition(Descriptor type) {
    var message = of(type, "key", values.string("key")).toBuilder();
    set(message, draw.pick(type.getFields().subList(1, type.getFields().size())));
    return message.build();
  }

  private Message ring(Descriptor type) {
    var point = typeOf(type, "points");
    var points = new ArrayList<>(draw.list(() -> generate(point)));
    points.addAll(List.of(generate(point), generate(point), points.getFirst()));
    return of(type, "points", points);
  }

  private static Message wrap(Descriptor type, List<String> path, Message inner) {
    if (path.isEmpty()) {
      return inner;
    }
    var field = type.findFieldByName(path.getFirst());
    var value = wrap(field.getMessageType(), path.subList(1, path.size()), inner);
    return of(type, field.getName(), field.isRepeated() ? List.of(value) : value);
  }

  private static Descriptor typeOf(Descriptor type, String field) {
    return type.findFieldByName(field).getMessageType();
  }

  private static Message of(Descriptor type, String field, Object value) {
    return with(DynamicMessage.getDefaultInstance(type), field, value);
  }

  private static Message with(Message message, String field, Object value) {
    var descriptor = message.getDescriptorForType().findFieldByName(field);
    return message.toBuilder().setField(descriptor, value).build();
  }
}
