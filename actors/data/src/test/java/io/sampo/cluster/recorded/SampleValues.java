package io.sampo.cluster.recorded;

import static java.util.Map.entry;

import io.sampo.cluster.control.catalog.PersistentMap;
import io.sampo.cluster.control.catalog.ShardKeyEntry;
import io.sampo.cluster.control.catalog.ShardKeyFixtures;
import io.sampo.cluster.control.catalog.ShardKeyList;
import io.sampo.storage.digest.Digest;
import io.sampo.storage.digest.DigestBuilder;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.Payload;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.PrefetchResult;
import io.sampo.storage.model.VectorValue;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Generates a small, deterministic list of values that covers all {@link TypeVariants} of a type.
 * Sets and maps get one element, because iteration order varies between JVM runs.
 */
final class SampleValues {
  /** Nesting depth beyond which the simplest possible values are generated. */
  private static final int MAX_DEPTH = 24;

  private static final Payload PAYLOAD = new Payload(new byte[] {(byte) 0xA1, 0x61, 0x61, 0x01});

  private final Map<Class<?>, Supplier<Object>> leaves = leaves();
  private final boolean bare;
  private final Set<Object> shown = new HashSet<>();
  private int last;
  private int depth;

  private SampleValues(boolean bare) {
    this.bare = bare;
  }

  /** Returns fully populated samples, followed by samples without their optional fields. */
  static <T> List<T> of(Class<T> type) {
    var all = new ArrayList<T>();
    for (boolean bare : new boolean[] {false, true}) {
      var samples = new SampleValues(bare);
      all.add(type.cast(samples.value(type)));
      for (int before = -1; before < samples.shown.size(); ) {
        before = samples.shown.size();
        var next = type.cast(samples.value(type));
        if (samples.shown.size() > before) {
          all.add(next);
        }
      }
    }
    return all;
  }

  private Object value(Type type) {
    depth++;
    try {
      return type instanceof ParameterizedType generic
          ? container((Class<?>) generic.getRawType(), generic.getActualTypeArguments())
          : plain((Class<?>) type);
    } finally {
      depth--;
    }
  }

  private Object container(Class<?> type, Type[] of) {
    if (type.isSealed()) {
      return plain(type);
    }
    if (type == Optional.class) {
      return bare ? Optional.empty() : Optional.of(value(of[0]));
    }
    if (type == List.class) {
      return bare ? List.of() : list(of[0]);
    }
    if (type == Set.class) {
      return bare ? Set.of() : Set.of(value(of[0]));
    }
    var map = new TreeMap<Object, Object>(Comparator.comparing(Object::toString));
    if (!bare) {
      map.put(value(of[0]), value(of[1]));
    }
    if (type == PersistentMap.class) {
      PersistentMap<Integer, Object> byShard = PersistentMap.empty();
      return map.isEmpty()
          ? byShard
          : byShard.with((Integer) map.firstKey(), map.firstEntry().getValue());
    }
    return type == Map.class ? Map.copyOf(map) : map;
  }

  /** Generates a list with an element for each variant not yet covered. */
  private List<Object> list(Type of) {
    var list = new ArrayList<>(List.of(value(of)));
    while (of instanceof Class<?> type && type.isSealed() && !missing(type).isEmpty()) {
      list.add(value(of));
    }
    return list;
  }

  private List<Class<?>> missing(Class<?> type) {
    return TypeVariants.records(type).stream().filter(kind -> !shown.contains(kind)).toList();
  }

  private Object plain(Class<?> type) {
    if (type.isEnum()) {
      return constant(type.getEnumConstants());
    }
    if (type.isSealed()) {
      var kind = kind(type);
      shown.add(kind);
      return value(kind);
    }
    if (type == ShardKeyList.class) {
      return ShardKeyFixtures.list(
          bare ? List.of() : List.of((ShardKeyEntry) value(ShardKeyEntry.class)));
    }
    var leaf = leaves.get(type);
    return leaf == null ? record(type) : leaf.get();
  }

  /** Returns generators for primitives and for types whose components cannot be arbitrary. */
  private Map<Class<?>, Supplier<Object>> leaves() {
    return Map.ofEntries(
        entry(long.class, () -> (long) ++last),
        entry(long[].class, () -> new long[] {++last, ++last}),
        entry(Long.class, () -> (long) ++last),
        entry(int.class, () -> ++last),
        entry(Integer.class, () -> ++last),
        entry(double.class, () -> ++last / 2.0),
        entry(Double.class, () -> ++last / 2.0),
        entry(float.class, () -> ++last / 2f),
        entry(Float.class, () -> ++last / 2f),
        entry(boolean.class, () -> !bare),
        entry(Boolean.class, () -> true),
        entry(String.class, () -> "ü" + ++last),
        entry(Object.class, () -> "any" + ++last),
        entry(byte[].class, () -> new byte[] {(byte) ++last, -1}),
        entry(float[].class, () -> new float[] {++last, Float.NaN}),
        entry(UUID.class, () -> new UUID(++last, -last)),
        entry(Duration.class, () -> Duration.ofMillis(++last)),
        entry(Instant.class, () -> Instant.ofEpochMilli(++last)),
        entry(JsonPath.class, () -> JsonPath.of("a.b" + ++last)),
        entry(PrefetchResult.class, () -> PrefetchResult.MISS),
        entry(Payload.class, () -> PAYLOAD),
        entry(Digest.class, this::digest),
        entry(VectorValue.Dense.class, () -> new VectorValue.Dense(new float[] {++last, 0.1f})),
        entry(
            VectorValue.Sparse.class,
            () -> new VectorValue.Sparse(new int[] {1, 7}, new float[] {++last, 0.1f})),
        entry(
            VectorValue.Multi.class,
            () -> new VectorValue.Multi(new float[] {++last, 2, 3, 0.1f}, 2)));
  }

  private Digest digest() {
    var points = new DigestBuilder();
    points.add(PointId.num(++last), PAYLOAD, Map.of());
    return points.digest();
  }

  private Object constant(Object[] constants) {
    var next = Arrays.stream(constants).filter(each -> !shown.contains(each)).findFirst();
    shown.add(next.orElse(constants[0]));
    return next.orElse(constants[0]);
  }

  /**
   * Picks a record of a sealed type: preferably one not yet covered or with uncovered components,
   * otherwise the simplest.
   */
  private Class<?> kind(Class<?> type) {
    var kinds = TypeVariants.records(type);
    return missing(type).stream()
        .findFirst()
        .or(() -> kinds.stream().filter(kind -> !shown.containsAll(constants(kind))).findFirst())
        .or(() ->
            kinds.stream()
                .filter(kind -> depth < MAX_DEPTH && !shown.containsAll(TypeVariants.in(kind)))
                .findFirst())
        .or(() -> kinds.stream().min(Comparator.comparingInt(kind -> TypeVariants.in(kind).size())))
        .orElseThrow();
  }

  /** Returns the constants of the record's direct enum components. */
  private static List<Object> constants(Class<?> type) {
    return type.isRecord()
        ? Arrays.stream(type.getRecordComponents())
            .filter(part -> part.getType().isEnum())
            .flatMap(part -> Arrays.<Object>stream(part.getType().getEnumConstants()))
            .toList()
        : List.of();
  }

  private Object record(Class<?> type) {
    var parts = type.getRecordComponents();
    if (parts == null) {
      throw new IllegalArgumentException("no sample of " + type);
    }
    try {
      var made =
          type.getDeclaredConstructor(
              Arrays.stream(parts).map(RecordComponent::getType).toArray(Class<?>[]::new));
      made.setAccessible(true);
      return made.newInstance(Arrays.stream(parts).map(this::part).toArray());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no sample of " + type, e);
    }
  }

  private @Nullable Object part(RecordComponent part) {
    return TypeVariants.isDerived(part)
            || (bare && part.getAnnotatedType().isAnnotationPresent(Nullable.class))
        ? null
        : value(part.getGenericType());
  }
}
