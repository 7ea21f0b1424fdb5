package io.sampo.grpc.mapping;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.sampo.grpc.error.InvalidArgumentException;
import io.sampo.storage.schema.RecordFields;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the fields of protobuf messages by name, and binds whole records that way: a
 * component is the field of its name in snake case. Points and hits are too hot for it.
 *
 * <p>An unset field is {@code null}, or its default for a primitive. Integers are unsigned in
 * protobuf, and are capped at the largest value that fits the other side. {@link ProtoEnums} pairs
 * the enums, and {@link IrregularMessages} maps the messages that differ from their records.
 */
public final class ProtoFields {
  private static final long MAX_UINT32 = 0xFFFF_FFFFL;

  /** The fields of each type by name, because protobuf's own lookup builds a string. */
  private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS =
      new ConcurrentHashMap<>();

  private ProtoFields() {}

  static <R> R read(Message message, Class<R> record) {
    return read(message, record, Map.of());
  }

  /**
   * Reads a record. Its components are read in their order, which is therefore that of the errors.
   *
   * @param irregular supplies the components that differ from their field in name or shape
   */
  static <R> R read(
      Message message, Class<R> record, Map<String, Supplier<@Nullable Object>> irregular) {
    return RecordFields.create(
        record,
        field -> {
          var supplier = irregular.get(field.name());
          return supplier != null ? supplier.get() : value(message, field.name(), field.type());
        });
  }

  /** Writes a record, except for the {@code irregular} components, which the caller writes. */
  static <B extends Message.Builder> B write(Record record, B builder, String... irregular) {
    for (var field : RecordFields.of(record.getClass())) {
      if (!List.of(irregular).contains(field.name())) {
        put(builder, field.name(), field.valueIn(record));
      }
    }
    return builder;
  }

  /**
   * Reads a field as a boxed primitive, a string, an enum constant, a record or its own message.
   */
  public static <T> @Nullable T get(Message message, String name, Class<T> type) {
    return type.cast(value(message, name, type));
  }

  /** Like {@link #get}, for a field that only some of the possible messages have. */
  static <T> @Nullable T getIfDeclared(Message message, String name, Class<T> type) {
    return find(message, name) == null ? null : get(message, name, type);
  }

  /** Reads a count, capped at {@code Integer.MAX_VALUE}, or returns its default. */
  static int count(Message message, String name, int otherwise) {
    return Objects.requireNonNullElse(getIfDeclared(message, name, Integer.class), otherwise);
  }

  /** Reads an enum field. If it is unset, that is its first value. */
  static <E> E constant(Message message, String name, Class<E> type) {
    var value = (EnumValueDescriptor) message.getField(field(message, name));
    return Objects.requireNonNull(ProtoEnums.constant(value, type), name);
  }

  /** Reads a repeated field. */
  static <T> List<T> list(Message message, String name, Class<T> element) {
    return ((List<?>) message.getField(field(message, name))).stream().map(element::cast).toList();
  }

  /** Reads a field that cannot be unset. */
  static <T> T require(Message message, String name, Class<T> type) {
    return Objects.requireNonNull(get(message, name, type), name);
  }

  private static @Nullable Object value(Message message, String name, Class<?> type) {
    var field = field(message, name);
    if (field.hasPresence() && !message.hasField(field) && !type.isPrimitive()) {
      return null;
    }
    return switch (message.getField(field)) {
      case Integer number -> capped(unsigned(number), type);
      case Long number -> capped(number, type);
      case Float number when type == Double.class -> number.doubleValue();
      case EnumValueDescriptor value -> ProtoEnums.constant(value, type);
      case Message nested when !type.isInstance(nested) -> IrregularMessages.read(nested, type);
      case Object same -> same;
    };
  }

  /** Returns a number that may be infinite. Rejects NaN, because it fails every comparison. */
  static double notNan(String name, double number) {
    if (Double.isNaN(number)) {
      throw new InvalidArgumentException("`" + name + "` must be a number, not NaN");
    }
    return number;
  }

  static float notNan(String name, float number) {
    return (float) notNan(name, (double) number);
  }

  /** Returns the value of a uint32 or uint64 field as an unsigned {@code long}. */
  static long unsigned(Number value) {
    return value instanceof Integer narrow ? Integer.toUnsignedLong(narrow) : value.longValue();
  }

  private static Number capped(long unsigned, Class<?> type) {
    if (type == Long.class) {
      return saturated(unsigned);
    }
    return (int) Math.min(saturated(unsigned), Integer.MAX_VALUE);
  }

  /** Sets a field, unless the value is {@code null}. */
  public static <B extends Message.Builder> B put(B builder, String name, @Nullable Object value) {
    var field = field(builder, name);
    if (value != null) {
      builder.setField(
          field,
          switch (value) {
            case Enum<?> constant -> ProtoEnums.value(constant, field.getEnumType());
            case Record nested ->
                IrregularMessages.write(nested, builder.newBuilderForField(field));
            case Number number -> converted(number, field);
            default -> value;
          });
    }
    return builder;
  }

  private static Number converted(Number number, FieldDescriptor field) {
    return switch (field.getJavaType()) {
      case INT -> (int) Math.min(number.longValue(), MAX_UINT32);
      case LONG -> number.longValue();
      case FLOAT -> number.floatValue();
      default -> number;
    };
  }

  /** Copies the fields that the builder has under the same name and of the same type. */
  static <B extends Message.Builder> B copy(Message message, B builder) {
    message
        .getAllFields()
        .forEach((field, value) -> {
          var target = builder.getDescriptorForType().findFieldByName(field.getName());
          if (target != null && target.getType() == field.getType()) {
            builder.setField(target, value);
          }
        });
    return builder;
  }

  static FieldDescriptor field(MessageOrBuilder message, String name) {
    return Objects.requireNonNull(find(message, name), name);
  }

  static @Nullable FieldDescriptor find(MessageOrBuilder message, String name) {
    return FIELDS.computeIfAbsent(message.getDescriptorForType(), ProtoFields::byName).get(name);
  }

  private static Map<String, FieldDescriptor> byName(Descriptor type) {
    return type.getFields().stream()
        .collect(Collectors.toMap(FieldDescriptor::getName, field -> field));
  }

  /** Calls the setter unless the value is {@code null}. */
  static <T> void set(@Nullable T value, Consumer<? super T> setter) {
    if (value != null) {
      setter.accept(value);
    }
  }

  /** Caps a uint64 at {@code Long.MAX_VALUE}, as the REST API does. */
  static long saturated(long unsigned) {
    return unsigned < 0 ? Long.MAX_VALUE : unsigned;
  }
}
