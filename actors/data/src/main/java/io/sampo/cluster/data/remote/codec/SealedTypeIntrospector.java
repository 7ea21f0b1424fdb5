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
import io.sampo.storage.shard.ShardReadRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes Jackson treat sealed interfaces as polymorphic types, tagged with the {@linkplain #nameOf
 * names} of their records. Types with custom serializers are excluded.
 */
public final class SealedTypeIntrospector extends NopAnnotationIntrospector {
  private static final long serialVersionUID = 1;

  /** The field that holds the type name; it is written first. */
  static final String KIND = "@";

  private static final Set<Class<?>> CUSTOM_SERIALIZED =
      Set.of(Rejection.class, ShardKey.class, PointId.class);

  private static final Set<Class<?>> LOCAL =
      Set.of(VectorValue.Pending.class, UpdateOperation.SetSchema.class);

  /**
   * A record travels under its simple name, unless it is listed here. A name never changes, so a
   * renamed record is added to the list.
   */
  private static final Map<Class<?>, String> RENAMED =
      Map.ofEntries(
          Map.entry(FeedRequest.ReadStamps.class, "ReadFeedStamps"),
          Map.entry(ReadRequest.GetStats.class, "Figures"),
          Map.entry(ReadRequest.GetVisibility.class, "HowVisible"),
          Map.entry(ReplicationRequest.AwaitCatalog.class, "Know"),
          Map.entry(ReplicationRequest.GetVersions.class, "Hold"),
          Map.entry(ReplicationRequest.PointCopy.class, "TakeOver"),
          Map.entry(ReplicationRequest.PointJoin.class, "Join"),
          Map.entry(ReplicationRequest.ReadWal.class, "Lacking"),
          Map.entry(ShardReadRequest.ComputeDigest.class, "DigestOfAll"),
          Map.entry(ShardReadRequest.EvaluateFormula.class, "Evaluate"),
          Map.entry(ShardReadRequest.LoadContent.class, "Complete"),
          Map.entry(ShardReadRequest.MatchingIds.class, "Resolve"),
          Map.entry(ShardReadRequest.OrderedScrollRead.class, "Ordered"),
          Map.entry(ShardReadRequest.ReadPointStates.class, "StatesAmong"),
          Map.entry(ShardReadRequest.Search.class, "Find"),
          Map.entry(ShardReadRequest.SearchText.class, "Ranked"),
          Map.entry(ShardResponse.Downloaded.class, "Come"),
          Map.entry(ShardResponse.Flag.class, "Reached"),
          Map.entry(ShardResponse.Manifest.class, "Frozen"),
          Map.entry(ShardResponse.Rejected.class, "Refused"),
          Map.entry(ShardResponse.Stats.class, "Figured"),
          Map.entry(ShardResponse.Versions.class, "Held"),
          Map.entry(ShardResponse.WalDelta.class, "Offered"),
          Map.entry(TransferRequest.GetProgress.class, "FilesHere"));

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
    return records(type.getRawType()).map(kind -> new NamedType(kind, nameOf(kind))).toList();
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

  /** Returns the name of a record on the wire. */
  static String nameOf(Class<?> kind) {
    return RENAMED.getOrDefault(kind, kind.getSimpleName());
  }

  private static boolean isSealed(Class<?> type) {
    return type.isInterface() && type.isSealed() && !CUSTOM_SERIALIZED.contains(type);
  }
}
