package io.sampo.cluster.data.remote.codec;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import io.sampo.storage.model.PointId;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.model.UpdateOperation;
import io.sampo.storage.model.VectorValue;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson treat sealed interfaces as polymorphic types, tagged with the names in {@link
 * WireTypeNames}. Types with custom serializers are excluded.
 */
public final class SealedTypeIntrospector extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1;

  /** The field that holds the type name; it is written first. */
  static final String KIND = "@";

  private static final Set<Class<?>> CUSTOM_SERIALIZED =
      Set.of(Rejection.class, ShardKey.class, PointId.class);

  private static final Set<Class<?>> LOCAL =
      Set.of(VectorValue.Pending.class, UpdateOperation.SetSchema.class);

  @Override
  public @Nullable TypeResolverBuilder<?> findTypeResolver(
      MapperConfig<?> config, AnnotatedClass type, JavaType baseType) {
    if (!isSealed(type.getRawType())) {
      return null;
    }
    var byName =
        new StdTypeResolverBuilder()
            .init(JsonTypeInfo.Id.NAME, null)
            .inclusion(JsonTypeInfo.As.PROPERTY)
            .typeProperty(KIND);
    // Any other name is that of a ShardReadRequest, whose deserializer needs to see it again.
    return ShardRequest.class.isAssignableFrom(type.getRawType())
        ? byName.defaultImpl(ReadRequest.Read.class).typeIdVisibility(true)
        : byName;
  }

  @Override
  public @Nullable List<NamedType> findSubtypes(Annotated type) {
    if (!isSealed(type.getRawType())) {
      return null;
    }
    return records(type.getRawType())
        .map(kind -> new NamedType(kind, WireTypeNames.of(kind)))
        .toList();
  }

  /**
   * Returns the records that implement a sealed interface, directly or through sub-interfaces.
   * Those that never leave their peer are omitted.
   */
  public static Stream<Class<?>> records(Class<?> type) {
    return type.isInterface()
        ? Arrays.stream(type.getPermittedSubclasses()).flatMap(SealedTypeIntrospector::records)
        : Stream.<Class<?>>of(type).filter(kind -> !LOCAL.contains(kind));
  }

  private static boolean isSealed(Class<?> type) {
    return type.isInterface() && type.isSealed() && !CUSTOM_SERIALIZED.contains(type);
  }
}
