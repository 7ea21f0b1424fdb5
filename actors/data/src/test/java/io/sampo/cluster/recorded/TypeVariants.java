package io.sampo.cluster.recorded;

import io.sampo.cluster.control.catalog.CollectionEntry;
import io.sampo.cluster.control.catalog.ShardKeyList;
import io.sampo.cluster.data.remote.codec.SealedTypeIntrospector;
import io.sampo.storage.model.JsonPath;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the variants reachable from a type: records that implement sealed interfaces, and enum
 * constants.
 */
final class TypeVariants {
  private final Set<Object> found = new LinkedHashSet<>();
  private final Set<Type> visited = new HashSet<>();

  private TypeVariants() {}

  /** Returns all variants that can occur in a value of the type. */
  static Set<Object> in(Type type) {
    var kinds = new TypeVariants();
    kinds.visit(type);
    return kinds.found;
  }

  /** Returns the records that implement a sealed interface, directly or through sub-interfaces. */
  static List<Class<?>> records(Class<?> type) {
    return type.isSealed() ? SealedTypeIntrospector.records(type).toList() : List.of(type);
  }

  /** Returns true for a component that is computed from the others, and so is not encoded. */
  static boolean isDerived(RecordComponent part) {
    return part.getDeclaringRecord() == CollectionEntry.class
        && part.getName().equals("replicaIndex");
  }

  private void visit(Type type) {
    if (type instanceof ParameterizedType generic) {
      visit(generic.getRawType());
      List.of(generic.getActualTypeArguments()).forEach(this::visit);
    } else if (type instanceof Class<?> plain && plain != JsonPath.class && visited.add(plain)) {
      visit(plain);
    }
  }

  private void visit(Class<?> type) {
    if (type.isEnum()) {
      found.addAll(List.of(type.getEnumConstants()));
    } else if (type == ShardKeyList.class) {
      visit(type.getGenericSuperclass());
    } else if (type.isSealed()) {
      for (var kind : records(type)) {
        found.add(kind);
        visit((Type) kind);
      }
    } else if (type.isRecord()) {
      for (var part : type.getRecordComponents()) {
        visit(part.getGenericType());
      }
    }
  }
}
