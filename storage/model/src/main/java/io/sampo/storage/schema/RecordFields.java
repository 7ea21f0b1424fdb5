package io.sampo.storage.schema;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Presents a record as named fields, so that each format binds a setting without listing it. A
 * field has its component's name in snake case. Thread-safe.
 */
public final class RecordFields {
  private record Shape(List<Field> fields, Constructor<?> constructor) {}

  private static final Map<Class<?>, Shape> SHAPES = new ConcurrentHashMap<>();

  private RecordFields() {}

  /** A component of a record. */
  public record Field(String name, Class<?> type, @Nullable Bounds bounds, Method accessor) {
    public @Nullable Object valueIn(Record record) {
      try {
        return accessor.invoke(record);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot call " + accessor, e);
      }
    }
  }

  public static List<Field> of(Class<?> record) {
    return SHAPES.computeIfAbsent(record, RecordFields::shape).fields();
  }

  /** Creates a record. It asks for the values in their order, which is therefore that of errors. */
  public static <R> R create(Class<R> record, Function<Field, @Nullable Object> values) {
    var shape = SHAPES.computeIfAbsent(record, RecordFields::shape);
    var arguments = shape.fields().stream().map(values).toArray();
    try {
      return record.cast(shape.constructor().newInstance(arguments));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot create " + record, e);
    }
  }

  /**
   * Returns the record whose fields that {@code changes} leaves unset are those of {@code base}.
   */
  static <R extends Record> R over(Class<R> record, R changes, R base) {
    return create(record, field -> later(field.valueIn(changes), field.valueIn(base)));
  }

  /** Merges one optional setting: a change overrides the base value. */
  static <T> @Nullable T later(@Nullable T change, @Nullable T base) {
    return change != null ? change : base;
  }

  private static Shape shape(Class<?> record) {
    var fields = Stream.of(record.getRecordComponents()).map(RecordFields::field).toList();
    try {
      return new Shape(
          fields, record.getConstructor(fields.stream().map(Field::type).toArray(Class<?>[]::new)));
    } catch (NoSuchMethodException e) {
      throw new IllegalArgumentException(record + " is not public", e);
    }
  }

  private static Field field(RecordComponent component) {
    var name = component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT);
    return new Field(
        name, component.getType(), component.getAnnotation(Bounds.class), component.getAccessor());
  }
}
